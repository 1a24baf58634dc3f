import { fieldNamed, topValues } from '../../client/log-fields.ts';
import { logSeries, volumeQuery } from '../../client/loki.ts';
import { useLoad } from '../../client/use-load.ts';
import { param, view } from '../../client/view.ts';
import { formatCount, formatOfUnit } from '../../model/format.ts';
import { type LogMetric, logMetricQuery, statistics } from '../../model/log-metrics.ts';
import { fieldTerm, searchStage } from '../../model/log-search.ts';
import { panelUnit } from '../../model/panel-units.ts';
import { colorAt, sumOf, totalOf } from '../../model/series.ts';
import { AlertLink } from '../../ui/alert-link.tsx';
import { Chart, type ChartLine } from '../../ui/chart.tsx';
import { Select } from '../../ui/controls.tsx';
import { DashboardLink } from '../../ui/dashboard-link.tsx';
import { levelColors } from '../../ui/log-level.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Loaded } from '../../ui/states.tsx';
import { refine } from './columns.ts';
import type { FoundLines } from './fields.tsx';

const groupsMax = 8;

async function linesByLevel(query: string, signal: AbortSignal): Promise<ChartLine[]> {
  const byLevel = Map.groupBy(
    await logSeries(volumeQuery(query), signal),
    ({ labels: { detected_level: level = '' } }) => (levelColors.has(level) ? level : 'unknown'),
  );
  return [...levelColors].flatMap(([name, color]) =>
    byLevel.has(name) ? [{ name, color, points: sumOf(byLevel.get(name)!) }] : [],
  );
}

/** A field may have any number of values, so only the most frequent ones get a line. A count adds one for the others. */
async function linesOf(query: string, metric: LogMetric, signal: AbortSignal): Promise<ChartLine[]> {
  const { by, of } = metric;
  if (!by && !of) return linesByLevel(query, signal);
  const load = (own: LogMetric) => logSeries(logMetricQuery(query, own, `${view.range.stepSeconds}s`), signal);
  const measured = of ? `${query}\n| ${searchStage(fieldTerm(of.name, '*'))}` : query;
  const frequent = by ? (await topValues(measured, by, groupsMax + 1, signal)).map(([value]) => value) : [''];
  const values = frequent.slice(0, groupsMax);
  const series = Map.groupBy(
    await load(by ? { ...metric, values } : metric),
    ({ labels }) => Object.values(labels)[0] ?? '',
  );
  const lines = values.map((value, i) => ({
    name: by ? value.slice(0, 100) || '(none)' : of!.name,
    color: colorAt(i),
    points: sumOf(series.get(value) ?? []),
  }));
  if (of || frequent.length <= groupsMax) return lines;
  const shown = sumOf(lines);
  const others = [...sumOf(await load({}))].map(
    ([time, all]) => [time, Math.max(0, all - (shown.get(time) ?? 0))] as const,
  );
  return [...lines, { name: '(others)', color: levelColors.get('unknown')!, points: new Map(others) }];
}

/** The number of lines over time, or a statistic of the field `of`, grouped by the field `by`. */
export function LogChart({ query, fields }: Pick<FoundLines, 'query' | 'fields'>) {
  const chosen = (name: string) => (param(name) ? fieldNamed(fields, param(name)) : undefined);
  const [by, of] = [chosen('by'), chosen('of')];
  const statistic = statistics.has(param('stat')) ? param('stat') : 'avg';
  const metric = { by, of, statistic };
  const load = useLoad((signal) => linesOf(query, metric, signal), [query, metric]);
  const unit = { number: '', duration: 'seconds', bytes: 'bytes' }[of?.unit ?? 'number'];
  const measure = of && `${statistics.get(statistic)} of ${of.name}`;
  const title = measure && !by ? measure : `${measure ?? 'Log lines'} by ${by?.name ?? 'level'}`;
  const panelQuery = logMetricQuery(query, metric, '$__auto');
  const isCut = (load.data?.length ?? 0) >= groupsMax;
  const menus = (
    <span class="optional">
      <Select
        label="What to chart"
        value={param('of')}
        options={[['', 'Number of lines'], ...fields.flatMap(({ name, unit }) => (unit ? name : []))]}
        onChange={(of) => refine({ of })}
      />
      {of && (
        <Select label="Statistic" value={statistic} options={[...statistics]} onChange={(stat) => refine({ stat })} />
      )}
      <Select
        label="Group by"
        value={param('by')}
        options={[['', of ? 'Not grouped' : 'By level'], ...fields.map(({ name }) => [name, `By ${name}`] as const)]}
        onChange={(by) => refine({ by })}
      />
      <DashboardLink
        language="logql"
        query={!by && !of ? volumeQuery(query, '$__auto') : isCut ? `topk(${groupsMax}, ${panelQuery})` : panelQuery}
        title={title}
        {...(unit && { unit: panelUnit(unit) })}
      />
    </span>
  );
  const total = load.data && (
    <>
      about {formatCount(totalOf(load.data), 'line')}
      <span class="optional"> · Drag to zoom</span>
    </>
  );
  return (
    <Panel
      title={measure ?? 'Volume'}
      note={of ? isCut && `the ${groupsMax} most frequent groups` : total}
      class="log-chart"
      actions={
        <>
          {menus}
          <AlertLink language="logql" query={logMetricQuery(query, metric, '1m')} />
        </>
      }
    >
      <Loaded load={load}>
        {(lines) => (
          <Chart label={title} lines={lines} hasBars={!of} format={formatOfUnit(unit)} height={by || of ? 160 : 90} />
        )}
      </Loaded>
    </Panel>
  );
}
