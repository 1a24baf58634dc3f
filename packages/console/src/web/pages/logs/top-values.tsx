import { fieldNamed, topValues, type ValueCount } from '../../client/log-fields.ts';
import { useLoad } from '../../client/use-load.ts';
import { param } from '../../client/view.ts';
import { formatCount, formatShare } from '../../model/format.ts';
import { Button, Select } from '../../ui/controls.tsx';
import { type Column, DataTable } from '../../ui/lists.tsx';
import { Meter, Panel } from '../../ui/panel.tsx';
import { Loaded } from '../../ui/states.tsx';
import { filterBy, refine } from './columns.ts';
import type { FoundLines } from './fields.tsx';
import { ShapeTabs } from './lines.tsx';

const valuesMax = 200;

/** The most frequent values of the field by which the chart is grouped. */
export function TopValues({ query, fields }: Pick<FoundLines, 'query' | 'fields'>) {
  const field = fieldNamed(fields, param('by') || 'service_name');
  const load = useLoad(
    async (signal) => {
      const values = await topValues(query, field, valuesMax, signal);
      const all = values.length < valuesMax ? values : await topValues(query, undefined, 1, signal);
      return { values, total: all.reduce((sum, [, count]) => sum + count, 0) };
    },
    [query, field],
  );
  const { values = [], total = 0 } = load.data ?? {};
  const columns: Column<ValueCount>[] = [
    {
      title: 'Value',
      cell: ([value]) => (
        <span class="row">
          <Button
            kind="quiet"
            icon="minus"
            label="No lines with this value"
            onClick={() => filterBy(field, value, true)}
          />
          <button type="button" class="link clip" title={value.slice(0, 500)} onClick={() => filterBy(field, value)}>
            {value.slice(0, 200) || '(none)'}
          </button>
        </span>
      ),
    },
    { title: 'Lines', isNumber: true, cell: ([, count]) => count.toLocaleString('en') },
    {
      title: 'Share',
      cell: ([, count]) => (
        <span class="row">
          <span class="optional">
            <Meter share={count / total} />
          </span>
          {formatShare(count / total)}
        </span>
      ),
    },
  ];
  return (
    <Panel
      title="Top values"
      note={
        load.data &&
        `${values.length === valuesMax ? 'the first ' : ''}${formatCount(values.length, 'value')} in ${formatCount(total, 'line')}`
      }
      class="fill top-values"
      actions={
        <>
          <Select
            label="Field"
            value={field.name}
            options={fields.map(({ name }) => name)}
            onChange={(by) => refine({ by })}
          />
          <ShapeTabs />
        </>
      }
    >
      <Loaded load={load}>{() => <DataTable label="Top values" columns={columns} rows={values} />}</Loaded>
    </Panel>
  );
}
