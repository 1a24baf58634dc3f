import { allValue, type Choice, matcherOf, type Selection } from '@signaldb/dashboards';
import type { TargetedToggleEvent } from 'preact';
import { useId, useRef, useState } from 'preact/hooks';
import { useLoad } from '../../client/use-load.ts';
import { view } from '../../client/view.ts';
import { hasAllWords } from '../../model/queries.ts';
import { Button, Form, Select, TextInput, useDraft } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { findStrings } from './data/lookups.ts';
import { moveFocus } from './link-menu.tsx';

interface ControlProps {
  readonly selection: Selection;
  onChoose(values: readonly string[]): void;
}

const shownMax = 200;

/** The labels that the variable's database has, or the values of one. They are loaded once they are `needed`. */
function useLabels({ variable: { language = 'promql' } }: Selection, needed: boolean, label = ''): string[] {
  const lookup = { language, kind: label ? 'values' : 'labels', label, selector: '' } as const;
  return (
    useLoad(async (signal) => (needed ? findStrings(lookup, view.range, signal) : []), [needed, lookup], {
      isTimeless: true,
    }).data ?? []
  );
}

/** A list with a search. Several values are applied together, when it closes. */
function Picker({ selection, onChoose }: ControlProps) {
  const { variable, chosen, text } = selection;
  const [id, popover] = [useId(), useRef<HTMLDivElement>(null)];
  const [draft, setDraft] = useState<readonly string[]>();
  const [search, setSearch] = useState('');
  const labels = useLabels(selection, variable.type === 'groupby' && !!draft).map((value) => ({ text: value, value }));
  const offered = [...(variable.hasAll ? [{ text: 'All', value: allValue }] : []), ...selection.choices, ...labels];
  const typed = variable.spec.allowCustomValue === false ? [] : [search];
  const others = [...new Set([...(draft ?? []), ...typed])].filter(
    (value) => value && !offered.some((choice) => choice.value === value),
  );
  const found = draft
    ? [...offered, ...others.map((value) => ({ text: value, value }))].filter((choice) =>
        hasAllWords(choice.text, search),
      )
    : [];
  const pick = ({ value }: Choice) => {
    if (!variable.isMulti || value === allValue) {
      setDraft(undefined);
      popover.current!.hidePopover();
      onChoose([value]);
    } else
      setDraft(
        draft!.includes(value)
          ? draft!.filter((other) => other !== value)
          : [...draft!.filter((other) => other && other !== allValue), value],
      );
  };
  const onToggle = ({ newState, currentTarget: element }: TargetedToggleEvent<HTMLElement>) => {
    if (newState === 'open') {
      const { left, bottom } = element.previousElementSibling!.getBoundingClientRect();
      Object.assign(element.style, {
        left: `${Math.max(4, Math.min(left, innerWidth - 330))}px`,
        top: `${bottom + 4}px`,
      });
      element.querySelector('input')!.focus();
    } else if (draft && String(draft) !== String(chosen))
      onChoose(draft.length === 0 && variable.hasAll ? [allValue] : draft);
    setDraft(newState === 'open' ? chosen : undefined);
    setSearch('');
  };
  return (
    <>
      <button type="button" class="button" popovertarget={id} aria-label={`${variable.label}: ${text || 'none'}`}>
        <span class={`clip ${text ? '' : 'muted'}`}>{text || 'None'}</span> <Icon name="down" />
      </button>
      <div
        ref={popover}
        id={id}
        class="board-menu choices"
        popover="auto"
        role="dialog"
        aria-label={`Values of ${variable.label}`}
        onToggle={onToggle}
        onKeyDown={moveFocus}
      >
        <Form class="row" onSubmit={() => found[0] && pick(found[0])}>
          <TextInput label={`Search ${variable.label}`} value={search} onInput={setSearch} />
        </Form>
        {found.slice(0, shownMax).map((choice) => (
          <button
            key={choice.value}
            type="button"
            aria-pressed={draft!.includes(choice.value)}
            title={choice.text}
            onClick={() => pick(choice)}
          >
            <Icon name="check" /> <span class="clip">{choice.text}</span>
          </button>
        ))}
        {found.length > shownMax && <small class="muted">Search to see the other {found.length - shownMax}.</small>}
      </div>
    </>
  );
}

function TextBox({ selection: { variable, chosen }, onChoose }: ControlProps) {
  const [draft, setDraft] = useDraft(chosen[0] ?? '');
  return (
    <input
      type="text"
      aria-label={variable.label}
      value={draft}
      onInput={({ currentTarget }) => setDraft(currentTarget.value)}
      onChange={({ currentTarget }) => onChoose([currentTarget.value])}
    />
  );
}

function Filters({ selection, onChoose }: ControlProps) {
  const { chosen } = selection;
  const [draft, setDraft] = useState<{ key: string; operator: string; value: string }>();
  const keys = useLabels(selection, !!draft);
  const values = useLabels(selection, keys.includes(draft?.key ?? ''), draft?.key);
  const add = () => {
    if (draft?.key) onChoose([...chosen, `${draft.key}|${draft.operator}|${draft.value}`]);
    setDraft(undefined);
  };
  return (
    <>
      {chosen.map((filter) => (
        <button
          key={filter}
          type="button"
          class="chip"
          aria-label={`Remove the filter ${matcherOf(filter)}`}
          onClick={() => onChoose(chosen.filter((other) => other !== filter))}
        >
          <span class="clip">{matcherOf(filter) ?? filter}</span> <Icon name="close" />
        </button>
      ))}
      {draft ? (
        <Form class="row wrap" onSubmit={add}>
          <TextInput
            label="Label"
            value={draft.key}
            suggestions={keys.slice(0, 1000)}
            onInput={(key) => setDraft({ ...draft, key })}
          />
          <Select
            label="Operator"
            value={draft.operator}
            options={['=', '!=', '=~', '!~']}
            onChange={(operator) => setDraft({ ...draft, operator })}
          />
          <TextInput
            label="Value"
            value={draft.value}
            suggestions={values.slice(0, 1000)}
            onInput={(value) => setDraft({ ...draft, value })}
          />
          <Button>Add</Button>
        </Form>
      ) : (
        <Button icon="plus" label="Add a filter" onClick={() => setDraft({ key: '', operator: '=', value: '' })} />
      )}
    </>
  );
}

export function VariableControl(props: ControlProps) {
  const { type, hide, label, description } = props.selection.variable;
  // SignalDB is the only data source.
  if (hide === 'variable' || type === 'datasource') return null;
  const Control = type === 'textbox' ? TextBox : type === 'adhoc' ? Filters : Picker;
  return (
    <div class="variable">
      {hide !== 'label' && (
        <span class="muted" title={description || undefined}>
          {label}
        </span>
      )}
      <Control {...props} />
    </div>
  );
}
