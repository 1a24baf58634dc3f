import { loadRequests, scopeOf } from '../../analysis/services.ts';
import { filteredLink } from '../../client/service-filter.ts';
import { listTables } from '../../client/sql.ts';
import { sourceOf } from '../../client/tempo.ts';
import { useLoad } from '../../client/use-load.ts';
import { param, select, stepOf } from '../../client/view.ts';
import { Panel } from '../../ui/panel.tsx';
import { Loaded, NothingFound, Notice } from '../../ui/states.tsx';
import { Changes } from './changes.tsx';
import { FilterPicker } from './filter-picker.tsx';
import { Requests } from './requests.tsx';
import { ServiceMap } from './service-map.tsx';
import { Welcome } from './welcome.tsx';

export const StartPage = () => (
  <>
    <FilterPicker />
    <Services />
  </>
);

function Services() {
  const services = useLoad(async (signal) => {
    const { found, ...about } = await loadRequests(sourceOf(signal), scopeOf(), stepOf(3));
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
            <Panel title="Services" class="fill">
              <NothingFound what="requests" />
              <p class="row centered padded">
                This tenant has data in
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
