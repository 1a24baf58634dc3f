import { type Json, type Language, regExpOf, type Variable } from '@signaldb/dashboards';
import * as edit from '@signaldb/dashboards/edit';
import { useState } from 'preact/hooks';
import { select, view } from '../../client/view.ts';
import { languageNames } from '../../model/alerts/rule-draft.ts';
import { Button } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import type { Editing } from './editing.ts';
import { Choice, Switch, Text } from './fields.tsx';

const types = {
  query: 'Query',
  custom: 'List of values',
  textbox: 'Text box',
  interval: 'Interval',
  constant: 'Constant',
  adhoc: 'Label filters',
};
const orders = {
  0: 'As found',
  1: 'Alphabetical',
  2: 'Alphabetical, reversed',
  3: 'Numerical',
  4: 'Numerical, reversed',
  5: 'Ignoring case',
  6: 'Ignoring case, reversed',
  7: 'Natural',
  8: 'Natural, reversed',
};

/** Saves the values that the URL has. */
function withChosenValues(given: Json): Json {
  return edit.variablesOf(given).reduce((json, { variable, index }) => {
    const chosen = view.params.getAll(`var-${variable.name}`);
    if (chosen.length === 0 || ['adhoc', 'switch'].includes(variable.type)) return json;
    const value = variable.isMulti ? chosen : chosen[0];
    return edit.withVariable(json, index, { current: { text: value, value } });
  }, given);
}

/** The list of variables, of which one is open. */
export function Variables(editing: Editing) {
  const { json, onChange } = editing;
  const [openIndex, setOpenIndex] = useState<number>();
  const all = edit.variablesOf(json);
  function change(next: { json: Json; index?: number }): void {
    onChange(next.json);
    setOpenIndex(next.index);
  }
  function remove(name: string, index: number): void {
    const uses = edit.usesOf(json, name);
    const named = uses.slice(0, 10).join(', ') + (uses.length > 10 ? ` and ${uses.length - 10} more` : '');
    if (uses.length > 0 && !confirm(`$${name} is used by ${named}. Queries that use it will find nothing. Remove it?`))
      return;
    change({ json: edit.withoutVariable(json, index) });
  }
  return (
    <div class="fields">
      <small class="muted">Write $name in a query or a title. A variable’s query may use other variables.</small>
      {all.map(({ variable, index }, i) => (
        <div key={index} class="fields group">
          <div class="row">
            <button
              type="button"
              class="row grow"
              aria-expanded={index === openIndex}
              onClick={() => setOpenIndex(index === openIndex ? undefined : index)}
            >
              <Icon name={index === openIndex ? 'down' : 'right'} />
              <strong class="clip">${variable.name}</strong>
            </button>
            {i > 0 && (
              <Button
                kind="quiet"
                icon="up"
                label={`Move ${variable.name} up`}
                onClick={() => change({ json: edit.withSwappedVariables(json, index, all[i - 1]!.index) })}
              />
            )}
            <Button
              kind="quiet"
              icon="trash"
              label={`Remove ${variable.name}`}
              onClick={() => remove(variable.name, index)}
            />
          </div>
          {index === openIndex && <VariableForm {...editing} {...{ variable, index }} />}
        </div>
      ))}
      <Button icon="plus" onClick={() => change(edit.withNewVariable(json))}>
        Add a variable
      </Button>
      {all.length > 0 && (
        <Button onClick={() => onChange(withChosenValues(json))}>Make the chosen values the default</Button>
      )}
    </div>
  );
}

