import { type Matcher, operatorOf, withOperator } from '../../model/alerts/silences.ts';
import { Button, Select, TextInput } from '../../ui/controls.tsx';

/** The matchers of a form, without its empty rows. */
export const filledMatchers = (rows: readonly Matcher[]): Matcher[] =>
  rows.map((one) => ({ ...one, name: one.name.trim() })).filter(({ name, value }) => name || value);

/** A row of fields for each matcher. */
export const MatcherRows = ({ rows, setRows }: { rows: readonly Matcher[]; setRows(rows: Matcher[]): void }) => (
  <>
    {rows.map((row, i) => {
      const set = (changed: Matcher) => setRows(rows.with(i, changed));
      return (
        <div key={i} class="row padded matcher">
          <TextInput label="Label" value={row.name} onInput={(name) => set({ ...row, name })} />
          <Select
            label="Operator"
            value={operatorOf(row)}
            options={['=', '!=', '=~', '!~']}
            onChange={(operator) => set(withOperator(row, operator))}
          />
          <TextInput label="Value" value={row.value} onInput={(value) => set({ ...row, value })} />
          <Button
            kind="quiet"
            icon="close"
            label={`Remove the matcher ${row.name}`}
            onClick={() => setRows(rows.toSpliced(i, 1))}
          />
        </div>
      );
    })}
  </>
);
