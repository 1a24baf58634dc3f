import { useMemo } from 'preact/hooks';
import { type AlertValues, loadAlertValues, seriesMax, type ValueChoice } from '../../analysis/alert/values.ts';
import { isRestricted } from '../../client/http.ts';
import type { Rule } from '../../client/rules.ts';
import { wholeSourceOf } from '../../client/tempo.ts';
import { type Load, useLoad } from '../../client/use-load.ts';
import { recorded } from '../../model/alerts/objective-series.ts';
import { formatIn, unitOfRule } from '../../model/alerts/units.ts';
import type { Format } from '../../model/format.ts';
import { colorAt, errorColor, seriesName } from '../../model/series.ts';
import { Chart, type ChartEvent, type ChartLine } from '../../ui/chart.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Loaded } from '../../ui/states.tsx';

function nameOf(query: string, isOnly: boolean): string {
  const window = new RegExp(`^${recorded.burnRate('(\\w+)')}`).exec(query)?.[1];
  return window ? `burn rate over ${window}` : isOnly ? 'value' : query;
}

function linesOf(
  { series, values, thresholds, operator, threshold }: AlertValues,
  isOnly: boolean,
  format?: Format,
): ChartLine[] {
  const lines = series.map(({ labels, points }, i) => ({
    name: series.length > 1 ? seriesName(labels) : nameOf(values, isOnly),
    color: colorAt(i),
    points,
  }));
  const name = `threshold ${operator} ${format && typeof threshold === 'number' ? format(threshold, 6) : threshold}`;
  return operator ? [...lines, { name, color: errorColor, points: thresholds, isDashed: true }] : lines;
}

/** The values of all of a rule's series in the view's range. */
export function RuleValues(props: { rule: Rule }) {
  const rule = { ...props.rule, owner: props.rule.group.owner };
  const load = useLoad(
    (signal) => loadAlertValues(wholeSourceOf(signal), { rule, seriesLabels: {} }),
    [rule.query, rule.owner],
  );
  return <Values load={load} rule={rule} events={[]} />;
}

/** A chart for each condition of a rule. */
export function Values(props: { load: Load<AlertValues[]>; rule: ValueChoice['rule']; events: readonly ChartEvent[] }) {
  const { load, rule, events } = props;
  const unit = rule ? unitOfRule(rule) : '';
  const format = formatIn(unit);
  const lines = useMemo(
    () => load.data?.map((one, _, all) => linesOf(one, all.length === 1, unit ? format : undefined)) ?? [],
    [load.data],
  );
  const notes = [
    load.data?.some(({ series }) => series.length === seriesMax) && `${seriesMax} series at most`,
    rule && !rule.owner && isRestricted() && "of the rows that you can read, which may differ from the rule's",
  ];
  const none = rule?.language === 'sql' ? 'A rule in SQL has no chart.' : 'There are none in this time range.';
  return (
    <Panel title="Values" note={notes.filter(Boolean).join(', ')}>
      <Loaded load={load}>
        {(all) => (
          <>
            {all.length === 0 && <p class="padded muted">{none}</p>}
            {all.map(({ stepSeconds }, i) => (
              <Chart
                key={i}
                label="The values and the threshold"
                lines={lines[i]!}
                {...{ stepSeconds, events, format }}
              />
            ))}
          </>
        )}
      </Loaded>
    </Panel>
  );
}
