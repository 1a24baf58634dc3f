// Exceptions from the events of spans and from log lines, with one group for each bug.

import { type ExceptionKey, typeInSpans } from '../exceptions.ts';
import type { Source } from '../source.ts';
import { fingerprintOf } from './fingerprint.ts';
import { groupsOf, type SignalGroup } from './grouping.ts';
import { lineSignal, type Occurrence, searchLines, searchSpans, spanSignal } from './signals.ts';

/** An exception is often both in a span and in a log line, so the figures are those of the signal that has more. */
export interface ExceptionGroup extends ExceptionKey, Omit<SignalGroup, 'match' | 'records'> {
  readonly signal: 'spans' | 'logs';
  readonly spans: number;
  readonly lines: number;
  readonly stepSeconds: number;
  /** Whether the figures are those of a sample of log lines. */
  readonly isSampled: boolean;
}

/** Names a group in a URL. Without an id, it names all groups of the type. */
export const groupKey = ({ service, type, id }: Pick<ExceptionGroup, 'service' | 'type' | 'id'>): string =>
  JSON.stringify(id === undefined ? [service, type] : [service, type, id]);

/** The key of the group that an exception of a span belongs to. */
export const groupKeyOf = (exception: Pick<Occurrence, 'service' | 'type' | 'message' | 'stack'>): string =>
  groupKey({ ...exception, id: fingerprintOf(exception).id });

/** The inverse of `groupKey`. Undefined for any other string. */
export function readGroupKey(key: string): Pick<ExceptionGroup, 'service' | 'type' | 'id'> | undefined {
  try {
    const parts: unknown = JSON.parse(key);
    if (!Array.isArray(parts) || parts.length < 2 || parts.some((part) => typeof part !== 'string')) return undefined;
    return { service: parts[0], type: parts[1], id: parts[2] };
  } catch {
    return undefined;
  }
}

/** The group of spans that has the same exceptions as a group of lines, among those of its service. */
function groupInSpans(logged: SignalGroup, candidates: readonly SignalGroup[]): SignalGroup | undefined {
  const spanTypes = candidates.map(({ type }) => type);
  const type = typeInSpans(logged.type, spanTypes);
  const ofType = candidates.filter((one) => one.type === type);
  const same = ofType.find(({ id }) => id === logged.id);
  if (same) return same;
  const traces = new Set(logged.occurrences.map(({ traceId }) => traceId));
  const sharesTrace = ({ occurrences }: SignalGroup) =>
    occurrences.some(({ traceId }) => traceId && traces.has(traceId));
  // Node's SDK has an error's code as the type of a span's exception, and a logger has its class.
  const sameFrame = logged.frame && candidates.find((one) => one.id === logged.id && sharesTrace(one));
  if (sameFrame || !type) return sameFrame;
  // Without a frame on one side, only the trace or the type can tell.
  const possible = ofType.filter(({ frame }) => !frame || !logged.frame);
  return possible.find(sharesTrace) ?? (ofType.length === 1 ? possible[0] : undefined);
}

/** A failed query is recorded on its own span, and again as the cause of the exception that ends the request. */
function wraps(outer: ExceptionGroup, inner: ExceptionGroup): boolean {
  if (!outer.cause || outer.cause !== inner.type || outer === inner || outer.service !== inner.service) return false;
  const traces = new Set(outer.occurrences.map(({ traceId }) => traceId));
  const isInSameTrace = inner.occurrences.some(({ traceId }) => traceId && traces.has(traceId));
  return (
    isInSameTrace && outer.count >= inner.count && (!inner.frame || inner.frame.id === outer.frame?.id) && !inner.cause
  );
}

/**
 * The most frequent groups come first. `message` says why some are missing, if they are. Unless `isWhole`, a range with
 * many spans or lines is read only in the periods of `sample`. `wanted` narrows the result to one type.
 */
export async function loadExceptions(
  source: Source,
  service?: string,
  isWhole = true,
  wanted?: Pick<ExceptionGroup, 'type' | 'id'>,
) {
  const scope = service === undefined ? {} : { service };
  const [spans, lines] = await Promise.all(
    [
      spanSignal(source, { ...scope, ...(wanted && { type: wanted.type }) }, isWhole),
      lineSignal(source, scope, isWhole),
    ].map(async (loading) => {
      const signal = await loading;
      return { ...signal, groups: await groupsOf(source, signal, wanted?.id) };
    }),
  );
  const byService = Map.groupBy(spans!.groups, (group) => group.service);
  const logged = Map.groupBy(lines!.groups, (group) => groupInSpans(group, byService.get(group.service) ?? []));
  const joined = (ofSpans: SignalGroup | undefined, ofLines: readonly SignalGroup[]): ExceptionGroup => {
    const all = [...(ofSpans ? [ofSpans] : []), ...ofLines];
    const most = all.reduce((a, b) => (b.count > a.count ? b : a));
    const { match, records, ...figures } = most;
    const { type, id, frame = most.frame, cause } = all[0]!;
    const signal = most === ofSpans ? spans! : lines!;
    const matches = ofLines.flatMap((group) => group.match ?? []);
    return {
      ...{ ...figures, type, id, frame, cause, signal: signal.name, stepSeconds: signal.stepSeconds },
      ...{ spans: ofSpans?.records ?? 0, lines: ofLines.reduce((sum, group) => sum + group.records, 0) },
      ...(ofLines.some((group) => group.type !== type) && { lineTypes: [...new Set(ofLines.map((one) => one.type))] }),
      spanMatch: ofSpans?.match,
      lineMatch: matches.length > 1 ? { anyOf: matches.flatMap(({ anyOf }) => anyOf), noneOf: [] } : matches[0],
      isSampled: signal === lines && signal.period !== undefined,
    };
  };
  const groups = [
    ...spans!.groups.map((group) => joined(group, logged.get(group) ?? [])),
    ...(logged.get(undefined) ?? []).map((group) => joined(undefined, [group])),
  ]
    .filter((group, _, all) =>
      wanted
        ? [group.type, ...(group.lineTypes ?? [])].includes(wanted.type)
        : !all.some((other) => wraps(other, group)),
    )
    .sort((a, b) => b.count - a.count);
  const spanSample = spans!.windows.map(({ fromMs, toMs }) => ({ fromMs, toMs }));
  const lineSample = lines!.period ? [lines!.period] : [];
  return { groups, message: spans!.message, spanSample, lineSample, sample: [...spanSample, ...lineSample] };
}

/** A recent example. If none was read, only the group's last step is searched, so that it costs no scan of the range. */
export async function loadExample(source: Source, group: ExceptionGroup): Promise<Occurrence | undefined> {
  if (group.occurrences.length > 0) return group.occurrences[0];
  const step = { fromMs: Math.max(source.fromMs, group.lastMs - group.stepSeconds * 1000), toMs: group.lastMs + 1 };
  const search = group.signal === 'logs' ? searchLines : searchSpans;
  return (await search({ ...source, ...step }, group, 1)).occurrences[0];
}

/** The version of a group's first exception. Empty if it is unknown. */
export const firstVersionOf = ({ occurrences, isEstimate }: ExceptionGroup): string =>
  isEstimate ? '' : (occurrences.at(-1)?.version ?? '');
