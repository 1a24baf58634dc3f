// Reads exceptions from the events of spans and from log lines, behind one interface.
import { msOfNs } from '../../model/format.ts';
import { lineFields, messageKey } from '../../model/log-text.ts';
import { type Series, sumOf, totalOf } from '../../model/series.ts';
import { fittedStep, overviewStep, secondsOf } from '../../model/time-range.ts';
import { parseStack } from '../../model/traces/stack-trace.ts';
import {
  type ExceptionKey,
  exceptionLines,
  exceptionSpans,
  linesOf,
  type Match,
  markInLines,
  spanFields,
} from '../exceptions.ts';
import { type Period, samplePeriod } from '../samples.ts';
import {
  activePeriod,
  type FoundTrace,
  findLines,
  type Matrix,
  type Source,
  seriesOfMatrix,
  spanCounts,
  spanSteps,
  unixNs,
} from '../source.ts';
import { loadSpanRows, spansetsOf, summaryStep } from '../span-scans.ts';
import { hasSignature, type Signature } from './fingerprint.ts';
import { chooseWindows, type Window } from './sample.ts';

/** One exception in one request. Its strings are empty if they are unknown. */
export interface Occurrence {
  readonly service: string;
  readonly version: string;
  readonly type: string;
  readonly message: string;
  readonly stack: string;
  readonly timeMs: number;
  readonly traceId: string;
  readonly spanId: string;
  /** Identifies the span or the line. That of a line contains its text. */
  readonly id: string;
  /** How many spans or lines it stands for. */
  readonly records: number;
}

export interface TypeCount {
  readonly service: string;
  readonly type: string;
  /** The spans or lines of each step, also of the steps without any. */
  readonly points: Series['points'];
}

/** The server's figures for a group. */
export interface ServerCount {
  readonly points: Series['points'];
  /** Undefined if the server can count only the records. */
  readonly requests: number | undefined;
  readonly first: Occurrence | undefined;
}

export interface Signal {
  readonly name: 'spans' | 'logs';
  readonly types: readonly TypeCount[];
  readonly stepSeconds: number;
  /** The period that is counted and read, if it isn't the whole range. */
  readonly period?: Period | undefined;
  /** If there are any, only these are read, although `types` has the whole range. */
  readonly windows: readonly Window[];
  readonly message?: string | undefined;
  /** The newest occurrences that match, of at most `limit` traces or lines. */
  find(match: Match, limit: number): Promise<{ occurrences: Occurrence[]; hasMore: boolean }>;
  count(key: Pick<ExceptionKey, 'service' | 'type'>, match: Match): Promise<ServerCount>;
  /** Whether the server finds an occurrence by a signature. */
  has(occurrence: Occurrence, signature: Signature): boolean;
}

type Scope = Partial<Pick<ExceptionKey, 'service' | 'type'>>;

const [trendSteps, windowSpansMax] = [120, 200];
const versionField = 'resource.service.version';

/** A span with several exceptions has a list as its label. */
function listIn(label: string): string[] {
  if (!/^\[.*\]$/s.test(label)) return [label];
  try {
    return (JSON.parse(label) as unknown[]).map(String);
  } catch {
    return label.slice(1, -1).split(', ');
  }
}

/** A span with several exceptions counts once for each type. */
export const typesIn = (label: string): string[] => [...new Set(listIn(label))];

const groupedFields = [versionField, ...Object.values(spanFields)];

type Place = Pick<Occurrence, 'traceId' | 'spanId' | 'timeMs' | 'records'>;

/** @param values those of `groupedFields` */
function occurrencesOf(values: readonly string[], place: Place): Occurrence[] {
  const [version = '', service = '', typeLabel = '', messageLabel = '', stackLabel = ''] = values;
  const types = listIn(typeLabel);
  const [messages, stacks] = [messageLabel, stackLabel].map((label) => (types.length > 1 ? listIn(label) : [label]));
  return types.map((type, i) => {
    // A list is shorter if some of the events lack the attribute.
    const stack = stacks!.length === types.length ? stacks![i] : stacks!.find((one) => one.includes(type));
    const message = messages!.length === types.length ? messages![i] : messages!.find((one) => stack?.includes(one));
    const id = `${place.traceId} ${place.spanId}`;
    return { ...place, service, version, type, message: message ?? '', stack: stack ?? '', id };
  });
}

const occurrencesIn = (trace: FoundTrace): Occurrence[] =>
  spansetsOf(trace, groupedFields).flatMap(({ values, span, matched: records, traceId }) =>
    occurrencesOf(values, { traceId, spanId: span.spanID, timeMs: msOfNs(span.startTimeUnixNano), records }),
  );