/** Most queries ask for the values of a label, so two fields write that for the user. */
function QueryFields({ language, text, onChange }: edit.Definition & { onChange(text: string): void }) {
  const [call, selector = '', label = ''] = /^label_values\((?:(.*),)?([^,]*)\)$/s.exec(text.trim()) ?? [];
  const write = (series: string, name: string) =>
    onChange(`label_values(${series.trim() && `${series.trim()}, `}${name.trim()})`);
  const example = language === 'logql' ? '{service_name="$service"}' : 'up{job="$job"}';
  return (
    <>
      {language !== 'sql' && (call || !text) && (
        <>
          <Text
            name="Values of the label"
            hint={language === 'traceql' ? 'Such as resource.service.name' : 'Such as instance'}
            value={label.trim()}
            onChange={(name) => write(selector, name)}
          />
          {language !== 'traceql' && (
            <Text
              name="In the series"
              hint={`All, or such as ${example}`}
              value={selector}
              onChange={(series) => write(series, label)}
            />
          )}
        </>
      )}
      <Text
        name="Query"
        hint={language === 'sql' ? 'SELECT …' : 'Or write label_values(…), query_result(…)'}
        value={text}
        onChange={onChange}
      />
    </>
  );
}

function VariableForm({ json, variable, index, onChange }: Editing & { variable: Variable; index: number }) {
  const { type, language = 'promql', name } = variable;
  const definition = { type, language, text: edit.definitionOf(variable) };
  /** The value in the URL would stay chosen, even if the variable no longer offers it. */
  function changeChoices(next: Json): void {
    onChange(next);
    select({ [`var-${name}`]: '' });
  }
  const set = (members: Json) => changeChoices(edit.withVariable(json, index, members));
  const define = (members: Partial<edit.Definition>) =>
    changeChoices(edit.withDefinition(json, index, { ...definition, ...members }));
  function setPattern(regex: string): void {
    if (!/\$[\w{]/.test(regex)) regExpOf(regex);
    set({ regex });
  }
  const isList = type === 'query' || type === 'custom';
  return (
    <>
      <div class="side-by-side">
        <Text name="Name" value={name} onChange={(text) => changeChoices(edit.withVariableName(json, index, text))} />
        <Text name="Shown as" hint={name} value={variable.spec.label ?? ''} onChange={(label) => set({ label })} />
        <Choice
          name="Type"
          value={type}
          options={Object.entries(types)}
          onChange={(to) => define({ type: to, text: to === 'interval' ? '1m, 5m, 15m, 1h' : '' })}
        />
        {(type === 'query' || type === 'adhoc') && (
          <Choice
            name="Language"
            value={language}
            options={Object.entries(languageNames).slice(0, type === 'adhoc' ? 2 : undefined)}
            onChange={(to) => define({ language: to as Language })}
          />
        )}
      </div>
      {type === 'query' && (
        <>
          <QueryFields {...definition} onChange={(text) => define({ text })} />
          <div class="side-by-side">
            <Text name="Keep what matches" hint="Such as /^prod-.*/" value={variable.regex} onChange={setPattern} />
            <Choice
              name="Order"
              value={String(variable.sort)}
              options={Object.entries(orders)}
              onChange={(sort) => set({ sort: Number(sort) })}
            />
          </div>
        </>
      )}
      {(type === 'custom' || type === 'interval') && (
        <Text
          name="Values"
          hint="With commas between them"
          value={definition.text}
          onChange={(text) => define({ text })}
        />
      )}
      {(type === 'textbox' || type === 'constant') && (
        <Text name="Value" value={definition.text} onChange={(text) => define({ text })} />
      )}
      <div class="row wrap">
        {isList && <Switch name="Several values" value={variable.isMulti} onChange={(multi) => set({ multi })} />}
        {isList && <Switch name="Offer All" value={variable.hasAll} onChange={(includeAll) => set({ includeAll })} />}
        {type !== 'constant' && (
          <Switch
            name="Hidden"
            value={variable.hide === 'variable'}
            onChange={(isHidden) => set({ hide: isHidden ? 2 : 0 })}
          />
        )}
      </div>
      {isList && (variable.isMulti || variable.hasAll) && (
        <small class="muted">In queries, match it with =~"${name}".</small>
      )}
      {isList && variable.hasAll && (
        <Text
          name="Value of All"
          hint="All values, or such as .*"
          value={variable.allValue}
          onChange={(allValue) => set({ allValue })}
        />
      )}
    </>
  );
}
