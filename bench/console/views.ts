import { rare } from '../logs/lines.ts';
import type { StoredData } from './data.ts';

export interface View {
  readonly name: string;
  readonly path: string;
  readonly params?: Readonly<Record<string, string>>;
  /** Selects an element of the view's main content, such as a row of its table. */
  readonly content: string;
}

export type ShownData = Omit<StoredData, 'largeTraceId'> & { readonly largeTraceId?: string };

const [row, option] = ['.fill tbody tr', '[role=option]'];

/** The views in the order in which they are opened. Their time range has all the data. */
export const viewsOf = ({ traceId, largeTraceId }: ShownData): View[] => [
  { name: 'services, with the map', path: '', content: 'tbody tr' },
  { name: 'a service', path: 'service', params: { name: 'checkout' }, content: 'tbody tr' },
  { name: 'exceptions', path: 'exceptions', content: '.exception, .state' },
  {
    name: 'what is different',
    path: 'traces',
    params: { service: 'checkout', show: 'differences' },
    content: '.differences, .state',
  },
  {
    name: 'what is different in slow spans',
    path: 'traces',
    params: { show: 'differences', select: 'slow' },
    content: '.differences, .state',
  },
  { name: 'traces', path: 'traces', content: row },
  {
    name: 'failed traces of a service',
    path: 'traces',
    params: { service: 'checkout', status: 'error' },
    content: row,
  },
  { name: 'a trace', path: `traces/${traceId}`, content: option },
  ...(largeTraceId ? [{ name: 'a trace of 10,000 spans', path: `traces/${largeTraceId}`, content: option }] : []),
  { name: 'logs', path: 'logs', content: option },
  { name: 'logs of a service', path: 'logs', params: { filter: 'service_name="payment"' }, content: option },
  { name: 'logs with a rare word', path: 'logs', params: { text: rare.word }, content: option },
  { name: 'log patterns', path: 'logs', params: { shape: 'patterns' }, content: option },
  { name: 'metrics', path: 'metrics', content: option },
  {
    name: 'a counter by service',
    path: 'metrics',
    params: { metric: 'http_server_requests_total', by: 'job' },
    content: row,
  },
  {
    name: 'a histogram',
    path: 'metrics',
    params: { metric: 'http_server_request_duration_seconds_bucket' },
    content: row,
  },
  { name: 'SQL', path: 'sql', content: 'summary' },
  {
    name: 'SQL: spans by service',
    path: 'sql',
    params: { q: 'SELECT service_name, count(*) FROM traces GROUP BY 1' },
    content: row,
  },
  { name: 'pipelines', path: 'pipelines', content: '.state' },
  { name: 'schemas', path: 'schemas', content: '.panel' },
  { name: 'usage', path: 'usage', content: 'tbody tr' },
  { name: 'system', path: 'system', content: 'tbody tr' },
];
