import { useState } from 'preact/hooks';
import { byFrequency, fieldNamed, fieldOf, topValues, type ValueCount } from '../../client/log-fields.ts';
import type { LogLine } from '../../client/loki.ts';
import { useLoad } from '../../client/use-load.ts';
import type { LogField } from '../../model/log-metrics.ts';
import { hasAllWords } from '../../model/queries.ts';
import { Button, TextInput } from '../../ui/controls.tsx';
import { FieldSummary } from '../../ui/field-summary.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Loaded } from '../../ui/states.tsx';
import { filterBy, refine } from './columns.ts';

const openFields = ['service_name', 'detected_level'];
/** Each line has its own value of these. */
const uniqueField = /^(trace_id|span_id|observed_timestamp|@?(t|ts|time|timestamp))$/;
const [fieldsMax, valuesMax] = [100, 8];

/** The lines of a query, and their fields. */
export interface FoundLines {
  readonly query: string;
  readonly lines: readonly LogLine[];
  readonly fields: readonly LogField[];
  /** Whether `lines` are all or some of those in the range, or those of a live tail. */
  readonly extent: 'all' | 'some' | 'tail';
}

const countIn = (lines: readonly LogLine[], name: string): ValueCount[] =>
  Array.from(
    Map.groupBy(lines, (line) => fieldOf(line, name)),
    ([value, own]): ValueCount => [value, own.length],
  ).sort(byFrequency);

function Values({ field, query, lines, extent }: FoundLines & { field: LogField }) {
  const isAtHand = extent === 'tail' || (extent === 'all' && field.isLabel);
  const load = useLoad(
    async (signal) => (isAtHand ? [] : topValues(query, field, valuesMax + 1, signal)),
    [query, field, isAtHand],
  );
  const item = ([value, count]: ValueCount) => (
    <button key={value} type="button" class="item" title={value.slice(0, 500)} onClick={() => filterBy(field, value)}>
      <span class="clip">{value.slice(0, 200)}</span>
      <small>{count.toLocaleString('en')}</small>
    </button>
  );
  return (
    <div class="field-values">
      <Loaded load={load}>
        {(counted) =>
          (isAtHand ? countIn(lines, field.name) : counted)
            .filter(([value]) => value)
            .slice(0, valuesMax)
            .map(item)
        }
      </Loaded>
      <div class="row wrap">
        <Button kind="quiet" onClick={() => refine({ by: field.name, shape: 'top', live: '' })}>
          Top values
        </Button>
        {field.unit && (
          <Button kind="quiet" onClick={() => refine({ of: field.name, live: '' })}>
            Chart
          </Button>
        )}
      </div>
    </div>
  );
}

function Field(props: FoundLines & { field: LogField }) {
  const [isOpen, setIsOpen] = useState(openFields.includes(props.field.name));
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
      <FieldSummary name={props.field.name} />
      {isOpen && <Values {...props} />}
    </details>
  );
}

/** The most frequent values of each field, which are counted when it is opened. A click filters by one. */
export function Fields(props: FoundLines) {
  const { fields, extent } = props;
  const [typed, setTyped] = useState('');
  const wanted = typed.trim();
  const known = [...new Set([...openFields, ...fields.map(({ name }) => name)])];
  const names = known.filter((name) => (wanted ? hasAllWords(name, wanted) : !uniqueField.test(name)));
  const shown = new Set([...names.slice(0, fieldsMax), ...(wanted ? [wanted] : [])]);
  return (
    <Panel title="Fields" note={extent === 'tail' ? 'of the lines shown' : 'in the whole range'} class="side scrolls">
      <div class="row padded">
        <TextInput label="Find a field" value={typed} onInput={setTyped} />
      </div>
      {[...shown].map((name) => (
        <Field key={name} field={fieldNamed(fields, name)} {...props} />
      ))}
      {(extent === 'some' || names.length > fieldsMax) && (
        <p class="muted padded">
          <small>The names are from a sample of the lines. To count another field, type its name.</small>
        </p>
      )}
    </Panel>
  );
}