/**
 * The occurrences in a short window, each at the end of its second. A search would also look each trace up in two hours
 * of files. If there are too many, those with the least trace ids are a fair sample.
 */
async function scanWindow(source: Source, key: Partial<ExceptionKey>): ReturnType<Signal['find']> {
  const limited: Source = {
    ...source,
    get: (path, params) => source.get(path, { ...params, maxSeries: windowSpansMax }),
  };
  const query = `${exceptionSpans(key)} | count_over_time() by(trace:id, span:id, ${groupedFields.join(', ')})`;
  const { series, message } = await spanSteps(limited, query, fittedStep(source, trendSteps));
  const occurrences = series.flatMap(({ labels, points }) => {
    const values = groupedFields.map((field) => (labels[field] === 'nil' ? '' : (labels[field] ?? '')));
    const [time] = [...points].find(([end, count]) => count > 0 && end * 1000 > source.fromMs) ?? [];
    if (time === undefined) return [];
    const ids = { traceId: labels['trace:id']!.padStart(32, '0'), spanId: labels['span:id']! };
    return occurrencesOf(values, { ...ids, timeMs: Math.min(time * 1000, source.toMs), records: 1 });
  });
  return { occurrences: occurrences.filter(({ type }) => type === (key.type ?? type)), hasMore: message !== undefined };
}

/** The newest occurrences in spans. With `isOldest`, the oldest, and the number of all traces that have one. */
export async function searchSpans(source: Source, key: Partial<ExceptionKey>, limit: number, isOldest = false) {
  const q = `${exceptionSpans(key)} | by(${groupedFields.join(', ')})${isOldest ? ' with(ascending=true, total=true)' : ''}`;
  type Found = { traces?: FoundTrace[]; metrics?: { matchedTraces?: number | string } };
  const { traces = [], metrics } = await source.get<Found>('api/search', { q, limit, spss: 1, ...secondsOf(source) });
  const { start, end } = secondsOf(source);
  // A trace that overlaps the range may have its exception outside of it.
  const occurrences = traces
    .flatMap(occurrencesIn)
    .filter(({ timeMs }) => timeMs >= start * 1000 && timeMs <= end * 1000)
    .filter(({ type }) => type === (key.type ?? type));
  return { occurrences, hasMore: traces.length >= limit, requests: Number(metrics?.matchedTraces ?? 0) };
}

/** The counts by type come from the server's summaries. Unless `isWhole`, a range with many spans is sampled. */
export async function spanSignal(source: Source, scope: Scope, isWhole: boolean): Promise<Signal> {
  const stepSeconds = summaryStep(source);
  const count = (key: Partial<ExceptionKey>, by = '') =>
    spanCounts(source, `${exceptionSpans(key)} | count_over_time()${by}`, stepSeconds);
  const { series, message } = await count(scope, ` by(${spanFields.service}, ${spanFields.type})`);
  const parts = series.flatMap(({ labels, points }) =>
    typesIn(labels[spanFields.type] ?? '').map((type) => ({ service: labels[spanFields.service] ?? '', type, points })),
  );
  const types = addedUp(parts).filter(({ type }) => type === (scope.type ?? type));
  const windows =
    isWhole || types.length === 0
      ? []
      : chooseWindows(source, types, { rows: await loadSpanRows(source), stepSeconds });
  const { firstMs, lastMs } = activePeriod(source, sumOf(types), stepSeconds);
  const read = { ...source, fromMs: firstMs, toMs: Math.min(source.toMs, lastMs + 1000) };
  return {
    ...{ name: 'spans', types, stepSeconds, windows, message, has: hasSignature },
    async find(spanMatch, limit) {
      if (windows.length === 0) return searchSpans(read, { ...scope, spanMatch }, limit);
      const found = await Promise.all(
        windows.map(({ fromMs, toMs }) => scanWindow({ ...source, fromMs, toMs }, { ...scope, spanMatch })),
      );
      return { occurrences: found.flatMap((one) => one.occurrences), hasMore: found.some((one) => one.hasMore) };
    },
    async count(key, spanMatch) {
      const [{ series }, { occurrences, requests }] = await Promise.all([
        count({ ...key, spanMatch }),
        searchSpans(read, { ...key, spanMatch }, 1, true),
      ]);
      return { points: sumOf(series), requests, first: occurrences[0] };
    },
  };
}

const addedUp = (parts: readonly TypeCount[]): TypeCount[] =>
  [...Map.groupBy(parts, ({ service, type }) => JSON.stringify([service, type])).values()]
    .map((own) => ({ ...own[0]!, points: sumOf(own) }))
    .filter((one) => totalOf([one]) > 0);

