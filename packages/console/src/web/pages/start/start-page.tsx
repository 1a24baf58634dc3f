import { loadRequests, scopeOf } from '../../analysis/services.ts';
import { isRestricted } from '../../client/http.ts';
import { filteredLink } from '../../client/service-filter.ts';
import { listTables, type Table } from '../../client/sql.ts';
import { sourceOf } from '../../client/tempo.ts';
import { useLoad } from '../../client/use-load.ts';
import { param, select, stepOf } from '../../client/view.ts';
import { Panel } from '../../ui/panel.tsx';
import { Loaded, NothingFound, Notice } from '../../ui/states.tsx';
import { Changes } from './changes.tsx';
import { FilterPicker } from './filter-picker.tsx';
import { FiringAlerts } from './firing-alerts.tsx';
import { Requests } from './requests.tsx';
import { ServiceMap } from './service-map.tsx';
import { Welcome } from './welcome.tsx';
import { WithoutTraces } from './without-traces.tsx';

/** An account with selectors isn't told the number of rows. */
const hasRows = ({ rows, type }: Table) => (rows === null ? isRestricted() && !/view/i.test(type) : rows > 0);

export const StartPage = () => (
  <>
    <FiringAlerts />
    <FilterPicker />
    <Services />
  </>
);

function Services() {
  const services = useLoad(async (signal) => {
    const { found, ...about } = await loadRequests(sourceOf(signal), scopeOf(), stepOf(3));
    const tables = found.length > 0 ? [] : (await listTables(signal)).filter(hasRows);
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
              <Changes after={services} />
              <Requests groups={found} stepSeconds={stepSeconds} after={services} />
              <ServiceMap requests={{ found, stepSeconds }} after={services} />
            </>
          );
        if (tables.length === 0) return <Welcome />;
        const pageOf = (name: string) => /^(traces$|logs$|metrics(?=_))/.exec(name)?.[0] ?? 'sql';
        return (
          <>
            {tables.some(({ name }) => name === 'logs') && <Changes after={services} />}
            <WithoutTraces />
            <Panel title="Services">
              {tables.some(({ name }) => name === 'traces') ? (
                <NothingFound what="requests" />
              ) : (
                <p class="padded muted">Send traces to see each service's requests, errors and durations here.</p>
              )}
              <p class="row wrap padded">
                {isRestricted() ? 'Look for data in' : 'This tenant has data in'}
                {[...new Set(tables.map(({ name }) => pageOf(name)))].map((page) => (
                  <a key={page} class="button" href={filteredLink(page)}>
                    {page === 'sql' ? 'its own tables' : page}
                  </a>
                ))}
              </p>
            </Panel>
          </>
        );
      }}
    </Loaded>
  );
}
