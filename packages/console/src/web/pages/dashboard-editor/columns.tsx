// The options of single columns of a table, and of single series of a chart.
import { numberOf, objectOf, objectsOf, stringOf } from '@signaldb/dashboards';
import * as edit from '@signaldb/dashboards/edit';
import { useState } from 'preact/hooks';
import { panelUnits } from '../../model/panel-units.ts';
import { Button } from '../../ui/controls.tsx';
import type { PanelEditing } from './editing.ts';
import { Choice, ColorField, Field, NumberField, Switch, TextField } from './fields.tsx';

const namesMax = 200;
const cellTypes = {
  auto: 'Plain',
  'color-text': 'Coloured text',
  'color-background': 'Coloured background',
  gauge: 'Bar',
};

/** Hides, renames, orders and sorts the columns that the panel's queries have returned. */
export function Columns(props: PanelEditing) {
  const { json, panel, fieldNames, onChange } = props;
  const columns = edit.columnsOf(panel, fieldNames(edit.beforeColumns(panel))).slice(0, namesMax);
  if (columns.length === 0) return <p class="muted">The columns are listed when the panel has data.</p>;
  const set = (next: readonly edit.Column[]) => onChange(edit.withColumns(json, panel, next));
  const shown = columns.filter(({ isHidden }) => !isHidden).map(({ name, title }) => title || name);
  const sort = objectsOf(panel.options.sortBy)[0] ?? {};
  const sortBy = (displayName: string, desc: boolean) =>
    onChange(edit.withSetting(json, panel, ['options', 'sortBy'], displayName ? [{ displayName, desc }] : []));
  return (
    <>
      {columns.map((column, i) => (
        <div key={column.name} class="column">
          <Switch
            name={column.name}
            value={!column.isHidden}
            onChange={(isShown) => set(columns.with(i, { ...column, isHidden: !isShown }))}
          />
          <TextField
            name={`Title of ${column.name}`}
            hint="Another title"
            value={column.title}
            onChange={(title) => set(columns.with(i, { ...column, title }))}
          />
          {i > 0 && (
            <Button
              kind="quiet"
              icon="up"
              label={`Move ${column.name} up`}
              onClick={() => set(columns.toSpliced(i - 1, 2, column, columns[i - 1]!))}
            />
          )}
        </div>
      ))}
      <div class="side-by-side">
        <Choice
          name="Sort by"
          value={stringOf(sort.displayName)}
          options={[['', 'Nothing'], ...shown]}
          onChange={(name) => sortBy(name, sort.desc ?? true)}
        />
        {sort.displayName && (
          <Switch name="Descending" value={!!sort.desc} onChange={(desc) => sortBy(sort.displayName, desc)} />
        )}
      </div>
      <Overrides {...props} noun="column" names={shown} />
    </>
  );
}

/** Gives one series its own colour, unit or axis. */
export const Series = (props: PanelEditing) => (
  <Overrides
    {...props}
    noun="series"
    names={props
      .fieldNames(props.panel)
      .filter((name) => name !== 'Time')
      .slice(0, namesMax)}
  />
);

function Overrides({
  json,
  panel,
  noun,
  names,
  onChange,
}: PanelEditing & { noun: 'column' | 'series'; names: readonly string[] }) {
  const [chosen, choose] = useState('');
  const name = names.includes(chosen) ? chosen : names.at(-1);
  if (name === undefined) return <p class="muted">The panel shows no {noun}.</p>;
  const get = (id: string) => edit.overrideOf(panel, name, id);
  const set = (id: string, value: unknown) =>
    onChange(edit.withOverride(json, panel, name, id, value === '' ? undefined : value));
  return (
    <div class="side-by-side">
      <Choice name={`Options of the ${noun}`} value={name} options={names} onChange={choose} />
      <Choice
        name="Its unit"
        value={stringOf(get('unit'))}
        options={panelUnits.with(0, ['', 'As the panel'])}
        onChange={(unit) => set('unit', unit)}
      />
      {noun === 'column' ? (
        <>
          <Choice
            name="Its cells"
            value={stringOf(objectOf(get('custom.cellOptions')).type) || 'auto'}
            options={Object.entries(cellTypes)}
            onChange={(type) => set('custom.cellOptions', { type })}
          />
          <NumberField
            name="Its width, in pixels"
            value={numberOf(get('custom.width'))}
            onChange={(width) => set('custom.width', width)}
          />
        </>
      ) : (
        <>
          <Field name="Its colour">
            <ColorField
              name="Its colour"
              isOptional
              value={stringOf(objectOf(get('color')).fixedColor)}
              onChange={(fixedColor) => set('color', fixedColor && { mode: 'fixed', fixedColor })}
            />
          </Field>
          <Choice
            name="Its axis"
            value={stringOf(get('custom.axisPlacement'))}
            options={Object.entries({ '': 'Automatic', left: 'Left', right: 'Right' })}
            onChange={(side) => set('custom.axisPlacement', side)}
          />
          <Switch
            name="Not stacked"
            value={objectOf(get('custom.stacking')).mode === 'none'}
            onChange={(isApart) => set('custom.stacking', isApart ? { mode: 'none' } : undefined)}
          />
        </>
      )}
    </div>
  );
}
