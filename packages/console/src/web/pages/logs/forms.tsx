import { useState } from 'preact/hooks';
import { type LogLine, logLabelValues } from '../../client/loki.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, param } from '../../client/view.ts';
import { Editor } from '../../editor/editor.tsx';
import { logQuery } from '../../model/log-search.ts';
import { allLogs, matcher } from '../../model/queries.ts';
import { Button, Form, filters, Select, useDraft } from '../../ui/controls.tsx';
import { levelColors } from '../../ui/log-level.tsx';
import { LogSearchInput } from '../../ui/log-search-input.tsx';
import { RecentQueries } from '../../ui/recent-queries.tsx';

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
      <LogSearchInput
        value={text}
        applied={param('text')}
        scope={logQuery('', '', filters())}
        lines={lines}
        onInput={setText}
      />
      <span class="optional">
        {' '}
        <RecentQueries kind="log search" succeeded={param('text')} onChoose={(text) => change({ text, line: '' })} />
        {choice('Service', 'service_name', 'All services', services)}
        {choice('Level', 'detected_level', 'All levels', [...levelColors.keys()])}
      </span>
      <Button kind="primary" icon="search">
        Search
      </Button>
    </Form>
  );
}
