// The fields of the editor. They apply their value when the user has finished typing, since each change runs queries.
import type { Dashboard, Json } from '@signaldb/dashboards';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import { useAction } from '../../client/use-action.ts';
import { Button, Form, Select, useDraft } from '../../ui/controls.tsx';
import { Notice } from '../../ui/states.tsx';

export const Field = ({ name, children }: { name: string; children: ComponentChildren }) => (
  // biome-ignore lint/a11y/noLabelWithoutControl: the control is the child
  <label>
    {name}
    {children}
  </label>
);

interface FieldProps<T> {
  readonly name: string;
  readonly value: T;
  readonly hint?: string;
  onChange(value: T): void;
}

/** A field without a visible name. `onChange` may throw, and its message is shown. */
export function TextField({ name, value, hint, onChange }: FieldProps<string>) {
  const [text, setText] = useDraft(value);
  const { error, run, clear } = useAction();
  useLayoutEffect(clear, [value]);
  function apply(typed: string): void {
    onChange(typed);
    // Text that leaves the value as it is must not stay in the field.
    setText(value);
  }
  return (
    <>
      <input
        type="text"
        aria-label={name}
        aria-invalid={error !== undefined}
        placeholder={hint}
        spellcheck={false}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onChange={({ currentTarget }) => run(() => apply(currentTarget.value))}
      />
      {error && (
        <small class="bad-text" role="alert">
          {error.message}
        </small>
      )}
    </>
  );
}

/** A `TextField` below its name. */
export const Text = (props: FieldProps<string>) => (
  <Field name={props.name}>
    <TextField {...props} />
  </Field>
);

/** Text of several lines. */
export function LongTextField({ name, value, rows, onChange }: FieldProps<string> & { rows: number }) {
  const [text, setText] = useDraft(value);
  return (
    <Field name={name}>
      <textarea
        aria-label={name}
        rows={rows}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onChange={(event) => onChange(event.currentTarget.value)}
      />
    </Field>
  );
}

/** Undefined for an empty text. @throws RangeError if it is no number */
export function numberIn(text: string): number | undefined {
  if (!Number.isFinite(Number(text))) throw new RangeError('Type a number, such as 0.5 or 2e6.');
  return text.trim() ? Number(text) : undefined;
}

/** A number that may be left out. */
export const NumberField = ({ name, value, onChange }: FieldProps<number | undefined>) => (
  <Text name={name} hint="Automatic" value={String(value ?? '')} onChange={(text) => onChange(numberIn(text))} />
);

/** A menu below its name. */
export const Choice = ({ name, ...select }: FieldProps<string> & Pick<Parameters<typeof Select>[0], 'options'>) => (
  <Field name={name}>
    <Select label={name} {...select} />
  </Field>
);

/** A checkbox before its name. */
export const Switch = ({ name, value, onChange }: FieldProps<boolean>) => (
  <label class="switch">
    <input type="checkbox" checked={value} onChange={(event) => onChange(event.currentTarget.checked)} />
    {name}
  </label>
);

const colors = ['green', 'yellow', 'orange', 'red', 'blue', 'purple', ['text', 'as the text']] as const;

/** Grafana's names of colours, which follow the theme. */
export const ColorField = ({ name, isOptional, ...select }: FieldProps<string> & { isOptional?: boolean }) => (
  <Select label={name} options={isOptional ? [['', 'Usual colour'], ...colors] : colors} {...select} />
);

/** The variable for whose values a panel or a row is repeated. */
export const RepeatField = ({ dashboard, ...select }: Omit<FieldProps<string>, 'name'> & { dashboard: Dashboard }) => (
  <Choice
    name="Repeat for each value of"
    options={[['', 'No variable'], ...dashboard.variables.map(({ name }) => name)]}
    {...select}
  />
);

/** `onApply` may throw, and its message is shown. */
export function JsonField({ name, value, onApply }: { name: string; value: unknown; onApply(json: Json): void }) {
  const [text, setText] = useDraft(useMemo(() => JSON.stringify(value, null, 2), [value]));
  const { error, run } = useAction();
  const apply = () => {
    const json = JSON.parse(text);
    if (typeof json !== 'object' || json === null || Array.isArray(json)) throw new Error('Expected a JSON object.');
    onApply(json);
  };
  return (
    <Form class="stack grow" onSubmit={() => run(apply)}>
      <textarea
        class="grow"
        aria-label={name}
        aria-invalid={error !== undefined}
        rows={16}
        wrap="off"
        spellcheck={false}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onChange={() => run(apply)}
      />
      {error && <Notice tone="bad">{error.message}</Notice>}
      <Button>Apply the JSON</Button>
    </Form>
  );
}
