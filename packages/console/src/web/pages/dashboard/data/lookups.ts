// What variables and annotations ask the server.
import { type Annotation, type Lookup, type RangeMs, type Request, stringOf } from '@signaldb/dashboards';
import type { Labels } from '../../../model/series.ts';
import { secondsOf } from '../../../model/time-range.ts';
import { withLabels } from './frames.ts';
import { call, isLogQuery, runRequest, runSeries } from './run-request.ts';

const stringsMax = 10_000;

/** A series as the regular expressions of dashboards expect it: without spaces. */
const seriesText = ({ __name__: name = '', ...labels }: Labels): string =>
  `${name}{${Object.entries(labels).map(([label, value]) => `${label}="${value}"`)}}`;

async function findTags({ kind, label }: Lookup, range: RangeMs, signal: AbortSignal): Promise<string[]> {
  type Found = { tagNames?: string[]; tagValues?: { value?: string }[] };
  const tag = /^(resource|span|event|link|instrumentation)?[.:]|^(name|status|kind)$/.test(label) ? label : `.${label}`;
  const path = kind === 'labels' ? 'api/search/tags' : `api/v2/search/tag/${encodeURIComponent(tag)}/values`;
  const { tagNames, tagValues = [] } = await call<Found>(path, secondsOf(range), signal);
  return tagNames ?? tagValues.map(({ value = '' }) => value);
}

/** The strings from which a variable makes its choices. */
export async function findStrings(lookup: Lookup, range: RangeMs, signal: AbortSignal): Promise<string[]> {
  const { language, kind, label, selector } = lookup;
  if (language === 'traceql') return findTags(lookup, range, signal);
  if (kind === 'result') {
    const query = { refId: 'A', target: {} } as Request['query'];
    const request = { ...range, query, language, text: selector, legend: '', isInstant: true, stepMs: 60_000 };
    if (language === 'sql')
      return (await runRequest(request, [], signal)).frames[0]?.fields[0]?.values.map(String) ?? [];
    const { series } = await runSeries(request, signal);
    return series.map(({ labels, times, values }) => `${seriesText(labels)} ${values[0]} ${times[0]}`);
  }
  const path = kind === 'values' ? `label/${encodeURIComponent(label)}/values` : kind;
  const params =
    language === 'logql' && kind !== 'series' ? { query: selector } : { 'match[]': selector, limit: stringsMax };
  const { data = [] } = await call<{ data?: (string | Labels)[] }>(
    `${language === 'logql' ? 'loki' : 'prometheus'}/api/v1/${path}`,
    { ...params, ...secondsOf(range) },
    signal,
  );
  return data.map((found) => (typeof found === 'string' ? found : seriesText(found)));
}

/** A time that an annotation marks on the charts. */
export interface Mark {
  readonly annotation: Annotation;
  readonly fromMs: number;
  toMs: number;
  /** If it is above 0, only this panel has the mark. */
  readonly panelId?: number;
  readonly text: string;
}

const marksMax = 500;

/** Each log line is a mark, and so is each run of samples that aren't zero. */
export async function findMarks(annotation: Annotation, request: Request, signal: AbortSignal): Promise<Mark[]> {
  const { titleFormat, textFormat, useValueForTime } = annotation.query.target;
  const format = [titleFormat, textFormat].map(stringOf).filter(Boolean).join(': ');
  const marks: Mark[] = [];
  const add = (ms: number, labels: Labels, text = annotation.name) =>
    marks.push({ annotation, fromMs: ms, toMs: ms, text: withLabels(format, labels) || text });
  if (isLogQuery(request)) {
    const [labels, times, lines] = (await runRequest(request, [], signal)).frames[0]?.fields ?? [];
    for (const [row, ms] of times?.values.entries() ?? []) add(ms, labels!.values[row], lines!.values[row]);
  } else if (request.language === 'promql' || request.language === 'logql')
    for (const { labels, times, values } of (await runSeries(request, signal)).series)
      for (const [row, ms] of times.entries()) {
        const continues = values[row - 1] && ms - times[row - 1]! <= request.stepMs;
        if (!values[row] || (useValueForTime && values[row] === values[row - 1])) continue;
        if (continues && !useValueForTime) marks.at(-1)!.toMs = ms;
        else add(useValueForTime ? values[row] : ms, labels);
      }
  return marks.slice(0, marksMax);
}
