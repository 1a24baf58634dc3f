// Groups the exceptions of one signal. The server can't parse stack traces, so the newest exceptions are read and
// grouped here. If there are more, the frequent ones are excluded and the search is repeated, so that a storm of one bug
// hides no other. The server then counts the frequent groups by their signatures.
import { type Series, totalOf } from '../../model/series.ts';
import type { Frame } from '../../model/traces/stack-trace.ts';
import type { Match } from '../exceptions.ts';
import { activePeriod, type Source } from '../source.ts';
import { type Fingerprint, fingerprintOf, type Signature } from './fingerprint.ts';
import { estimatePoints } from './sample.ts';
import type { Occurrence, Signal, TypeCount } from './signals.ts';

const [searchedMax, searchesMax, countedMax, excludedMax, signaturesMax] = [250, 4, 8, 24, 10];
/** A signature is excluded from the next search if it has this share of a result. */
const frequentShare = 0.05;

export interface Figures {
  /** The requests with the exception. Each trace counts once, and so does each line without a trace. */
  readonly count: number;
  /** The spans or lines that have recorded it. */
  readonly records: number;
  readonly points: Series['points'];
  /** The first and the last occurrence. For an estimate, they may be far off. */
  readonly firstMs: number;
  readonly lastMs: number;
  readonly isEstimate: boolean;
}

export interface SignalGroup extends Figures {
  readonly service: string;
  readonly type: string;
  /** Tells the groups of one type apart. Undefined for a type of which no exception was read. */
  readonly id: string | undefined;
  readonly frame: Frame | undefined;
  readonly cause: string;
  readonly match: Match | undefined;
  /** Those that were read, the newest first. The last is the group's first, unless the figures are estimates. */
  readonly occurrences: readonly Occurrence[];
}

type Read = Occurrence & { readonly print: Fingerprint };

const typeKey = ({ service, type }: Pick<Occurrence, 'service' | 'type'>): string => JSON.stringify([service, type]);
const groupKey = (one: Read): string => `${typeKey(one)} ${one.print.id}`;
const distinct = <T>(items: readonly T[], keyOf: (item: T) => string = JSON.stringify): T[] => [
  ...new Map(items.map((item) => [keyOf(item), item])).values(),
];
const recordsOf = (own: readonly Occurrence[]): number => own.reduce((sum, { records }) => sum + records, 0);
/** Each request's earliest occurrence, given the newest first. */
const requestsOf = (own: readonly Read[]): Read[] => distinct(own, ({ traceId, id }) => traceId || id);
const scaled = (points: Series['points'], factor: number) =>
  new Map([...points].map(([time, value]) => [time, value * factor]));

const exclusionOf = ({ service, type, print }: Read): Signature => [
  { field: 'service', parts: [service] },
  { field: 'type', parts: [type] },
  ...print.thisLine,
];

/** `isComplete` says that all exceptions were read, except for those with one of the `excluded` signatures. */
async function discover(signal: Signal) {
  const read = new Map<string, Read>();
  const excluded: Signature[] = [];
  let isComplete = signal.types.length === 0;
  for (let search = 1; !isComplete; search++) {
    const { occurrences, hasMore } = await signal.find({ anyOf: [], noneOf: excluded }, searchedMax);
    const found = occurrences.map((one) => ({ ...one, print: fingerprintOf(one) }));
    for (const one of found) read.set(`${one.id} ${groupKey(one)}`, one);
    isComplete = !hasMore;
    const known = new Set(excluded.map((signature) => JSON.stringify(signature)));
    const frequent = [...Map.groupBy(found, (one) => JSON.stringify(exclusionOf(one)))]
      .filter(([key, own]) => !known.has(key) && own.length >= frequentShare * found.length)
      .slice(0, excludedMax - excluded.length);
    if (isComplete || frequent.length === 0 || search === searchesMax) break;
    excluded.push(...frequent.map(([, own]) => exclusionOf(own[0]!)));
  }
  return { read: [...read.values()].sort((a, b) => b.timeMs - a.timeMs), excluded, isComplete };
}

/** Another bug of the type may pass through this group's function. It is excluded by its own line. */
function matchOf(signal: Signal, own: readonly Read[], ofType: readonly Read[]): Match {
  const anyOf = distinct(own.map(({ print }) => print.anyLine)).slice(0, signaturesMax);
  const others = ofType.filter(
    (one) => one.print.id !== own[0]!.print.id && anyOf.some((signature) => signal.has(one, signature)),
  );
  const noneOf = distinct(others.map(({ print }) => print.thisLine))
    .slice(0, signaturesMax)
    .filter((signature) => !own.some((one) => signal.has(one, signature)));
  return { anyOf, noneOf };
}

