// Exceptions from the events of spans and from log lines, grouped by service and type. The server counts the groups, so
// the counts are exact in the period that is read. Messages have too many values for that, so they come from examples.
import { msOfNs } from '../model/format.ts';
import { allLogs, quote } from '../model/queries.ts';
import { type Series, sumOf, totalOf } from '../model/series.ts';
import { fittedStep, overviewStep } from '../model/time-range.ts';
import { type Period, samplePeriod } from './samples.ts';
import { type ServiceFilter, spanConditions, withLineConditions } from './service-filter.ts';
import { serviceField } from './services.ts';
import {
  activePeriod,
  findLines,
  findTraces,
  labelsOf,
  type Matrix,
  type Source,
  seriesOfMatrix,
  spanCounts,
  unixNs,
} from './source.ts';

export interface ExceptionKey {
  readonly service: string;
  /** Empty for errors that name no type. */
  readonly type: string;
  /** The names that log lines have for the type, if they differ from it. */
  readonly lineTypes?: readonly string[];
}

interface Occurrences {
  readonly count: number;
  readonly points: Series['points'];
  readonly stepSeconds: number;
  /** The start of the first step with one, and the end of the last. */
  readonly firstMs: number;
  readonly lastMs: number;
}

/** An exception is often both in a span and in a log line, so the figures are those of the signal that has more. */
export interface ExceptionGroup extends ExceptionKey, Occurrences {
  readonly signal: 'spans' | 'logs';
  readonly spans: number;
  readonly lines: number;
  /** Whether the figures are those of a sample of log lines. */
  readonly isSampled: boolean;
}

export interface ExceptionExample {
  readonly timeMs: number;
  readonly message: string;
  /** These are empty if they are unknown. */
  readonly stack: string;
  readonly traceId: string;
  readonly spanId: string;
}

const typeField = 'event.exception.type';
const trendSteps = 120;
/** A class such as `KeyError` or `java.io.IOException`. In JSON, it may follow an escaped line break. */
const classInLine = String.raw`(?:\\[nt]|\b)(?P<thrown>(?:[a-z_]\w*\.)*[A-Z]\w*(?:Exception|Error))\b`;

/** The TraceQL query for the spans with an exception. */
export function exceptionSpans({ service, type }: Partial<ExceptionKey>, filter: ServiceFilter = {}): string {
  const conditions = [
    service !== undefined && `${serviceField} = ${quote(service)}`,
    ...spanConditions(filter),
    'event:name = "exception"',
    type !== undefined && (type ? `${typeField} = ${quote(type)}` : `(${typeField} = nil || ${typeField} = "")`),
  ];
  return `{ ${conditions.filter(Boolean).join(' && ')} }`;
}

const linesOf = (service: string | undefined) => (service === undefined ? allLogs : `{service_name=${quote(service)}}`);

const hasType = (type: string) => `exception_type=${quote(type)} or (exception_type="" and thrown=${quote(type)})`;

/** The LogQL query for errors. Their type is the attribute `exception.type`, or else the first class in the line. */
export const exceptionLines = (
  { service, type, lineTypes }: Partial<ExceptionKey>,
  filter: ServiceFilter = {},
): string =>
  [
    withLineConditions(linesOf(service), filter),
    'detected_level=~"error|critical|fatal" or exception_type!=""',
    `regexp \`${classInLine}\``,
    type && (lineTypes ?? [type]).map(hasType).join(' or '),
    type === '' && 'exception_type="" and thrown=""',
  ]
    .filter(Boolean)
    .join('\n| ');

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
  return { series: seriesOfMatrix(data.result), stepSeconds: exactMs / 1000, zeros: { points: new Map(zeros) } };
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

/**
 * The most frequent groups come first. `message` says why some are missing, if they are. Unless `isWhole`, a range with
 * many log lines has only those of the period in `sample`.
 */
