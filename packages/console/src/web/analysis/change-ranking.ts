// Ranks the services that have changed. A fault spreads along calls, so a change that a neighbour explains weighs less.
import { type ChangeKind, changeKinds } from './change-kinds.ts';
import { loadCallChanges, loadServiceChanges } from './changes.ts';
import type { Change } from './measures.ts';
import type { Source } from './source.ts';

export interface RankedChange extends Change {
  /** The service whose own change explains this one. */
  readonly explainedBy: string | undefined;
  readonly score: number;
}

interface ChangedService {
  readonly service: string;
  /** The weightiest first. */
  readonly changes: readonly RankedChange[];
}

interface Edge {
  readonly from: string;
  readonly to: string;
  /** The kind of the caller's span. */
  readonly parentKind: string;
}

/** A hundredfold change says no more about the cause than a thirtyfold one. */
const sizeMax = 5;
const [explainedWeight, endedWeight, furtherWeight] = [0.2, 0.5, 0.25];

const failing: readonly ChangeKind[] = ['errors', 'errorLines', 'exceptions'];
const omitting: readonly ChangeKind[] = ['skipped', 'fewerLines'];
const slowing: readonly ChangeKind[] = ['duration', 'ownTime', 'transit', 'transitOut'];
const behaving = [...failing, ...omitting];

/** Failures and delays travel to callers, and changes in traffic to dependencies. */
const explanations: Partial<Record<ChangeKind, { of: 'callers' | 'dependencies'; kinds: readonly ChangeKind[] }>> = {
  errors: { of: 'dependencies', kinds: failing },
  errorLines: { of: 'dependencies', kinds: behaving },
  exceptions: { of: 'dependencies', kinds: behaving },
  skipped: { of: 'dependencies', kinds: behaving },
  fewerLines: { of: 'dependencies', kinds: behaving },
  duration: { of: 'dependencies', kinds: slowing },
  fewerRequests: { of: 'callers', kinds: ['fewerRequests', 'skipped', ...failing] },
  moreRequests: { of: 'callers', kinds: ['moreRequests'] },
};

const weightOf = ({ kind, size, certainty, toMs }: Change): number =>
  changeKinds[kind].weight * Math.min(sizeMax, size) * certainty * (toMs === undefined ? 1 : endedWeight);

const overlap = (a: Change, b: Change): boolean => a.fromMs < (b.toMs ?? Infinity) && b.fromMs < (a.toMs ?? Infinity);

/** Whether a change overlaps another one in time, and is not much smaller. */
const goesWith = (a: Change, b: Change): boolean => overlap(a, b) && weightOf(a) >= weightOf(b) / 2;

/** If a service omits spans or log lines, the change of this kind that it has at the same time. */
const besideOmission = (change: Change, kind: ChangeKind, all: readonly Change[]): Change | undefined =>
  omitting.includes(change.kind)
    ? all.find((one) => one.kind === kind && one.service === change.service && overlap(one, change))
    : undefined;

/** Whether a rise in own time is that of a dependency, which the service calls without a client span. */
const isWaiting = (change: Change, all: readonly Change[], calls: readonly Edge[]): boolean =>
  change.kind === 'ownTime' &&
  calls
    .filter(({ from, parentKind }) => from === change.service && parentKind !== 'client' && parentKind !== 'producer')
    .flatMap(({ to }) => all.filter((one) => one.service === to && slowing.includes(one.kind)))
    .some((one) => overlap(one, change) && one.after - one.before >= (change.after - change.before) / 4);

/** A slow connection belongs to the end that has more of them. If both have as many, it belongs to the called service. */
function withTransitPlaced(changes: readonly Change[]): Change[] {
  const slow = changes.filter(({ kind }) => kind === 'transit');
  const slowAt = (name: string | undefined, at: Change) =>
    slow.filter((one) => (one.service === name || one.parent === name) && goesWith(one, at)).length;
  return changes.map((change) => {
    const { kind, service, parent } = change;
    if (kind !== 'transit' || slowAt(parent, change) <= slowAt(service, change)) return change;
    return { ...change, kind: 'transitOut', service: parent!, name: service };
  });
}

/** The likeliest cause comes first. Without `calls`, no change explains another. */
export function rankChanges(found: readonly Change[], calls: readonly Edge[] = []): ChangedService[] {
  const worse = found.filter(
    (change) =>
      change.kind !== 'recovery' && !besideOmission(change, 'recovery', found) && !isWaiting(change, found, calls),
  );
  // If a service has lost many of its requests, the rest may need other work than before.
  const lossBeside = (change: Change) => besideOmission(change, 'fewerRequests', found);
  const byService = Map.groupBy(
    withTransitPlaced(worse).sort((a, b) => weightOf(b) - weightOf(a)),
    ({ service }) => service,
  );
  const explain = (change: Change): string | undefined => {
    const loss = lossBeside(change);
    const caller = loss && explain(loss);
    if (caller !== undefined) return caller;
    const { of, kinds = [] } = explanations[change.kind] ?? {};
    const [own, other] = of === 'callers' ? (['to', 'from'] as const) : (['from', 'to'] as const);
    return calls
      .filter((call) => call[own] === change.service)
      .flatMap((call) => byService.get(call[other]) ?? [])
      .filter((one) => kinds.includes(one.kind) && goesWith(one, change))
      .filter((one) => of === 'callers' || !lossBeside(one))
      .sort((a, b) => weightOf(b) - weightOf(a))[0]?.service;
  };
  const scoreOf = ({ changes }: ChangedService) => changes[0]!.score + furtherWeight * (changes[1]?.score ?? 0);
  return [...byService]
    .map(([service, own]) => {
      // The mean duration says nothing new if a part of it has changed.
      const hasPart = own.some(({ kind }) => kind === 'ownTime' || kind === 'transitOut');
      const changes = own
        .filter(({ kind }) => kind !== 'duration' || !hasPart)
        .map((change) => {
          const explainedBy = explain(change);
          return {
            ...change,
            explainedBy,
            score: weightOf(change) * (explainedBy === undefined ? 1 : explainedWeight),
          };
        })
        .sort((a, b) => b.score - a.score);
      return { service, changes };
    })
    .sort((a, b) => scoreOf(b) - scoreOf(a));
}

/** The services that have changed in the source's range. `message` says why some may be missing. */
export async function loadChangedServices(source: Source) {
  const found = await loadServiceChanges(source);
  const { hasHistory, silentSinceMs } = found;
  if (!hasHistory) return { services: [], hasHistory, silentSinceMs, message: found.message };
  const { changes, calls, message } = await loadCallChanges(source, found, rankChanges(found.changes)[0]?.changes[0]);
  return {
    services: rankChanges([...found.changes, ...changes], calls),
    hasHistory,
    silentSinceMs,
    message: found.message ?? message,
  };
}
