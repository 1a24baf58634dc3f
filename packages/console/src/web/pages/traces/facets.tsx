// The values of fields among all matching spans. A field is counted when it is opened.
import { useState } from 'preact/hooks';
import { conditionOf, fieldOf, typedCondition } from '../../analysis/conditions.ts';
import { serviceField } from '../../analysis/services.ts';
import { spanTotals } from '../../analysis/source.ts';
import { sourceOf, tagScopes } from '../../client/tempo.ts';
import { type Load, useLoad } from '../../client/use-load.ts';
import { formatNumber } from '../../model/format.ts';
import { hasAllWords } from '../../model/queries.ts';
import { valueText } from '../../model/traces/span-tree.ts';
import { addFilter, Button, Form, TextInput } from '../../ui/controls.tsx';
import { FieldSummary } from '../../ui/field-summary.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Loaded } from '../../ui/states.tsx';

const openFields = [serviceField, 'status'];
const firstFields = [...openFields, 'name', 'kind'];
const [fieldsMax, valuesAtOnce] = [200, 8];

export function Facets({ spans, after }: { spans: string; after: Load<unknown> }) {
  const [text, setText] = useState('');
  const scopes = useLoad(tagScopes, [], { after }).data ?? [];
  const attributes = scopes.flatMap(({ name, tags = [] }) =>
    name === 'span' || name === 'resource' ? tags.map((tag) => `${name}.${tag}`) : [],
  );
  const [name = ''] = text.split(/[=!<>:]/);
  const fields = [...new Set([...firstFields, ...attributes.sort()])].filter((field) => hasAllWords(field, name));
  const condition = typedCondition(text);
  const submit = () => {
    if (!condition) return;
    addFilter(condition);
    setText('');
  };
  return (
    <Panel title="Attributes" note="in spans" class="side scrolls">
      <Form class="stack facet-form" onSubmit={submit}>
        <TextInput
          label="Find an attribute, or filter by it"
          hint="Name, or name=value"
          value={text}
          onInput={setText}
        />
        {text.trim() && (
          <small>
            {condition ? `Enter adds ${condition}` : 'Write name=value, name!=value, name>5 or name=~pattern.'}
          </small>
        )}
      </Form>
      {fields.slice(0, fieldsMax).map((label) => (
        <Facet key={label} {...{ label, spans, after }} />
      ))}
    </Panel>
  );
}

function Facet(props: { label: string; spans: string; after: Load<unknown> }) {
  const [isOpen, setIsOpen] = useState(openFields.includes(props.label));
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
      <FieldSummary name={props.label === serviceField ? 'service' : props.label} />
      {isOpen && <Values {...props} />}
    </details>
  );
}

function Values({ label, spans, after }: { label: string; spans: string; after: Load<unknown> }) {
  const [shown, setShown] = useState(valuesAtOnce);
  const load = useLoad(
    async (signal) => {
      const field = fieldOf(label);
      const { totals, message } = await spanTotals(
        sourceOf(signal),
        `${spans}\n| { ${field} != nil }\n| count_over_time() by(${field})`,
      );
      const values = totals.flatMap(({ typed: [first], value: count }) =>
        count > 0 ? { value: first?.value ?? {}, count } : [],
      );
      return { values: values.sort((a, b) => b.count - a.count), isCut: message !== undefined };
    },
    [label, spans],
    { after },
  );
  return (
    <div class="facet">
      <Loaded load={load}>
        {({ values, isCut }) => (
          <>
            {isCut && <small>There are too many values to count all. These are some.</small>}
            {values.length === 0 && <small>No matching span has it.</small>}
            {values.slice(0, shown).map(({ value, count }, i) => {
              const text = valueText(value).slice(0, 200) || '(empty)';
              return (
                <div key={i} class="row">
                  <button type="button" class="item" title={text} onClick={() => addFilter(conditionOf(label, value))}>
                    <span class="clip">{text}</span>
                    <small>{formatNumber(count)}</small>
                  </button>
                  <Button
                    kind="quiet"
                    icon="minus"
                    label={`Exclude ${text}`}
                    onClick={() => addFilter(conditionOf(label, value, true))}
                  />
                </div>
              );
            })}
            {values.length > shown && (
              <button type="button" class="item link" onClick={() => setShown(4 * shown)}>
                Show more of {values.length}
              </button>
            )}
          </>
        )}
      </Loaded>
    </div>
  );
}