/** The figures of a group whose exceptions were all read. */
function figuresOfRead(own: readonly Read[], { points: grid }: TypeCount): Figures {
  const times = [...grid.keys()].sort((a, b) => a - b);
  const points = new Map(times.map((time) => [time, 0]));
  const requests = requestsOf(own);
  for (const { timeMs } of requests) {
    const time = times.find((end) => end * 1000 >= timeMs) ?? times.at(-1)!;
    points.set(time, points.get(time)! + 1);
  }
  const [firstMs, lastMs] = [own.at(-1)!.timeMs, own[0]!.timeMs];
  return { count: requests.length, records: recordsOf(own), points, firstMs, lastMs, isEstimate: false };
}

interface Draft {
  readonly own: readonly Read[];
  readonly ofType: TypeCount;
  readonly match: Match;
  /** Whether the searches have found all of the group's exceptions in what they have read. */
  readonly isWhole: boolean;
  figures?: Figures | undefined;
  first?: Occurrence | undefined;
}

/** Sets no figures if the server's count contradicts what was read, as it may if JSON has escaped a signature. */
async function countOnServer(signal: Signal, draft: Draft): Promise<void> {
  const { own, ofType, match } = draft;
  const { points, requests, first } = await signal.count({ service: ofType.service, type: ofType.type }, match);
  const records = totalOf([{ points }]);
  const share = requestsOf(own).length / recordsOf(own);
  const count = requests ?? Math.round(records * share);
  if (records === 0 || count < requestsOf(own).length) return;
  draft.first = first && first.timeMs < own.at(-1)!.timeMs ? first : undefined;
  draft.figures = {
    ...{ count, records, points: scaled(points, count / records), isEstimate: requests === undefined && share < 1 },
    ...{ firstMs: (draft.first ?? own.at(-1)!).timeMs, lastMs: own[0]!.timeMs },
  };
}

/** What is known of the groups of one type in each window. Without windows, the whole range is one. */
function readingsOf({ windows }: Signal, ofType: TypeCount, drafts: readonly Draft[]) {
  if (windows.length === 0) {
    const readings = drafts.map(({ own, figures }) => ({
      records: figures?.records ?? recordsOf(own),
      isWhole: !!figures,
    }));
    return [{ time: 0, records: totalOf([ofType]), readings }];
  }
  return windows.map(({ time, share, fromMs, toMs }) => ({
    ...{ time, records: (ofType.points.get(time) ?? 0) * share },
    readings: drafts.map(({ own, isWhole }) => ({
      records: recordsOf(own.filter(({ timeMs }) => timeMs >= fromMs - 1000 && timeMs <= toMs + 1000)),
      isWhole,
    })),
  }));
}

/** `wantedId` names a group that the server counts before all others. */
export async function groupsOf(source: Source, signal: Signal, wantedId?: string): Promise<SignalGroup[]> {
  const { read, excluded, isComplete } = await discover(signal);
  const byType = Map.groupBy(read, typeKey);
  const drafts = signal.types.flatMap((ofType) => {
    const all = byType.get(typeKey(ofType)) ?? [];
    return [...Map.groupBy(all, groupKey).values()].map(
      (own): Draft => ({
        ...{ own, ofType, match: matchOf(signal, own, all) },
        isWhole: isComplete && !own.some((one) => excluded.some((signature) => signal.has(one, signature))),
      }),
    );
  });
  if (signal.windows.length === 0) {
    for (const draft of drafts) if (draft.isWhole) draft.figures = figuresOfRead(draft.own, draft.ofType);
    const rankOf = ({ own }: Draft) => (own[0]!.print.id === wantedId ? Number.MAX_VALUE : own.length);
    const open = drafts.filter(({ figures }) => !figures).sort((a, b) => rankOf(b) - rankOf(a));
    await Promise.all(open.slice(0, countedMax).map((draft) => countOnServer(signal, draft)));
  }
  const draftsByType = Map.groupBy(drafts, ({ ofType }) => ofType);
  const estimate = (points: Series['points'], requestShare: number): Figures => {
    const records = totalOf([{ points }]);
    return {
      ...{ records: Math.round(records), count: Math.max(1, Math.round(records * requestShare)), isEstimate: true },
      points: scaled(points, requestShare),
      ...activePeriod({ ...source, ...signal.period }, points, signal.stepSeconds),
    };
  };
  return signal.types.flatMap((ofType): SignalGroup[] => {
    const { service, type, points } = ofType;
    const siblings = draftsByType.get(ofType);
    if (!siblings) {
      // Steps reach beyond the range, so a complete search may find nothing of a type that they have.
      if (isComplete && signal.windows.length === 0) return [];
      const unread = { service, type, id: undefined, frame: undefined, cause: '', match: undefined, occurrences: [] };
      return [{ ...unread, ...estimate(points, 1) }];
    }
    const estimated = estimatePoints(points, readingsOf(signal, ofType, siblings));
    return siblings.map(({ own, match, figures, first }, i) => {
      const { id, frame, cause } = own[0]!.print;
      return {
        ...{ service, type, id, frame, cause, match, occurrences: first ? [...own, first] : own },
        ...(figures ?? estimate(estimated[i]!, requestsOf(own).length / recordsOf(own))),
      };
    });
  });
}
