import type { Matcher } from '@signaldb/promql';
import { type MetricStore, type Times, visitIndexes } from '../select/point-groups.ts';
import { choiceOf, Selector } from '../select/selector.ts';

/**
 * The time ranges in which a selector may match rows that aren't rolled up, so that a query has to read them from data
 * files and heads. The ranges are unsorted, and may overlap or reach beyond `times`.
 */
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
