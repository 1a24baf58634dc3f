import { useMemo } from 'preact/hooks';
import { shouldEstimate } from '../../client/durations.ts';
import { listTables } from '../../client/sql.ts';
import { type Load, useLoad } from '../../client/use-load.ts';
import { linkTo, param, select } from '../../client/view.ts';
import { formatNumber, formatRate, formatSeconds, formatShare } from '../../model/format.ts';
import { hasAllWords, matcher } from '../../model/queries.ts';
import { errorColor } from '../../model/series.ts';
import { AlertLink } from '../../ui/alert-link.tsx';
import { Chart, Sparkline } from '../../ui/chart.tsx';
import { TextInput } from '../../ui/controls.tsx';
import { ExactButton } from '../../ui/exact-button.tsx';
import { type Column, DataTable } from '../../ui/lists.tsx';
import { Meter, Panel, ServiceName } from '../../ui/panel.tsx';
import { Loaded, NothingFound, Notice } from '../../ui/states.tsx';
import { ServiceMap } from './service-map.tsx';
import { alertQueries, loadServiceDurations, loadServices, type ServiceFigures } from './services.ts';
import { Welcome } from './welcome.tsx';

const chartedMax = 12;
const alertOn = (query: string) => <AlertLink language="traceql" query={query} isNarrow />;

export function StartPage() {
  const services = useLoad(async (signal) => {
    const { found, ...about } = await loadServices(signal);
    const tables = found.length > 0 ? [] : (await listTables(signal)).filter(({ rows }) => rows);
    // A new user sees the first data arrive, and what follows it.
    if (found.length === 0 && tables.length === 0 && !signal.aborted && !param('refresh')) select({ refresh: 5 });
    return { found, tables, ...about };
  }, []);
  return (
    <Loaded load={services}>
      {({ found, message, tables, stepSeconds }) => {
        if (found.length > 0)
          return (
            <>
              {message && <Notice>Some services are missing: {message}</Notice>}
              <Overview services={found} stepSeconds={stepSeconds} after={services} />
            </>
          );
        if (tables.length === 0) return <Welcome />;
        const pageOf = (name: string) => /^(traces$|logs$|metrics(?=_))/.exec(name)?.[0] ?? 'sql';
        return (
          <Panel title="Services" class="fill">
            <NothingFound what="requests" />
            <p class="row centered padded">
              This tenant has data in
              {[...new Set(tables.map(({ name }) => pageOf(name)))].map((page) => (
                <a key={page} class="button" href={linkTo(page)}>
                  {page === 'sql' ? 'its own tables' : page}
                </a>
              ))}
            </p>
          </Panel>
        );
      }}
    </Loaded>
  );
}

function Overview(props: { services: readonly ServiceFigures[]; stepSeconds: number; after: Load<unknown> }) {
  const { services, stepSeconds, after } = props;
  const found = services.filter(({ name }) => hasAllWords(name, param('find')));
  const estimates = shouldEstimate(services.reduce((sum, { requests }) => sum + requests, 0));
  const durations = useLoad((signal) => loadServiceDurations(estimates, signal), [estimates], { after });
  const isEstimated = durations.data?.isEstimated;
  const charted = useMemo(() => {
    const busiest = found.toSorted((a, b) => b.requests - a.requests).slice(0, chartedMax);
    const failing = found.slice(0, chartedMax).filter(({ errors }, i) => errors > 0 || i === 0);
    return { rates: busiest.map(({ rate }) => rate), errors: failing.map(({ errorShare }) => errorShare) };
  }, [services, param('find')]);
  const slowest = useMemo(
    () => charted.rates.flatMap(({ name }) => durations.data?.lines.find((line) => line.name === name) ?? []),
    [charted, durations.data],
  );
  const quantile = (p: number): Column<ServiceFigures> => {
    const sortBy = ({ name }: ServiceFigures) => durations.data?.secondsOf(name, p) ?? Number.NaN;
    return {
      title: `${isEstimated ? '≈ ' : ''}p${p * 100}`,
      isNumber: true,
      sortBy,
      cell: (row) => formatSeconds(sortBy(row)),
    };
  };
  const columns: Column<ServiceFigures>[] = [
    {
      title: 'Service',
      cell: ({ name }) => (
        <a href={linkTo('traces', { service: name })}>
          <ServiceName name={name || '(no name)'} />
        </a>
      ),
    },
    { title: 'Requests', isNumber: true, sortBy: (row) => row.requests, cell: (row) => formatNumber(row.requests) },
    {
      title: 'Rate',
      isNumber: true,
      sortBy: (row) => row.requests,
      cell: (row) => formatRate(row.perSecond),
    },
    { title: 'Rate over time', cell: ({ rate }) => <Sparkline line={rate} /> },
    {
      title: 'Errors',
      sortBy: ({ errors, requests }) => errors / requests,
      cell: ({ name, errors, requests }) =>
        errors === 0 ? (
          <span class="muted">none</span>
        ) : (
          <a
            class="row bad-text"
            href={linkTo('traces', { service: name, status: 'error' })}
            aria-label={`Failed traces of ${name}: ${formatShare(errors / requests)}`}
          >
            <Meter share={errors / requests} color={errorColor} /> {formatShare(errors / requests)}
          </a>
        ),
    },
    ...[0.5, 0.95, 0.99].map(quantile),
    {
      title: 'Open',
      isNumber: true,
      cell: ({ name }) => (
        <span class="links">
          <a href={linkTo('traces', { service: name })}>Traces</a>
          <a href={linkTo('logs', { filter: matcher('service_name', name) })}>Logs</a>
        </span>
      ),
    },
  ];
  const note = found.length > chartedMax ? `top ${chartedMax}` : '';
  return (
    <>
      <div class="columns three">
        <Panel title="Requests" note={note} actions={alertOn(alertQueries.requests)}>
          <Chart
            label="Requests a second by service"
            lines={charted.rates}
            format={formatRate}
            height={150}
            stepSeconds={stepSeconds}
          />
        </Panel>
        <Panel title="Error rate" note={note} actions={alertOn(alertQueries.errors)}>
          <Chart
            label="Share of failed requests by service"
            lines={charted.errors}
            format={formatShare}
            height={150}
            stepSeconds={stepSeconds}
          />
        </Panel>
        <Panel
          title="Duration"
          note={isEstimated ? 'p95, estimated' : '95th percentile'}
          actions={
            <>
              {isEstimated && <ExactButton />}
              {alertOn(alertQueries.duration)}
            </>
          }
        >
          <Loaded load={durations}>
            {({ stepSeconds }) => (
              <Chart
                label="Duration by service"
                stepSeconds={stepSeconds}
                lines={slowest}
                format={formatSeconds}
                height={150}
              />
            )}
          </Loaded>
        </Panel>
      </div>
      <Panel
        title="Services"
        note={param('find') ? `${found.length} of ${services.length}` : 'Click an error rate to see the failed traces'}
        class="bounded"
        actions={<TextInput label="Find a service" value={param('find')} onInput={(find) => select({ find })} />}
      >
        <DataTable label="Services" columns={columns} rows={found} />
      </Panel>
      <ServiceMap services={services} after={after} />
    </>
  );
}
