// A small chart for each of some metrics. Only the charts in sight are loaded.
import { useMemo, useRef, useState } from 'preact/hooks';
import { loadMetricOverview, loadServiceMetrics, overviewSeriesMax } from '../../analysis/metric-overview.ts';
import { serviceFilter } from '../../client/service-filter.ts';
import { wholeSourceOf } from '../../client/tempo.ts';
import { type Load, useLoad } from '../../client/use-load.ts';
import { linkTo, stepOf } from '../../client/view.ts';
import { formatOfUnit } from '../../model/format.ts';
import { metricsWithWords } from '../../model/metric-query.ts';
import { unitOfQuery } from '../../model/promql-text.ts';
import { colorAt, type Series, seriesName } from '../../model/series.ts';
import { Chart, type ChartEvent, type ChartLine } from '../../ui/chart.tsx';
import { Button, TextInput } from '../../ui/controls.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Loaded } from '../../ui/states.tsx';
import { useInView } from '../../ui/use-in-view.ts';

interface GridProps {
  /** The matchers that all charts have. */
  readonly filters: readonly string[];
  readonly events?: readonly ChartEvent[];
}

const chartsAtOnce = 60;

/** Each line is named by the labels in which the series differ. */
function linesOf(series: readonly Series[]): ChartLine[] {
  const differs = ([name, value]: [string, string]) => series.some(({ labels }) => labels[name] !== value);
  return series.map(({ labels, points }, i) => ({
    name: seriesName(Object.fromEntries(Object.entries(labels).filter(differs))),
    color: colorAt(i),
    points,
  }));
}

function MetricCard({ name, filters, events = [] }: GridProps & { name: string }) {
  const ref = useRef<HTMLLIElement>(null);
  const isInView = useInView(ref);
  const load = useLoad(
    async (signal) => {
      const stepSeconds = stepOf(4);
      const found = await loadMetricOverview(wholeSourceOf(signal), name, filters, stepSeconds);
      const { unit, isPerSecond } = await unitOfQuery(found.query);
      return { ...found, stepSeconds, lines: linesOf(found.series), format: formatOfUnit(unit, isPerSecond) };
    },
    [name, filters],
    { after: { isLoading: !isInView } },
  );
  const { shows = 'value', isCut, help } = load.data ?? {};
  return (
    <li ref={ref}>
      <div class="row">
        <a
          class="clip"
          href={linkTo('metrics', { metric: name, filter: filters })}
          title={help ? `${name}: ${help}` : name}
        >
          {name}
        </a>
        <small class="muted">{isCut ? `first ${overviewSeriesMax} series` : shows !== 'value' && shows}</small>
      </div>
      {isInView && (
        <Loaded load={load}>
          {({ lines, format, stepSeconds }) =>
            lines.length > 0 ? (
              <Chart label={name} height={120} hasLegend={false} {...{ lines, format, stepSeconds, events }} />
            ) : (
              <p class="padded muted">No values in this time range.</p>
            )
          }
        </Loaded>
      )}
    </li>
  );
}

export function MetricGrid({ names, ...shared }: GridProps & { names: readonly string[] }) {
  const [count, setCount] = useState(chartsAtOnce);
  if (names.length === 0) return <p class="padded muted">No metrics were found.</p>;
  return (
    <div class="metric-grid">
      <ul aria-label="Charts of metrics">
        {names.slice(0, count).map((name) => (
          <MetricCard key={name} name={name} {...shared} />
        ))}
      </ul>
      {names.length > count && <Button onClick={() => setCount(count + chartsAtOnce)}>Show more metrics</Button>}
    </div>
  );
}

/** The metrics of a service, those of its runtime first. */
export function ServiceMetrics(props: { service: string; after: Load<unknown>; events: readonly ChartEvent[] }) {
  const { service, after, events } = props;
  const [text, setText] = useState('');
  const filter = serviceFilter();
  const load = useLoad((signal) => loadServiceMetrics(wholeSourceOf(signal), service, filter), [service, filter], {
    after,
  });
  const names = useMemo(() => metricsWithWords(load.data?.names ?? [], text), [load.data, text]);
  return (
    <Panel
      title="Metrics"
      note={load.data && names.length}
      actions={<TextInput label="Find a metric" value={text} onInput={setText} />}
    >
      <Loaded load={load}>{({ filters }) => <MetricGrid {...{ names, filters, events }} />}</Loaded>
    </Panel>
  );
}
