import { useMemo, useState } from 'preact/hooks';
import { allFields, fieldOf } from '../client/log-fields.ts';
import { type LogLine, logFields, logFieldValues } from '../client/loki.ts';
import { useLoad } from '../client/use-load.ts';
import { completedLabel, completionsOf } from '../model/log-search.ts';
import { allLogs } from '../model/queries.ts';
import { TextInput } from './controls.tsx';

const noLines: readonly LogLine[] = [];

/** The box of a log search. It suggests the fields and values of `lines` at once, and then those of the query `scope`. */
export function LogSearchInput(props: {
  value: string;
  scope?: string;
  lines?: readonly LogLine[];
  applied?: string;
  onInput(text: string): void;
}) {
  const { value, scope = allLogs, lines = noLines, onInput } = props;
  const [first] = useState(value);
  const isTyping = value !== (props.applied ?? first);
  const detected = useLoad(async (signal) => (isTyping ? logFields(scope, signal) : []), [scope, isTyping]).data;
  const names = useMemo(() => {
    const shown = lines.flatMap((line) => allFields(line).map(([name]) => name));
    const stored = detected?.map(({ label, jsonPath }) => jsonPath?.join('.') ?? label) ?? [];
    return [...new Set(['service', 'level', ...shown, ...stored])].sort();
  }, [lines, detected]);
  const label = isTyping ? completedLabel(value) : undefined;
  const values =
    useLoad(async (signal) => (label ? logFieldValues(label, scope, signal) : []), [scope, label]).data ?? [];
  const valuesOf = (name: string) =>
    [...new Set([...lines.map((line) => fieldOf(line, name)), ...values])].filter((one) => one && one.length < 200);
  return (
    <TextInput
      label="Words to find"
      hint={'words, "a phrase", -word, (this OR that), field:value, status>=500'}
      suggestions={isTyping ? completionsOf(value, names, valuesOf) : []}
      {...{ value, onInput }}
    />
  );
}
