import { useMemo, useState } from 'preact/hooks';
import { getJson } from '../../client/http.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo, param, select } from '../../client/view.ts';
import { ageText, formatCount, formatNumber, formatSeconds } from '../../model/format.ts';
import { hasAllWords } from '../../model/queries.ts';
import { seriesName } from '../../model/series.ts';
import { isDown, type Job, jobsOf, podLogs, seriesFilters, type Target, targetName } from '../../model/targets.ts';
import { TextInput } from '../../ui/controls.tsx';
import { ChoiceList, type Column, clipped, DataTable } from '../../ui/lists.tsx';
import { Badge, Panel } from '../../ui/panel.tsx';
import { Empty, Loaded, Warnings } from '../../ui/states.tsx';

const refreshMs = 15_000;
const tones = { up: 'good', down: 'bad', unknown: '' } as const;

function Links({ target }: { target: Target }) {
  const [filters, logs] = [seriesFilters(target), podLogs(target)];
  return (
    <span class="links">
      <a href={linkTo('metrics', { target: filters, filter: filters, metric: 'up' })}>Metrics</a>
      {logs && <a href={linkTo('logs', { q: logs })}>Logs</a>}
    </span>
  );
}

const columns: Column<Target>[] = [
  { title: 'State', cell: ({ health }) => <Badge tone={tones[health]}>{health}</Badge> },
  { title: 'Job', cell: ({ scrapePool }) => clipped(scrapePool) },
  { title: 'Target', cell: (target) => clipped(targetName(target)) },
  { title: 'Open', cell: (target) => <Links target={target} /> },
  {
    title: 'Scraped',
    isNumber: true,
    sortBy: ({ lastScrape }) => -Date.parse(lastScrape),
    cell: ({ lastScrape }) => ageText(lastScrape),
  },
  {
    title: 'Took',
    isNumber: true,
    sortBy: (one) => one.lastScrapeDuration,
    cell: (one) => formatSeconds(one.lastScrapeDuration || NaN),
  },
  {
    title: 'Samples',
    isNumber: true,
    sortBy: (one) => one.lastScrapeSamples ?? 0,
    cell: (one) => formatNumber(one.lastScrapeSamples ?? NaN),
  },
  {
    title: 'Labels',
    cell: ({ labels: { job: _, ...others } }) => clipped(seriesName(others), 'mono'),
  },
];

async function loadTargets(signal: AbortSignal) {
  type Response = { data: { activeTargets: Target[] }; warnings?: string[] };
  const { data, warnings = [] } = await getJson<Response>('prometheus/api/v1/targets', {}, signal);
  return { jobs: jobsOf(data.activeTargets), warnings };
}

export function TargetsPage() {
  const load = useLoad(loadTargets, [], { everyMs: refreshMs });
  return (
    <Loaded load={load}>
      {({ jobs, warnings }) => (
        <>
          <Warnings texts={warnings} />
          <IgnoredObjects />
          {jobs.length > 0 ? <Targets jobs={jobs} /> : <NoTargets />}
        </>
      )}
    </Loaded>
  );
}

function IgnoredObjects() {
  type Response = { objects: Record<'kind' | 'name' | 'reason', string>[] };
  const { data, error } = useLoad((signal) => getJson<Response>('api/ignored-objects', {}, signal), [], {
    everyMs: refreshMs,
  });
  if (error) return <Warnings texts={[`Ignored Kubernetes objects can't be listed: ${error}`]} />;
  if (!data?.objects.length) return null;
  return (
    <Panel title="Kubernetes objects that nothing acts on">
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to scroll it */}
      <div class="notices" tabIndex={0}>
        <Warnings texts={data.objects.map(({ kind, name, reason }) => `${kind} ${name}: ${reason}`)} />
      </div>
    </Panel>
  );
}

function Targets({ jobs }: { jobs: readonly Job[] }) {
  const [text, setText] = useState('');
  const choices = useMemo(() => {
    const targets = jobs.flatMap((job) => job.targets).sort((a, b) => Number(isDown(b)) - Number(isDown(a)));
    return [{ name: '', targets, down: targets.filter(isDown).length }, ...jobs.filter(({ name }) => name)];
  }, [jobs]);
  const chosen = choices.find(({ name }) => name === param('job')) ?? choices[0]!;
  const shown = useMemo(
    () =>
      choices[0]!.targets.filter(
        ({ scrapePool, health, labels }) =>
          (!chosen.name || scrapePool === chosen.name) &&
          hasAllWords([health, ...Object.values(labels)].join(' '), text),
      ),
    [choices, chosen, text],
  );
  const note = `${formatCount(shown.length, 'target')}, ${shown.filter(isDown).length.toLocaleString('en')} down`;
  return (
    <div class="split">
      <Panel title="Jobs" class="medium">
        <ChoiceList
          label="Jobs"
          items={choices}
          rowHeight={30}
          chosen={chosen}
          onChoose={({ name }) => select({ job: name })}
        >
          {({ name, targets, down }) => (
            <span class="item" title={name}>
              <span class="clip grow">{name || 'All jobs'}</span>
              <Badge tone={down > 0 ? 'bad' : ''}>
                {down > 0 ? `${down} of ${targets.length} down` : `${targets.length} up`}
              </Badge>
            </span>
          )}
        </ChoiceList>
      </Panel>
      <div class="stack grow">
        <div class="row">
          <TextInput label="Find targets" hint="Find by label or state" value={text} onInput={setText} />
        </div>
        <Panel title={chosen.name || 'All jobs'} note={note} class="fill">
          <DataTable key={chosen.name} wraps label="Targets" columns={columns} rows={shown} />
        </Panel>
      </div>
    </div>
  );
}

const NoTargets = () => (
  <Empty icon="target" title="No target was scraped in the last 5 minutes">
    <p>Targets appear when Prometheus or a Collector scrapes them and sends the series “up”.</p>
  </Empty>
);
