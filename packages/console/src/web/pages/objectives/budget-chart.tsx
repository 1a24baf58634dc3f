import { type Matrix, type Source, seriesOfMatrix } from '../../analysis/source.ts';
import { useLoad } from '../../client/use-load.ts';
import { formatShare } from '../../model/format.ts';
import { colorAt } from '../../model/series.ts';
import { fittedStep, stepsUpToEnd } from '../../model/time-range.ts';
import { Chart } from '../../ui/chart.tsx';
import { Loaded } from '../../ui/states.tsx';
import { type Budget, budgetQuery, type Objective } from './budgets.ts';

const [hourMs, dayMs, stepsMax] = [3_600_000, 86_400_000, 60];

/** The budget that was left at each time of the objective's window, as far as it has existed. */
export function BudgetChart({ one, presentOf }: { one: Objective & Budget; presentOf(signal: AbortSignal): Source }) {
  const query = budgetQuery(one);
  const load = useLoad(
    async (signal) => {
      const { get, toMs } = presentOf(signal);
      const range = { fromMs: toMs - Math.max(hourMs, one.observedShare * one.windowDays * dayMs), toMs };
      const steps = stepsUpToEnd(range, fittedStep(range, stepsMax));
      const { data } = await get<{ data: { result: Matrix } }>('prometheus/api/v1/query_range', { query, ...steps });
      const lines = seriesOfMatrix(data.result).map(({ points }) => ({
        name: 'Budget left',
        color: colorAt(0),
        points,
      }));
      return { lines, span: [steps.start, steps.end] as const };
    },
    [query],
    { isTimeless: true, everyMs: 300_000 },
  );
  return (
    <Loaded load={load}>
      {(chart) => (
        <Chart label="Budget left over time" height={110} hasLegend={false} format={formatShare} {...chart} />
      )}
    </Loaded>
  );
}
