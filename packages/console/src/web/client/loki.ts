// The Loki API: docs/loki-api.md.
import { withoutColors } from '../model/log-text.ts';
import type { Labels, Series } from '../model/series.ts';
import { secondsOf } from '../model/time-range.ts';
import { getJson, request } from './http.ts';
import { alignedSteps, type Matrix, seriesOfMatrix } from './prometheus.ts';
import { view } from './view.ts';

export interface LogLine {
  readonly timeNs: bigint;
  readonly text: string;
  readonly level: string;
  readonly stream: Labels;
  /** The labels of its stream, its metadata, and what the query has parsed. */
  readonly fields: Labels;
}

export type Streams = readonly {
  readonly stream: Labels;
  readonly values: readonly [string, string, { structuredMetadata?: Labels; parsed?: Labels }?][];
}[];

/** The lines of all streams, newest first. */
export const linesOf = (streams: Streams): LogLine[] =>
  streams
    .flatMap(({ stream, values }) =>
      values.map(([time, text, more]) => {
        const fields = { ...stream, ...more?.structuredMetadata, ...more?.parsed };
        // A tail doesn't say which labels are those of the stream.
        const own = more ? stream : { service_name: stream.service_name ?? '' };
        return {
          timeNs: BigInt(time),
          text: withoutColors(text),
          level: fields.detected_level ?? 'unknown',
          stream: own,
          fields,
        };
      }),
    )
    .sort((a, b) => Number(b.timeNs - a.timeNs));

export const nsOfMs = (ms: number): bigint => BigInt(Math.round(ms)) * 1_000_000n;

/** Reads lines from `startNs` to before `endNs`. */
export async function logLines(
  query: string,
  options: { startNs: bigint; endNs: bigint; limit: number; direction?: 'forward' },
  signal: AbortSignal,
): Promise<LogLine[]> {
  const { startNs, endNs, ...others } = options;
  const params = { query, start: String(startNs < 0n ? 0n : startNs), end: String(endNs), ...others };
  const headers = { 'x-loki-response-encoding-flags': 'categorize-labels' };
  return linesOf((await (await request('loki/api/v1/query_range', params, { signal, headers })).json()).data.result);
}

export async function logSeries(query: string, signal: AbortSignal): Promise<Series[]> {
  const params = { query, ...alignedSteps() };
  return seriesOfMatrix(
    (await getJson<{ data: { result: Matrix } }>('loki/api/v1/query_range', params, signal)).data.result,
  );
}

const list = async (path: string, signal?: AbortSignal): Promise<string[]> =>
  (await getJson<{ data?: string[] }>(`loki/api/v1/${path}`, secondsOf(view.range), signal)).data ?? [];

export const logLabels = () => list('labels');
export const logLabelValues = (name: string, signal?: AbortSignal) =>
  list(`label/${encodeURIComponent(name)}/values`, signal);
