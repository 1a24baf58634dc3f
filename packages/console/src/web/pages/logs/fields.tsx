import { useMemo } from 'preact/hooks';
import type { LogLine } from '../../client/loki.ts';
import { messageKey } from '../../model/log-text.ts';
import { FieldSummary } from '../../ui/field-summary.tsx';
import { Panel } from '../../ui/panel.tsx';
import { allFields, filterBy } from './columns.ts';

const openFields = ['service_name', 'detected_level'];
/** Each line has its own value of these. */
const uniqueFields = ['trace_id', 'span_id', 'observed_timestamp'];
const [fieldsMax, valuesMax] = [100, 8];

function countValues(lines: readonly LogLine[]): [name: string, values: [string, number][]][] {
  const counts = new Map(openFields.map((name) => [name, new Map<string, number>()]));
  for (const line of lines)
    for (const [name, value] of allFields(line)) {
      if (name === messageKey(line.members)) continue;
      const values = counts.get(name) ?? new Map<string, number>();
      if (!uniqueFields.includes(name)) counts.set(name, values.set(value, (values.get(value) ?? 0) + 1));
    }
  const all = [...counts];
  const others = all.splice(openFields.length).sort(([a], [b]) => a.localeCompare(b));
  return [...all, ...others.slice(0, fieldsMax)].map(([name, values]) => [
    name,
    [...values].sort((a, b) => b[1] - a[1]).slice(0, valuesMax),
  ]);
}

/** The most frequent values in the lines that are shown. A click filters by one. */
export function Fields({ lines }: { lines: readonly LogLine[] }) {
  const fields = useMemo(() => countValues(lines), [lines]);
  return (
    <Panel title="Fields" note="of the lines shown" class="side scrolls">
      {fields.map(([name, values]) => (
        <details key={name} open={openFields.includes(name)}>
          <FieldSummary name={name} />
          {values.map(([value, count]) => (
            <button
              key={value}
              type="button"
              class="item"
              title={value.slice(0, 500)}
              onClick={() =>
                filterBy(name, value, { isLabel: lines.some(({ fields }) => Object.hasOwn(fields, name)) })
              }
            >
              <span class="clip">{value.slice(0, 200)}</span>
              <small>{count}</small>
            </button>
          ))}
        </details>
      ))}
    </Panel>
  );
}
