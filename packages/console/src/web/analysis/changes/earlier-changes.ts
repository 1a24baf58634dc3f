// A fault that is older than twice the time range looks like the normal state. If something is known to be wrong, the
// comparison reaches further back.
import { loadFiringAlerts } from '../alerts.ts';
import type { Source } from '../source.ts';
import { loadServiceChanges, type ServiceChanges } from './changes.ts';
import type { Change } from './measures.ts';

const hourMs = 3_600_000;
/** Over hours, traffic rises with the time of day. */
const harmless: readonly Change['kind'][] = ['moreRequests', 'louder', 'recovery'];

/** The starts of further comparisons: two hours back, and before the oldest alert of the last day. */
export function earlierStarts(
  { fromMs, toMs }: Pick<Source, 'fromMs' | 'toMs'>,
  alertsMs: readonly number[],
  isFailing: boolean,
): number[] {
  const recentMs = alertsMs.filter((ms) => ms <= toMs && ms > toMs - 24 * hourMs);
  const ageMs = toMs - recentMs.reduce((a, b) => Math.min(a, b), toMs);
  const startsMs = isFailing || recentMs.length > 0 ? [toMs - 2 * hourMs] : [];
  if (ageMs > 1.5 * hourMs) startsMs.push(toMs - 1.5 * ageMs);
  return startsMs.filter((ms) => ms >= 0 && ms < 2 * fromMs - toMs);
}

/** Further comparisons, each with the changes that began before the source's range and that the shorter ones lack. */
export async function loadEarlierChanges(source: Source, near: ServiceChanges): Promise<ServiceChanges[]> {
  const known = [...near.changes];
  const isKnown = (kind: Change['kind'], service: string) =>
    known.some((change) => change.kind === kind && change.service === service);
  // Changes are still found while the control plane, which has the rules, is unavailable.
  const alerts = await loadFiringAlerts(source).catch(() => []);
  // A large cluster always has old warnings, which aren't worth a comparison of a whole day.
  const alertsMs = alerts.flatMap(({ labels: { severity }, activeAt }) => {
    const ms = Date.parse(activeAt);
    return severity === 'info' || (severity === 'warning' && source.toMs - ms > 3 * hourMs) ? [] : ms;
  });
  const isFailing = near.failing.some(({ service }) => !isKnown('errors', service));
  const comparisons: ServiceChanges[] = [];
  for (const startMs of earlierStarts(source, alertsMs, isFailing)) {
    const found = await loadServiceChanges(source, startMs).catch((error: Error) => ({
      ...near,
      message: `earlier hours are left out: ${error.message}`,
    }));
    const changes = found.changes.filter(
      ({ kind, service, fromMs }) => fromMs < source.fromMs && !harmless.includes(kind) && !isKnown(kind, service),
    );
    known.push(...changes);
    comparisons.push({ ...found, changes });
  }
  return comparisons;
}
