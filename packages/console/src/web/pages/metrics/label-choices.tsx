import { useState } from 'preact/hooks';
import { metricLabels, metricLabelValues } from '../../client/prometheus.ts';
import { useLoad } from '../../client/use-load.ts';
import { isGauge, type MetricChoice } from '../../model/metric-query.ts';
import { labelName, matcher, quote } from '../../model/queries.ts';
import { Select } from '../../ui/controls.tsx';

/** The ways to combine the gauges of a group. */
export const aggregations = [
  ['avg', 'Mean'],
  ['sum', 'Sum'],
  ['max', 'Highest'],
  ['min', 'Lowest'],
] as const;

/** What the user chooses of a metric's query. */
export type LabelChoice = Omit<MetricChoice, 'intervalSeconds' | 'stepSeconds'>;

/** The menus that group and filter a metric. A dashboard's `variables`, such as `$job`, are offered as values. */
export function LabelChoices({
  choice,
  variables = [],
  onChange,
}: {
  choice: LabelChoice;
  variables?: readonly string[];
  onChange(choice: LabelChoice): void;
}) {
  const match = `{${matcher('__name__', choice.name)}}`;
  const [label, setLabel] = useState('');
  const labels = (useLoad((signal) => metricLabels(match, signal), [match]).data ?? []).filter(
    (other) => other !== 'le',
  );
  const values =
    useLoad(async (signal) => (label ? metricLabelValues(label, match, signal) : []), [label, match]).data ?? [];
  const filterBy = (value: string) => {
    setLabel('');
    const filter = variables.includes(value) ? `${labelName(label)}=~${quote(value)}` : matcher(label, value);
    onChange({ ...choice, filters: [...new Set([...choice.filters, filter])] });
  };
  return (
    <>
      <Select
        label="Group by"
        value={choice.by}
        options={[['', 'No grouping'], ...labels.map((one) => [one, `By ${one}`] as const)]}
        onChange={(by) => onChange({ ...choice, by })}
      />
      {isGauge(choice) && choice.by && (
        <Select
          label="Combine the series of a group"
          value={choice.aggregation}
          options={aggregations}
          onChange={(aggregation) => onChange({ ...choice, aggregation })}
        />
      )}
      <Select
        label="Label to filter by"
        value={label}
        options={[['', 'Add a filter'], ...labels]}
        onChange={setLabel}
      />
      {label && (
        <Select
          label="Value"
          value=""
          options={[['', 'Choose a value'], ...variables, ...values.slice(0, 1000)]}
          onChange={filterBy}
        />
      )}
    </>
  );
}
