import { expandMacros, timeMacros } from '@signaldb/dashboards/macros';
import { useMemo, useRef, useState } from 'preact/hooks';
import { fieldOf, fieldsIn, otherLines } from '../../client/log-fields.ts';
import { type LogPages, noPages, withMoreLines } from '../../client/log-pages.ts';
import { type LogLine, logFields, logSeries } from '../../client/loki.ts';
import { withPeaks } from '../../client/peaks.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, param, view } from '../../client/view.ts';
import { formatOfUnit } from '../../model/format.ts';
import { logMetricQuery } from '../../model/log-metrics.ts';
import { logQuery, looserSearches, searchIn, searchReading, stricterSearches } from '../../model/log-search.ts';
import { panelUnit } from '../../model/panel-units.ts';
import { allLogs, unitOfCall, withoutStrings } from '../../model/queries.ts';
import { AlertLink } from '../../ui/alert-link.tsx';
import { Button, FilterChips, filters, Tabs } from '../../ui/controls.tsx';
import { DashboardLink } from '../../ui/dashboard-link.tsx';
import { Panel } from '../../ui/panel.tsx';
import { SavedSearches } from '../../ui/saved-searches.tsx';
import { SeriesChart } from '../../ui/series-chart.tsx';
import { Loaded, NothingFound } from '../../ui/states.tsx';
import { isOldestFirst } from './columns.ts';
import { QueryForm, SearchForm } from './forms.tsx';
import { LogChart } from './log-chart.tsx';
import { Patterns } from './patterns.tsx';
import { linesToLoad, StoredLines } from './stored-lines.tsx';
import { Tail } from './tail.tsx';
import { TopValues } from './top-values.tsx';

const modes = [
  ['form', 'Search'],
  ['query', 'LogQL'],
] as const;
const noLines: readonly LogLine[] = [];

export function LogsPage() {
  const isMetric = /^(\(*\w|\(*[\d-])/.test(withoutStrings(param('q')));
  const query = isMetric
    ? expandMacros(param('q'), timeMacros(view.range, view.range.stepSeconds * 1000))
    : logQuery(param('q'), param('text'), filters());
  const isLive = param('live') !== '' && !isMetric;
  const found = useLoad(
    async (signal) => {
      const load = (text: string, step?: number, own = signal) => logSeries(text, own, step);
      if (isMetric) return { series: await withPeaks(query, await load(query), load, signal) };
      return { pages: await withMoreLines(query, noPages(isOldestFirst()), isLive ? 1 : linesToLoad(), signal) };
    },
    [query, isLive, isOldestFirst()],
  );
  const [hasOptions, setHasOptions] = useState(false);
  const pages = found.data?.pages;
  const reading = isMetric || !param('text') ? undefined : searchReading(param('text'));
  return (
    <>
      <div class="toolbar">
        <Tabs
          value={param('q') ? 'query' : 'form'}
          options={modes}
          onChange={(mode) =>
            change(
              mode === 'query'
                ? { q: query.replaceAll('\n', ' '), text: '', filter: [] }
                : { q: '', ...searchIn(query) },
            )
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
        <SavedSearches signal="logs" />
        {!isMetric && (
          <>
            <span class="log-options">
              <Button isPressed={hasOptions} onClick={() => setHasOptions(!hasOptions)}>
                More
              </Button>
            </span>
            <span class="optional">
              <DashboardLink language="logql" query={query} type="logs" title="Logs" />
            </span>
          </>
        )}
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
      {pages && !isLive && <OtherSearches lines={pages.lines} />}
      {pages && isLive ? (
        <Tail query={query} />
      ) : pages?.lines.length ? (
        <Loaded load={found}>{() => <Results query={query} pages={pages} />}</Loaded>
      ) : (
        <Panel
          title="Results"
          class="fill"
          actions={
            <>
              <AlertLink language="logql" query={found.data && (isMetric ? query : logMetricQuery(query, {}, '1m'))} />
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

/** Offers another reading of terms that look like fields. */
function OtherSearches({ lines }: { lines: readonly LogLine[] }) {
  const isField = (name: string) => lines.some((line) => fieldOf(line, name));
  const mayNameMap = lines.length === 0 && param('text').includes(':');
  const fields = useLoad(async (signal) => (mayNameMap ? logFields(allLogs, signal) : []), [mayNameMap]).data;
  const labels = fields?.map(({ label }) => label);
  const searches =
    lines.length === 0 ? looserSearches(param('text'), labels) : stricterSearches(param('text'), isField);
  if (searches.length === 0) return null;
  return (
    <div class="row wrap">
      <span class="muted">
        {lines.length === 0
          ? 'A field has to match as a whole, and NOT, AND and OR are operators. Try'
          : 'To exclude the text, try'}
      </span>
      {searches.map((text) => (
        <button key={text} type="button" class="chip" onClick={() => change({ text })}>
          <span class="clip">{text}</span>
        </button>
      ))}
    </div>
  );
}

function Results({ query, pages }: { query: string; pages: LogPages }) {
  const others = useLoad(
    (signal) => otherLines(query, pages, signal),
    [query, String(pages.startNs), String(pages.endNs)],
    { isTimeless: true },
  ).data;
  // During a refresh, the fields stay.
  const sample = useRef(noLines);
  sample.current = others ?? sample.current;
  const fields = useMemo(() => fieldsIn([...pages.lines, ...sample.current]), [pages, sample.current]);
  const shape = param('shape');
  return (
    <>
      <LogChart {...{ query, fields }} />
      {shape === 'patterns' ? (
        <Patterns query={query} />
      ) : shape === 'top' ? (
        <TopValues {...{ query, fields }} />
      ) : (
        <StoredLines {...{ query, fields }} first={pages} />
      )}
    </>
  );
}
