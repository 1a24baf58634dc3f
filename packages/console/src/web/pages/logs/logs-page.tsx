import { expandMacros, timeMacros } from '@signaldb/dashboards/macros';
import { useMemo, useState } from 'preact/hooks';
import { noPages, withOlderLines } from '../../client/log-pages.ts';
import { type LogLine, logSeries, volumeQuery } from '../../client/loki.ts';
import { withPeaks } from '../../client/peaks.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, param, view } from '../../client/view.ts';
import { formatCount, formatOfUnit } from '../../model/format.ts';
import { logQuery, searchReading } from '../../model/log-search.ts';
import { panelUnit } from '../../model/panel-units.ts';
import { unitOfCall, withoutStrings } from '../../model/queries.ts';
import { sumOf, totalOf } from '../../model/series.ts';
import { AlertLink } from '../../ui/alert-link.tsx';
import { Chart } from '../../ui/chart.tsx';
import { Button, FilterChips, filters, Tabs } from '../../ui/controls.tsx';
import { DashboardLink } from '../../ui/dashboard-link.tsx';
import { levelColors } from '../../ui/log-level.tsx';
import { Panel } from '../../ui/panel.tsx';
import { SeriesChart } from '../../ui/series-chart.tsx';
import { Empty, Loaded, NothingFound, Notice } from '../../ui/states.tsx';
import { QueryForm, SearchForm } from './forms.tsx';
import { Lines } from './lines.tsx';
import { Patterns } from './patterns.tsx';
import { linesToLoad, StoredLines } from './stored-lines.tsx';
import { useTail } from './use-tail.ts';

const modes = [
  ['form', 'Search'],
  ['query', 'LogQL'],
] as const;
const noLines: readonly LogLine[] = [];

const countOf = (lines: string) => `sum(count_over_time(${lines}\n| drop __error__ [1m]))`;

export function LogsPage() {
  const isMetric = /^(\(*\w|\(*[\d-])/.test(withoutStrings(param('q')));
  const query = isMetric
    ? expandMacros(param('q'), timeMacros(view.range, view.range.stepSeconds * 1000))
    : logQuery(param('q'), param('text'), filters());
  const isLive = param('live') !== '' && !isMetric;
  const found = useLoad(
    async (signal) => {
      const load = (text: string, step?: number) => logSeries(text, signal, step);
      if (isMetric) return { series: await withPeaks(query, await load(query), load) };
      return { pages: await withOlderLines(query, noPages(), isLive ? 1 : linesToLoad(), signal) };
    },
    [query, isLive],
  );
  const pages = found.data?.pages;
  const reading = isMetric || !param('text') ? undefined : searchReading(param('text'));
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
        {param('q') ? (
          <QueryForm error={found.error} hasSucceeded={found.data !== undefined} />
        ) : (
          <SearchForm lines={pages?.lines ?? noLines} />
        )}
        {!isMetric && (
          <Button
            icon={isLive ? 'pause' : 'play'}
            isPressed={isLive}
            onClick={() => change({ live: isLive ? '' : 1, line: '' })}
          >
            Live
          </Button>
        )}
        {!isMetric && <DashboardLink language="logql" query={query} type="logs" title="Logs" />}
      </div>
      {(filters().length > 0 || (param('q') && param('text'))) && (
        <div class="row wrap">
          {param('q') && param('text') && (
            <Button icon="close" onClick={() => change({ text: '' })}>
              {param('text')}
            </Button>
          )}
          <FilterChips />
        </div>
      )}
      {reading && (!reading.isPlain || pages?.lines.length === 0) && (
        <small class="muted reading">Read as: {reading.text}</small>
      )}
      {pages && isLive ? (
        <Tail query={query} />
      ) : pages?.lines.length ? (
        <Loaded load={found}>
          {() => (
            <>
              <Volume query={query} />
              {param('shape') === 'patterns' ? <Patterns query={query} /> : <StoredLines query={query} first={pages} />}
            </>
          )}
        </Loaded>
      ) : (
        <Panel
          title="Results"
          class="fill"
          actions={
            <>
              <AlertLink language="logql" query={found.data && (isMetric ? query : countOf(query))} />
              {isMetric && (
                <DashboardLink
                  language="logql"
                  query={found.data && param('q')}
                  unit={panelUnit(...unitOfCall(query))}
                />
              )}
            </>
          }
        >
          <Loaded load={found}>
            {({ series }) =>
              series ? (
                <SeriesChart series={series} format={formatOfUnit(...unitOfCall(query))} />
              ) : (
                <NothingFound what="log lines" />
              )
            }
          </Loaded>
        </Panel>
      )}
    </>
  );
}

function Volume({ query }: { query: string }) {
  const volume = useLoad(
    async (signal) => {
      const series = await logSeries(volumeQuery(query), signal);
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
      actions={
        <>
          <AlertLink language="logql" query={countOf(query)} />
          <DashboardLink language="logql" query={volumeQuery(query, '$__auto')} title="Log lines by level" />
        </>
      }
    >
      <Loaded load={volume}>
        {({ lines }) => <Chart label="Log lines by level" lines={lines} hasBars height={90} />}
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
        <Lines query={query} lines={shown} note={param('line') ? 'held while a line is open' : 'live, newest first'} />
      ) : (
        <Empty icon="logs" title="Waiting for log lines" />
      )}
    </>
  );
}