export async function loadExceptions(source: Source, service?: string, isWhole = true) {
  const scope = service === undefined ? {} : { service };
  const spanStep = overviewStep(source, fittedStep(source, trendSteps));
  const loadLines = async () => {
    const period = isWhole ? undefined : await sampleOfLines(source, service);
    return { period, ...(await countLines({ ...source, ...period }, exceptionLines(scope))) };
  };
  const [spans, lines] = await Promise.all([
    spanCounts(source, `${exceptionSpans(scope)} | count_over_time() by(${serviceField}, ${typeField})`, spanStep),
    loadLines(),
  ]);
  const spanParts = spans.series.flatMap(({ labels, points }) =>
    typesIn(labels[typeField] ?? '').map((type) => ({
      points,
      isSpan: true,
      service: labels[serviceField] ?? '',
      type,
      named: type,
    })),
  );
  const spansByService = Map.groupBy(spanParts, ({ service }) => service);
  const lineParts = lines.series.map(({ labels, points }) => {
    const [service, named] = [labels.service_name ?? '', labels.exception_type || labels.thrown || ''];
    const spanTypes = spansByService.get(service)?.map(({ type }) => type) ?? [];
    return { points, isSpan: false, service, type: typeInSpans(named, spanTypes), named };
  });
  const parts = [...spanParts, ...lineParts];
  const groups = [...Map.groupBy(parts, ({ service, type }) => JSON.stringify([service, type])).values()]
    .map((own): ExceptionGroup => {
      const [ofSpans, ofLines] = [own.filter(({ isSpan }) => isSpan), own.filter(({ isSpan }) => !isSpan)];
      const counts = { spans: totalOf(ofSpans), lines: totalOf(ofLines) };
      const signal = counts.spans >= counts.lines ? 'spans' : 'logs';
      const points = sumOf(signal === 'spans' ? ofSpans : [lines.zeros, ...ofLines]);
      const stepSeconds = signal === 'spans' ? spanStep : lines.stepSeconds;
      const { service, type } = own[0]!;
      const lineTypes = [...new Set(ofLines.map(({ named }) => named))];
      return {
        ...{ service, type, signal, points, stepSeconds, ...counts },
        ...(lineTypes.some((named) => named !== type) && { lineTypes }),
        isSampled: signal === 'logs' && lines.period !== undefined,
        count: Math.max(counts.spans, counts.lines),
        ...activePeriod(source, points, stepSeconds),
      };
    })
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count);
  return { groups, message: spans.message, sample: lines.period ? [lines.period] : [] };
}

const isQualified = (long: string, short: string): boolean =>
  long.endsWith(short) && /[.:\\]$/.test(long.slice(0, -short.length));

/**
 * The name that a service's spans have for the type of a log line. Python's SDK, for example, names the module only in
 * spans. If several types fit, the line's own name stays.
 */
export function typeInSpans(named: string, spanTypes: readonly string[]): string {
  const fitting = new Set(
    spanTypes.filter((type) => type === named || isQualified(type, named) || isQualified(named, type)),
  );
  return fitting.size === 1 ? [...fitting][0]! : named;
}

/** A span with several exceptions has all their types as its label. It counts once for each type. */
export function typesIn(label: string): string[] {
  if (!/^\[.*\]$/s.test(label)) return [label];
  try {
    return [...new Set((JSON.parse(label) as unknown[]).map(String))];
  } catch {
    return [...new Set(label.slice(1, -1).split(', '))];
  }
}

/** The newest or the oldest occurrences of a group in the source's range. */
export async function loadExamples(
  source: Source,
  group: ExceptionGroup,
  limit: number,
  isOldest = false,
): Promise<ExceptionExample[]> {
  if (group.signal === 'logs') {
    const lines = await findLines(source, exceptionLines(group), limit, isOldest ? 'forward' : 'backward');
    return lines.map(({ timeMs, labels, message, traceId, spanId }) => ({
      ...{ timeMs, traceId, spanId },
      message: labels.exception_message || message,
      stack: labels.exception_stacktrace ?? '',
    }));
  }
  const [message, stack] = ['event.exception.message', 'event.exception.stacktrace'];
  const query = `${exceptionSpans(group)} | select(${message}, ${stack})${isOldest ? ' with(ascending=true)' : ''}`;
  return (await findTraces(source, query, limit)).flatMap(({ traceID, spanSets = [] }) =>
    (spanSets[0]?.spans ?? []).map(({ spanID, startTimeUnixNano, attributes }) => {
      const labels = labelsOf(attributes);
      const read = (field: string) => labels[field] ?? labels[field.replace('event.', '')] ?? '';
      return {
        timeMs: msOfNs(startTimeUnixNano),
        message: read(message),
        stack: read(stack),
        traceId: traceID.padStart(32, '0'),
        spanId: spanID,
      };
    }),
  );
}

/** A recent example. Only the group's last step is read, so that a rare group costs no scan of the range. */
export async function loadExample(source: Source, group: ExceptionGroup): Promise<ExceptionExample | undefined> {
  const fromMs = Math.max(source.fromMs, group.lastMs - group.stepSeconds * 1000);
  return (await loadExamples({ ...source, fromMs, toMs: group.lastMs + 1 }, group, 1))[0];
}

/** Groups examples whose first lines differ only in numbers, ids and quoted values. The most frequent come first. */
export function variantsOf(examples: readonly ExceptionExample[]): { example: ExceptionExample; count: number }[] {
  const formOf = ({ message }: ExceptionExample) =>
    message
      .split('\n', 1)[0]!
      .slice(0, 1000)
      .replace(/[\w-]+|'[^']*'|"[^"]*"/g, (word) => (/^['"]|\d/.test(word) ? '_' : word));
  return [...Map.groupBy(examples, formOf).values()]
    .map((own) => ({ example: own[0]!, count: own.length }))
    .sort((a, b) => b.count - a.count);
}
