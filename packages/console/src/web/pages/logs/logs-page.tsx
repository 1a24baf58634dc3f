import { useMemo, useState } from 'preact/hooks';
import { type LogLine, logLabelValues, logLines, logSeries, nsOfMs } from '../../client/loki.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, param, select, view } from '../../client/view.ts';
import { Editor } from '../../editor/editor.tsx';
import { formatCount, formatTime, msOfNs } from '../../model/format.ts';
import { splitAtWords } from '../../model/log-text.ts';
import { allLogs, logQuery, matcher, withoutStrings, wordsOf } from '../../model/queries.ts';
import { sumOf, totalOf } from '../../model/series.ts';
import { AlertLink } from '../../ui/alert-link.tsx';
import { Chart } from '../../ui/chart.tsx';
import { Button, FilterChips, Form, filters, Select, Tabs, TextInput, useDraft } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { ChoiceList } from '../../ui/lists.tsx';
import { Level, levelColors } from '../../ui/log-level.tsx';
import { Panel, ServiceName } from '../../ui/panel.tsx';
import { SeriesChart } from '../../ui/series-chart.tsx';
import { Empty, Loaded, NothingFound, Notice } from '../../ui/states.tsx';
import { Fields } from './fields.tsx';
import { LineDetails } from './line-details.tsx';
import { useTail } from './use-tail.ts';

/** The list begins with few lines, and is loaded with twice as many whenever the user scrolls to its end. */
const [linesAtFirst, linesMax] = [500, 4000];
const modes = [
  ['form', 'Search'],
  ['query', 'LogQL'],
] as const;

const countOf = (lines: string) => `sum(count_over_time(${lines}\n| drop __error__ [1m]))`;

export function LogsPage() {
  const isMetric = /^(\(*\w|\(*[\d-])/.test(withoutStrings(param('q')));
  const query = isMetric ? param('q') : logQuery(param('q'), param('text'), filters());
  const isLive = param('live') !== '' && !isMetric;
  const found = useLoad(
    async (signal) => {
      if (isMetric) return { series: await logSeries(query, signal) };
      const { fromMs, toMs } = view.range;
      const limit = Math.min(Math.max(linesAtFirst, Math.floor(Number(param('limit'))) || 0), linesMax);
      return {
        limit,
        lines: await logLines(
          query,
          { startNs: nsOfMs(fromMs), endNs: nsOfMs(toMs), limit: isLive ? 1 : limit },
          signal,
        ),
      };
    },
    [query, isLive],
  );
  const lines = found.data?.lines;
  const isCut = lines !== undefined && lines.length === found.data?.limit;
  const loadMore = () => {
    select({ limit: 2 * lines!.length });
    found.retry();
  };
  return (
    <>
      <div class="toolbar">
        <Tabs
          value={param('q') ? 'query' : 'form'}
          options={modes}
          onChange={(mode) =>
            change(mode === 'query' ? { q: query.replaceAll('\n', ' '), text: '', filter: [] } : { q: '' })
          }
        />
        {param('q') ? <QueryForm error={found.error} /> : <SearchForm lines={lines} />}
        {!isMetric && (
          <Button
            icon={isLive ? 'pause' : 'play'}
            isPressed={isLive}
            onClick={() => change({ live: isLive ? '' : 1, line: '' })}
          >
            Live
          </Button>
        )}
      </div>
      {filters().length > 0 && (
        <div class="row wrap">
          <FilterChips />
        </div>
      )}
      {lines && isLive ? (
        <Tail query={query} />
      ) : lines?.length ? (
        <Loaded load={found}>
          {() => (
            <>
              <Volume query={query} />
              <Lines
                lines={lines}
                note={`${isCut ? 'the newest ' : ''}${formatCount(lines.length, 'line')}`}
                hasOlder={isCut && lines.length >= linesMax}
                onEnd={isCut && lines.length < linesMax ? loadMore : undefined}
              />
            </>
          )}
        </Loaded>
      ) : (
        <Panel
          title="Results"
          class="fill"
          actions={<AlertLink language="logql" query={found.data && (isMetric ? query : countOf(query))} />}
        >
          <Loaded load={found}>
            {({ series }) => (series ? <SeriesChart series={series} /> : <NothingFound what="log lines" />)}
          </Loaded>
        </Panel>
      )}
    </>
  );
}

function QueryForm({ error }: { error: string | undefined }) {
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
      <Button kind="primary" icon="search">
        Search
      </Button>
    </Form>
  );
}

function SearchForm({ lines = [] }: { lines: readonly LogLine[] | undefined }) {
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
      <TextInput label="Words to find" hint="Find lines with these words" value={text} onInput={setText} />
      {choice('Service', 'service_name', 'All services', services)}
      {choice('Level', 'detected_level', 'All levels', [...levelColors.keys()])}
      <Button kind="primary" icon="search">
        Search
      </Button>
    </Form>
  );
}

