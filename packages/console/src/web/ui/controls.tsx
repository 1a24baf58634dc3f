import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useState } from 'preact/hooks';
import { change, view } from '../client/view.ts';
import { Icon, type IconName } from './icon.tsx';

export function Button(props: {
  icon?: IconName;
  /** For a button without text. */
  label?: string;
  kind?: 'primary' | 'quiet';
  isPressed?: boolean;
  /** Without it, the button submits its form. */
  onClick?: () => void;
  children?: ComponentChildren;
}) {
  const { icon, label, kind = '', onClick } = props;
  return (
    <button
      type={onClick ? 'button' : 'submit'}
      class={`button ${kind}`}
      title={label}
      aria-label={label}
      aria-pressed={props.isPressed}
      onClick={onClick}
    >
      {icon && <Icon name={icon} />}
      {props.children}
    </button>
  );
}

/** Browsers have `navigator.clipboard` on localhost and over HTTPS only. */
async function copyText(text: string): Promise<void> {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  const put = (event: ClipboardEvent) => {
    event.preventDefault();
    event.clipboardData!.setData('text/plain', text);
  };
  document.addEventListener('copy', put, { once: true });
  document.execCommand('copy');
}

export function CopyButton({ text, label, icon = 'copy' }: { text: string; label: string; icon?: IconName }) {
  const [copied, setCopied] = useState<string>();
  const copy = () => void copyText(text).then(() => setCopied(text));
  return <Button kind="quiet" icon={copied === text ? 'check' : icon} label={label} onClick={copy} />;
}

const shownCharsMax = 3000;

/** A browser needs seconds to lay out megabytes, so a long text is cut until its end is asked for. */
export function LongText({ text }: { text: string }) {
  const [whole, setWhole] = useState<string>();
  if (text.length <= shownCharsMax || whole === text) return <>{text}</>;
  return (
    <>
      {text.slice(0, shownCharsMax)}…{' '}
      <button type="button" class="link" onClick={() => setWhole(text)}>
        Show all {text.length.toLocaleString('en')} characters
      </button>
    </>
  );
}

export const Command = ({ text, label = 'Copy the command' }: { text: string; label?: string }) => (
  <div class="command">
    <pre>{text}</pre>
    <CopyButton text={text} label={label} />
  </div>
);

type Option = string | readonly [value: string, text: string];

export function Select(props: {
  label: string;
  value: string;
  options: readonly Option[];
  /** Called when the pointer or the focus comes to it. */
  onReach?(): void;
  onChange(value: string): void;
}) {
  const options = props.options.map((option) => (typeof option === 'string' ? ([option, option] as const) : option));
  if (!options.some(([value]) => value === props.value)) options.push([props.value, props.value]);
  return (
    <select
      aria-label={props.label}
      value={props.value}
      onPointerEnter={props.onReach}
      onFocus={props.onReach}
      onChange={({ currentTarget }) => {
        const { value } = currentTarget;
        // A menu of actions keeps its own value, and so shows its title again.
        currentTarget.value = props.value;
        props.onChange(value);
      }}
    >
      {options.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  );
}

export function Tabs(props: {
  value: string;
  options: readonly (readonly [string, string])[];
  onChange(value: string): void;
}) {
  return (
    <div class="tabs">
      {props.options.map(([value, text]) => (
        <button key={value} type="button" aria-pressed={value === props.value} onClick={() => props.onChange(value)}>
          {text}
        </button>
      ))}
    </div>
  );
}

/** What the user types. It is replaced when the applied text changes, as it does with the back button. */
export function useDraft(applied: string): [string, (text: string) => void] {
  const [draft, setDraft] = useState(applied);
  useLayoutEffect(() => setDraft(applied), [applied]);
  return [draft, setDraft];
}

export function TextInput(props: {
  label: string;
  hint?: string;
  value: string;
  /** Whole values, which the browser offers below the field. */
  suggestions?: readonly string[];
  onFocus?(): void;
  onInput(text: string): void;
}) {
  const listId = useId();
  return (
    <>
      <input
        type="text"
        aria-label={props.label}
        placeholder={props.hint ?? props.label}
        spellcheck={false}
        autocapitalize="off"
        autocomplete="off"
        list={props.suggestions && listId}
        value={props.value}
        onFocus={props.onFocus}
        onInput={(event) => props.onInput(event.currentTarget.value)}
      />
      {props.suggestions && (
        <datalist id={listId}>
          {props.suggestions.map((value) => (
            <option key={value} value={value} />
          ))}
        </datalist>
      )}
    </>
  );
}

export const Form = (props: { class: string; onSubmit(): void; children: ComponentChildren }) => (
  <form
    class={props.class}
    onSubmit={(event) => {
      event.preventDefault();
      props.onSubmit();
    }}
  >
    {props.children}
  </form>
);

/** The conditions on labels that the URL has. */
export const filters = (): string[] => view.params.getAll('filter');
export const addFilter = (filter: string): void => change({ filter: [...new Set([...filters(), filter])], line: '' });

export const FilterChips = () => (
  <>
    {filters().map((filter) => (
      <button
        key={filter}
        type="button"
        class="chip"
        aria-label={`Remove the filter ${filter}`}
        onClick={() => change({ filter: filters().filter((other) => other !== filter) })}
      >
        <span class="clip">{filter}</span>
        <Icon name="close" />
      </button>
    ))}
  </>
);
