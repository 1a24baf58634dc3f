import { useMemo, useState } from 'preact/hooks';
import { type LogLine, logFields, logFieldValues, logLabelValues } from '../../client/loki.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, param } from '../../client/view.ts';
import { Editor } from '../../editor/editor.tsx';
import { completedLabel, completionsOf, logQuery } from '../../model/log-search.ts';
import { allLogs, matcher } from '../../model/queries.ts';
import { Button, Form, filters, Select, TextInput, useDraft } from '../../ui/controls.tsx';
import { levelColors } from '../../ui/log-level.tsx';
import { RecentQueries } from '../../ui/recent-queries.tsx';
import { allFields, fieldOf } from './columns.ts';

/** The fields and values of the lines shown are suggested at once. The server's are added when the user types. */
function useCompletions(text: string, lines: readonly LogLine[]): string[] {
  const scope = logQuery('', '', filters());
  const isTyping = text !== param('text');
  const detected = useLoad(async (signal) => (isTyping ? logFields(scope, signal) : []), [scope, isTyping]).data;
  const names = useMemo(() => {
    const shown = lines.flatMap((line) => allFields(line).map(([name]) => name));
    const stored = detected?.flatMap(({ label, parsers }) => (parsers?.includes('json') ? [] : label)) ?? [];
    return [...new Set(['service', 'level', ...shown, ...stored])].sort();
  }, [lines, detected]);
  const label = isTyping ? completedLabel(text) : undefined;
  const values =
    useLoad(async (signal) => (label ? logFieldValues(label, scope, signal) : []), [scope, label]).data ?? [];
  const valuesOf = (name: string) =>
    [...new Set([...lines.map((line) => fieldOf(line, name)), ...values])].filter(
      (value) => value && value.length < 200,
    );
  return isTyping ? completionsOf(text, names, valuesOf) : [];
}

export function QueryForm({ error, hasSucceeded }: { error: string | undefined; hasSucceeded: boolean }) {
  const [draft, setDraft] = useDraft(param('q'));
  const run = (text: string) => change({ q: text.trim() || allLogs, line: '' });
  return (
    <Form class="row grow" onSubmit={() => run(draft)}>
      <Editor
        language="logql"
        label="LogQL"
        hint={`${allLogs} |= "error"`}
        value={draft}
        error={error}
        onChange={setDraft}
        onRun={run}
      />
      <RecentQueries kind="logql" succeeded={hasSucceeded ? param('q') : undefined} onChoose={run} />
      <Button kind="primary" icon="search">
        Search
      </Button>
    </Form>
  );
}

export function SearchForm({ lines }: { lines: readonly LogLine[] }) {
  const [text, setText] = useDraft(param('text'));
  const suggestions = useCompletions(text, lines);
  // Listing all services delays the lines. Until the user reaches the menu, it has those of the lines shown.
  const [isWanted, setIsWanted] = useState(false);
  const all = useLoad(async (signal) => (isWanted ? logLabelValues('service_name', signal) : undefined), [isWanted]);
  const services = all.data ?? [...new Set(lines.flatMap(({ stream }) => stream.service_name ?? []))].sort();
  const choice = (label: string, name: string, all: string, values: readonly string[]) => {
    const own = filters().find((filter) => filter.startsWith(`${name}="`)) ?? '';
    const options = values.map((value) => [matcher(name, value), value] as const);
    return (
      <Select
        label={label}
        onReach={() => setIsWanted(isWanted || name === 'service_name')}
        value={own}
        options={[['', all], ...options]}
        onChange={(to) => change({ filter: [...filters().filter((other) => other !== own), to], line: '' })}
      />
    );
  };
  return (
    <Form class="row grow" onSubmit={() => change({ text: text.trim(), line: '' })}>
      <TextInput
        label="Words to find"
        hint={'words, "a phrase", -word, (this OR that), field:value, status>=500'}
        value={text}
        suggestions={suggestions}
        onInput={setText}
      />
      <RecentQueries kind="log search" succeeded={param('text')} onChoose={(text) => change({ text, line: '' })} />
      {choice('Service', 'service_name', 'All services', services)}
      {choice('Level', 'detected_level', 'All levels', [...levelColors.keys()])}
      <Button kind="primary" icon="search">
        Search
      </Button>
    </Form>
  );
}
