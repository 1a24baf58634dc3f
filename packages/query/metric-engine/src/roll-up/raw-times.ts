import type { Matcher } from '@signaldb/promql';
import { type MetricStore, type Times, visitIndexes } from '../select/point-groups.ts';
import { choiceOf, Selector } from '../select/selector.ts';

/** The times of the rows that are in no segment, and that a selector may match. */
export async function rawTimesOf(store: MetricStore, matchers: readonly Matcher[], times: Times): Promise<Times[]> {
  const { rawTimes, checkedGroups } = store.rollUps!;
  const selector = new Selector(store, matchers);
  const found = [...rawTimes];
  await visitIndexes(
    { ...store, groups: () => checkedGroups(times, choiceOf([selector])) },
    times,
    (summary) => selector.mayMatch(summary),
    ({ summary }) => void found.push({ startMs: summary.minTimeMs, endMs: summary.maxTimeMs }),
    selector.names,
  );
  return found;
}
