// Thresholds give values a colour, and mappings give them a text.
import { type Json, objectOf, objectsOf, stringOf } from '@signaldb/dashboards';
import * as edit from '@signaldb/dashboards/edit';
import { Button, Select } from '../../ui/controls.tsx';
import type { PanelEditing } from './editing.ts';
import { ColorField, numberIn, Switch, TextField } from './fields.tsx';

/** What a panel without thresholds is drawn with. */
const assumedSteps: readonly Json[] = [
  { color: 'green', value: null },
  { color: 'red', value: 80 },
];

/** The steps of a panel's thresholds, in ascending order. */
export function Thresholds({ json, panel, onChange }: PanelEditing) {
  const { defaults } = panel.fieldConfig;
  const { mode = 'absolute', steps: written } = objectOf(defaults.thresholds);
  const steps = objectsOf(written).length > 0 ? objectsOf(written) : assumedSteps;
  function set([base, ...others]: readonly Json[], newMode = mode): void {
    const thresholds = { mode: newMode, steps: [base, ...others.sort((a, b) => a.value - b.value)] };
    // A user who changes thresholds expects to see them.
    let next: Json = { ...defaults, thresholds };
    if (panel.type !== 'timeseries') next.color = { mode: 'thresholds' };
    else if ((defaults.custom?.thresholdsStyle?.mode ?? 'off') === 'off')
      next = edit.withValue(next, ['custom', 'thresholdsStyle', 'mode'], 'dashed');
    onChange(edit.withSetting(json, panel, ['fieldConfig', 'defaults'], next));
  }
  const whole = defaults.unit === 'percentunit' && mode === 'absolute' ? 1 : 100;
  const nextValue = steps.length > 1 ? Number((Number(steps.at(-1)!.value) + whole / 10).toPrecision(12)) : 0.8 * whole;
  return (
    <>
      {steps.map((step, i) => (
        <div key={i} class="row">
          <ColorField
            name={i === 0 ? 'Base colour' : `Colour of threshold ${i}`}
            value={stringOf(step.color)}
            onChange={(color) => set(steps.with(i, { ...step, color }))}
          />
          <span class="muted">{i > 0 ? 'from' : steps.length > 1 ? `below ${steps[1]!.value}` : 'for all values'}</span>
          {i > 0 && (
            <>
              <TextField
                name={`Threshold ${i}`}
                value={stringOf(step.value)}
                onChange={(text) => set(steps.with(i, { ...step, value: numberIn(text) ?? 0 }))}
              />
              <Button
                kind="quiet"
                icon="trash"
                label={`Remove threshold ${i}`}
                onClick={() => set(steps.toSpliced(i, 1))}
              />
            </>
          )}
        </div>
      ))}
      <div class="row wrap">
        <Button
          icon="plus"
          onClick={() => set([...steps, { color: steps.at(-1)!.color === 'red' ? 'green' : 'red', value: nextValue }])}
        >
          Add a threshold
        </Button>
        <Switch
          name="In % of the axis"
          value={mode === 'percentage'}
          onChange={(isOn) => set(steps, isOn ? 'percentage' : 'absolute')}
        />
      </div>
      {whole === 1 && <small class="muted">With this unit, 99 % is 0.99.</small>}
      {panel.type === 'table' && <small class="muted">Under Columns, choose which cells are coloured.</small>}
    </>
  );
}

const mappingTypes = { value: 'Value', range: 'Range', regex: 'Pattern', special: 'Special' };
const specials = { null: 'No value', nan: 'NaN', 'null+nan': 'No value or NaN', empty: 'Empty text' };
const emptyConditions: Readonly<Record<string, Json>> = {
  value: { value: '' },
  range: { from: 0, to: 1 },
  regex: { pattern: '' },
  special: { match: 'null' },
};

/** One mapping of the type `value` has many values. Here, each is a rule of its own. */
const rulesOf = (mappings: unknown): Json[] =>
  objectsOf(mappings).flatMap(({ type, options }): Json[] =>
    type === 'value'
      ? Object.entries(objectOf(options)).map(([value, result]) => ({ type, value, result }))
      : [{ ...objectOf(options), type }],
  );

const mappingOf = ({ type, value, ...options }: Json): Json => ({
  type,
  options: type === 'value' ? { [value]: options.result } : options,
});

function Condition({ rule, name, onChange }: { rule: Json; name: string; onChange(members: Json): void }) {
  const field = (key: string, hint: string, read: (text: string) => unknown = String) => (
    <TextField
      key={key}
      name={`${hint} of ${name}`}
      hint={hint}
      value={stringOf(rule[key])}
      onChange={(text) => onChange({ [key]: read(text) ?? null })}
    />
  );
  if (rule.type === 'range') return <>{[field('from', 'Start', numberIn), field('to', 'End', numberIn)]}</>;
  if (rule.type !== 'special')
    return rule.type === 'regex' ? field('pattern', 'Pattern') : field('value', 'Value', (text) => text.trim());
  return (
    <Select
      label={`Value of ${name}`}
      value={stringOf(rule.match)}
      options={Object.entries(specials)}
      onChange={(match) => onChange({ match })}
    />
  );
}

/** The first mapping that matches a value applies. */
export function Mappings({ json, panel, onChange }: PanelEditing) {
  const rules = rulesOf(panel.fieldConfig.defaults.mappings);
  const set = (next: readonly Json[]) =>
    onChange(edit.withSetting(json, panel, ['fieldConfig', 'defaults', 'mappings'], next.map(mappingOf)));
  const rows = rules.map((rule, i) => {
    const name = `mapping ${i + 1}`;
    const result = objectOf(rule.result);
    const change = (members: Json) => set(rules.with(i, { ...rule, ...members }));
    return (
      <div key={i} class="query">
        <div class="row">
          <Select
            label={`Type of ${name}`}
            value={stringOf(rule.type)}
            options={Object.entries(mappingTypes)}
            onChange={(type) => set(rules.with(i, { type, result, ...emptyConditions[type] }))}
          />
          <Condition {...{ rule, name }} onChange={change} />
          <Button kind="quiet" icon="trash" label={`Remove ${name}`} onClick={() => set(rules.toSpliced(i, 1))} />
        </div>
        <div class="row">
          <span class="muted">shows</span>
          <TextField
            name={`Text of ${name}`}
            hint="Text"
            value={stringOf(result.text)}
            onChange={(text) => change({ result: { ...result, text: text || undefined } })}
          />
          <ColorField
            name={`Colour of ${name}`}
            isOptional
            value={stringOf(result.color)}
            onChange={(color) => change({ result: { ...result, color: color || undefined } })}
          />
        </div>
      </div>
    );
  });
  return (
    <>
      {rows}
      <Button icon="plus" onClick={() => set([...rules, { type: 'value', value: '', result: {} }])}>
        Add a mapping
      </Button>
    </>
  );
}