/** The steps divide the range, so that no line outside of it is counted. */
async function countLines(source: Source, query: string) {
  const stepMs = Math.ceil(Math.max(1000, (source.toMs - source.fromMs) / trendSteps));
  const steps = Math.max(1, Math.round((source.toMs - source.fromMs) / stepMs));
  const exactMs = Math.ceil((source.toMs - source.fromMs) / steps);
  const { data } = await source.get<{ data: { result: Matrix } }>('loki/api/v1/query_range', {
    query: `sum by (service_name, exception_type, thrown) (count_over_time(${query} [${exactMs}ms]))`,
    ...{ start: unixNs(source.fromMs + exactMs), end: unixNs(source.fromMs + steps * exactMs), step: `${exactMs}ms` },
  });
  const zeros = Array.from({ length: steps }, (_, i) => [(source.fromMs + (i + 1) * exactMs) / 1000, 0] as const);
  const parts = seriesOfMatrix(data.result).map(({ labels, points }) => ({
    ...{ service: labels.service_name ?? '', type: labels.exception_type || labels.thrown || '' },
    points: sumOf([{ points: new Map(zeros) }, { points }]),
  }));
  return { types: addedUp(parts), stepSeconds: exactMs / 1000 };
}

/** Finding the types of exceptions reads the lines themselves, which takes about 1 s for a million. */
const sampledLinesMax = 100_000;

/** The period with the newest lines, if the range has many. The server counts them from its summaries. */
async function sampleOfLines(source: Source, service: string | undefined): Promise<Period | undefined> {
  const stepSeconds = overviewStep(source, fittedStep(source, trendSteps));
  const [start, end] = [source.fromMs, source.toMs].map((ms) => Math.ceil(ms / 1000 / stepSeconds) * stepSeconds);
  const { data } = await source.get<{ data: { result: Matrix } }>('loki/api/v1/query_range', {
    query: `sum(count_over_time(${linesOf(service)} [${stepSeconds}s]))`,
    ...{ start: unixNs(1000 * start!), end: unixNs(1000 * end!), step: `${stepSeconds}s` },
  });
  const rows = sumOf(seriesOfMatrix(data.result));
  return samplePeriod(source, { rows, wanted: new Map(), stepSeconds, rowsMax: sampledLinesMax });
}

/** The newest or the oldest occurrences in log lines. A stack trace may be an attribute, a field, or the line's text. */
export async function searchLines(source: Source, key: Partial<ExceptionKey>, limit: number, isOldest = false) {
  const lines = await findLines(source, exceptionLines(key), limit, isOldest ? 'forward' : 'backward');
  const equals = new Map<string, number>();
  const occurrences = lines.map(({ timeMs, timeNs, labels, line, message, traceId, spanId }): Occurrence => {
    // Several pods may write the same line at the same time.
    const text = `${timeNs} ${spanId} ${line}`;
    equals.set(text, (equals.get(text) ?? 0) + 1);
    const fields = lineFields(line);
    const hasFrames = (text: string) => text.includes('\n') && parseStack(text).length > 0;
    return {
      ...{ service: labels.service_name ?? '', version: labels.service_version ?? '', timeMs, traceId, spanId },
      ...{ type: labels.exception_type || labels.thrown || '', id: `${equals.get(text)} ${text}`, records: 1 },
      // In logfmt, the message is a quoted value.
      message:
        labels.exception_message || (/(^|\s)(msg|message)="/.test(line) && fields[messageKey(fields)!]) || message,
      stack: labels.exception_stacktrace || [line, ...Object.values(fields)].find(hasFrames) || '',
    };
  });
  return { occurrences, hasMore: lines.length >= limit };
}

export async function lineSignal(source: Source, scope: Pick<Scope, 'service'>, isWhole: boolean): Promise<Signal> {
  const period = isWhole ? undefined : await sampleOfLines(source, scope.service);
  const read = { ...source, ...period };
  return {
    ...{ name: 'logs', period, windows: [], ...(await countLines(read, exceptionLines(scope))) },
    has: (one, signature) =>
      hasSignature({ ...one, message: `${one.message} ${one.stack} ${one.id}` }, signature.map(markInLines)),
    find: (lineMatch, limit) => searchLines(read, { ...scope, lineMatch }, limit),
    async count(key, lineMatch) {
      const [{ types }, { occurrences }] = await Promise.all([
        countLines(read, exceptionLines({ ...key, lineMatch })),
        searchLines(read, { ...key, lineMatch }, 1, true),
      ]);
      return { points: sumOf(types), requests: undefined, first: occurrences[0] };
    },
  };
}
