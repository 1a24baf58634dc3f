// Ranks the services that have changed. A fault spreads along calls, so a change that a neighbour explains weighs less.

import type { Source } from '../source.ts';
import { type ChangeKind, changeKinds } from './change-kinds.ts';
import { loadCallChanges, loadServiceChanges, sampledPeriods } from './changes.ts';
import { type Confinement, loadConfinements } from './confinement.ts';
import { loadEarlierChanges } from './earlier-changes.ts';
import type { Change } from './measures.ts';
import { loadQueueChanges } from './queue-waits.ts';

export interface RankedChange extends Change {
  /** The service whose own change explains this one. */
  readonly explainedBy: string | undefined;
  readonly score: number;
  /** The version, pod or node that alone has the change. Only the likeliest causes are examined. */
  confinedTo?: readonly Confinement[];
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
const examinedMax = { services: 3, ofEach: 2 };
const [explainedWeight, endedWeight, furtherWeight] = [0.2, 0.5, 0.25];

const responding: readonly ChangeKind[] = ['errors', 'rejected'];
const failing: readonly ChangeKind[] = [...responding, 'failedCalls', 'failedCallsOut', 'errorLines', 'exceptions'];
const omitting: readonly ChangeKind[] = ['skipped', 'fewerLines'];
const partsOfDuration: readonly ChangeKind[] = ['ownTime', 'transitOut', 'slowCalls', 'repeated'];
const slowing: readonly ChangeKind[] = ['duration', 'transit', ...partsOfDuration];
const behaving = [...failing, ...omitting];

/** Failures and delays travel to callers, and changes in traffic to dependencies. */
const explanations: Partial<Record<ChangeKind, { of: 'callers' | 'dependencies'; kinds: readonly ChangeKind[] }>> = {
  errors: { of: 'dependencies', kinds: failing },
  rejected: { of: 'dependencies', kinds: failing },
  failedCalls: { of: 'dependencies', kinds: failing },
  failedCallsOut: { of: 'dependencies', kinds: failing },
  repeated: { of: 'dependencies', kinds: failing },
  errorLines: { of: 'dependencies', kinds: behaving },
  exceptions: { of: 'dependencies', kinds: behaving },
  skipped: { of: 'dependencies', kinds: behaving },
  fewerLines: { of: 'dependencies', kinds: behaving },
  duration: { of: 'dependencies', kinds: [...slowing, 'failedCalls'] },
  queueWait: { of: 'dependencies', kinds: slowing },
  fewerRequests: { of: 'callers', kinds: ['fewerRequests', 'skipped', ...failing] },
  moreRequests: { of: 'callers', kinds: ['moreRequests', 'repeated'] },
};

const weightOf = ({ kind, size, certainty, toMs }: Change): number =>
  changeKinds[kind].weight * Math.min(sizeMax, size) * certainty * (toMs === undefined ? 1 : endedWeight);

const overlap = (a: Change, b: Change): boolean => a.fromMs < (b.toMs ?? Infinity) && b.fromMs < (a.toMs ?? Infinity);

/** Whether a change overlaps another one in time, and is not much smaller. */
const goesWith = (a: Change, b: Change): boolean => overlap(a, b) && weightOf(a) >= weightOf(b) / 2;

/** The change of this kind that the same service has at the same time. */
const beside = (change: Change, kind: ChangeKind, all: readonly Change[]): Change | undefined =>
  all.find((one) => one.kind === kind && one.service === change.service && overlap(one, change));

/** The same, if the service omits spans or log lines. */
const besideOmission = (change: Change, kind: ChangeKind, all: readonly Change[]): Change | undefined =>
  omitting.includes(change.kind) ? beside(change, kind, all) : undefined;

/** Whether another change shows the same failed calls better: the called service's own responses, or the peer's name. */
function isRepetition(change: Change, all: readonly Change[]): boolean {
  const { kind, service, name } = change;
  if (kind === 'failedCalls')
    return all.some((one) => one.service === service && responding.includes(one.kind) && goesWith(one, change));
  const namesPeer = (one: Change) =>
    one.kind === 'failedCalls' ? one.parent === service : one.kind === kind && one.service === service && one.name;
  return kind === 'failedCallsOut' && !name && all.some((one) => namesPeer(one) && overlap(one, change));
}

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

/** Failed calls belong to the caller if it fails to reach more services than fail to reach the called one. */
function withFailuresPlaced(changes: readonly Change[]): Change[] {
  const failed = changes.filter(({ kind }) => kind === 'failedCalls');
  const sharing = (end: 'service' | 'parent', at: Change) =>
    failed.filter((one) => one[end] === at[end] && goesWith(one, at)).length;
  return changes.map((change) =>
    change.kind === 'failedCalls' && sharing('parent', change) > sharing('service', change)
      ? { ...change, kind: 'failedCallsOut', service: change.parent!, name: change.service }
      : change,
  );
}

/** The likeliest cause comes first. Without `calls`, no change explains another. */
export function rankChanges(found: readonly Change[], calls: readonly Edge[] = []): ChangedService[] {
  const worse = found.filter(
    (change) =>
      changeKinds[change.kind].weight > 0 &&
      !besideOmission(change, 'recovery', found) &&
      !isWaiting(change, found, calls) &&
      !isRepetition(change, found),
  );
  // If a service has lost many of its requests, the rest may need other work than before.
  const lossBeside = (change: Change) => besideOmission(change, 'fewerRequests', found);
  const byService = Map.groupBy(
    withFailuresPlaced(withTransitPlaced(worse)).sort((a, b) => weightOf(b) - weightOf(a)),
    ({ service }) => service,
  );
  const explain = (change: Change): string | undefined => {
    const { kind, service, name } = change;
    // A service that can't be reached loses its requests, and its callers fail because of it.
    if (kind === 'fewerRequests' && beside(change, 'failedCalls', byService.get(service)!)) return undefined;
    // What the call goes to is known, and no other dependency explains it.
    if (kind === 'failedCallsOut' && name) return undefined;
    // Calls to a slow service time out.
    const cause = kind === 'failedCalls' ? beside(change, 'duration', found) : lossBeside(change);
    const neighbour = cause && explain(cause);
    if (neighbour !== undefined) return neighbour;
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
      const hasPart = own.some(({ kind }) => partsOfDuration.includes(kind));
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

/**
 * The services that have changed in the source's range. `message` says why some may be missing. With `reachesBack`, a
 * lasting fault is compared with earlier hours too.
 */
export async function loadChangedServices(source: Source, { reachesBack = true } = {}) {
  const found = await loadServiceChanges(source);
  const { hasHistory, silentSinceMs, failing } = found;
  if (!hasHistory)
    return { services: [], hasHistory, silentSinceMs, failing, message: found.message, isSampled: false };
  const earlier = reachesBack ? await loadEarlierChanges(source, found) : [];
  const ofServices = [found, ...earlier].flatMap(({ changes }) => changes);
  const comparisonOf = (change: Change | undefined) =>
    earlier.find(({ changes }) => changes.some(({ points }) => points === change?.points)) ?? found;
  const ranked = rankChanges(ofServices);
  const suspects = [...ranked, ...ofServices].map(({ service }) => service);
  const around = ranked[0]?.changes[0] ?? ofServices.find(({ kind }) => kind !== 'recovery');
  const [ofCalls, ofQueues] = await Promise.all([
    loadCallChanges(source, comparisonOf(around), around, suspects),
    loadQueueChanges(source, found.period, found.consumed),
  ]);
  const services = rankChanges([...ofServices, ...ofCalls.changes, ...ofQueues.changes], ofCalls.calls);
  let message = [found, ...earlier, ofCalls, ofQueues].find((part) => part.message)?.message;
  const causes = services
    .slice(0, examinedMax.services)
    .flatMap(({ changes }) => changes.slice(0, examinedMax.ofEach))
    .filter(({ explainedBy }) => explainedBy === undefined);
  const examine = async (change: RankedChange) => {
    const toMs = change.toMs ?? Math.min(source.toMs, found.period.end * 1000);
    try {
      change.confinedTo = await loadConfinements(
        source,
        change,
        sampledPeriods(comparisonOf(change), { ...change, toMs }),
      );
    } catch (error) {
      message ??= `versions, pods and nodes are left out: ${(error as Error).message}`;
    }
  };
  await Promise.all(causes.map(examine));
  return { services, hasHistory, silentSinceMs, failing, message, isSampled: ofCalls.isSampled };
}

/** Such as "version 1.5.0, pod cart-2". Empty if the change isn't confined. */
export const confinementText = ({ confinedTo = [] }: RankedChange): string =>
  confinedTo.map(({ name, value }) => `${name} ${value}`).join(', ');