function Volume({ query }: { query: string }) {
  const volume = useLoad(
    async (signal) => {
      const series = await logSeries(
        `sum by (detected_level) (count_over_time(${query}\n| drop __error__ [${view.range.stepSeconds}s]))`,
        signal,
      );
      const byLevel = Map.groupBy(series, ({ labels: { detected_level: level = '' } }) =>
        levelColors.has(level) ? level : 'unknown',
      );
      const lines = [...levelColors].flatMap(([name, color]) =>
        byLevel.has(name) ? [{ name, color, points: sumOf(byLevel.get(name)!) }] : [],
      );
      return { lines, total: totalOf(series) };
    },
    [query],
  );
  return (
    <Panel
      title="Volume"
      note={volume.data && `about ${formatCount(volume.data.total, 'line')} · Drag to zoom`}
      actions={<AlertLink language="logql" query={countOf(query)} />}
    >
      <Loaded load={volume}>
        {({ lines }) => <Chart label="Log lines by level" lines={lines} hasBars height={110} />}
      </Loaded>
    </Panel>
  );
}

function Tail({ query }: { query: string }) {
  const [attempt, setAttempt] = useState(0);
  const { lines, problem } = useTail(query, attempt);
  // The list stands still while a line is open.
  const shown = useMemo(() => lines, [param('line') && lines.length > 0 ? 'held' : lines]);
  return (
    <>
      {problem && (
        <Notice tone="bad">
          The live tail has ended: {problem}. <Button onClick={() => setAttempt(attempt + 1)}>Connect again</Button>
        </Notice>
      )}
      {shown.length > 0 ? (
        <Lines lines={shown} note={param('line') ? 'held while a line is open' : 'live, newest first'} />
      ) : (
        <Empty icon="logs" title="Waiting for log lines" />
      )}
    </>
  );
}

function Lines(props: {
  lines: readonly LogLine[];
  note: string;
  hasOlder?: boolean;
  onEnd?: (() => void) | undefined;
}) {
  const { lines, note, hasOlder } = props;
  const words = wordsOf(param('text'));
  // Several lines can have the same time, so the URL alone can't say which was clicked.
  const [clicked, setClicked] = useState<LogLine>();
  const sameTime = lines.filter(({ timeNs }) => String(timeNs) === param('line'));
  const chosen =
    sameTime.find((line) => line === clicked) ?? sameTime.find(({ text }) => text === clicked?.text) ?? sameTime[0];
  const choose = (line: LogLine) => {
    setClicked(line);
    select({ line: String(line.timeNs) });
  };
  const older = () =>
    change({
      from: view.range.fromMs,
      to: Math.min(view.range.toMs - 1, Math.floor(msOfNs(lines.at(-1)!.timeNs)) + 1),
      line: '',
    });
  return (
    <div class="split">
      {!chosen && <Fields lines={lines} />}
      <Panel title="Lines" note={note} class="grow" actions={hasOlder && <Button onClick={older}>Older lines</Button>}>
        <ChoiceList
          label="Log lines"
          items={lines}
          rowHeight={26}
          chosen={chosen}
          onChoose={choose}
          onEnd={props.onEnd}
          onKey={(key) => key === 'Escape' && select({ line: '' })}
        >
          {({ timeNs, level, fields, text }) => (
            <div class="log-row">
              <time class="muted">{formatTime(msOfNs(timeNs)).slice(5)}</time>
              <Level name={level} />
              <ServiceName name={fields.service_name ?? ''} />
              <span class="clip">
                {splitAtWords(text.slice(0, 500), words).map((part, i) => (i % 2 ? <mark key={i}>{part}</mark> : part))}
              </span>
              {fields.trace_id && <Icon name="traces" />}
            </div>
          )}
        </ChoiceList>
      </Panel>
      {chosen && <LineDetails line={chosen} />}
    </div>
  );
}
