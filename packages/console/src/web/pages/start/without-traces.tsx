// The first page of a tenant that has no requests: its targets, logs and dashboards.
import { isErrorLine } from '../../analysis/changes/changes.ts';
import { unixNs } from '../../analysis/source.ts';
import { listDashboards } from '../../client/dashboards.ts';
import { filteredLink } from '../../client/service-filter.ts';
import { sourceOf, wholeSourceOf } from '../../client/tempo.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo, view } from '../../client/view.ts';
import { formatCount } from '../../model/format.ts';
import { allLogs, matcher } from '../../model/queries.ts';
import type { Labels } from '../../model/series.ts';
import { secondsOf } from '../../model/time-range.ts';
import { Entry } from '../../ui/entry.tsx';
import { Badge, Panel } from '../../ui/panel.tsx';
import { Loaded } from '../../ui/states.tsx';

interface Row {
  readonly name: string;
  readonly href: string;
  readonly note: string;
  readonly problem?: string | false;
}

type Vector = { data: { result: { metric: Labels; value: [number, string] }[] } };

const rowsMax = 8;

/** Joins two counts by a label. Those with the most bad items come first. */
function countsBy(label: string, responses: readonly Vector[]) {
  const [all, bad] = responses.map(
    ({ data }) => new Map(data.result.map(({ metric, value }) => [metric[label] ?? '', Number(value[1])])),
  );
  return [...all!]
    .map(([name, count]) => ({ name, count, bad: bad!.get(name) ?? 0 }))
    .sort((a, b) => b.bad - a.bad || b.count - a.count);
}

async function jobRows(signal: AbortSignal): Promise<Row[]> {
  const count = (targets: string) =>
    wholeSourceOf(signal).get<Vector>('prometheus/api/v1/query', { query: `count by (job) (${targets})` });
  return countsBy('job', await Promise.all(['up', 'up == 0'].map(count))).map(({ name, count, bad }) => ({
    name,
    href: linkTo('targets', { job: name }),
    note: formatCount(count, 'target'),
    problem: bad > 0 && `${bad} down`,
  }));
}

async function logRows(signal: AbortSignal): Promise<Row[]> {
  const { start, end } = secondsOf(view.range);
  const count = (lines: string) =>
    sourceOf(signal).get<Vector>('loki/api/v1/query', {
      query: `sum by (service_name) (count_over_time(${lines} [${end - start}s]))`,
      time: unixNs(end * 1000),
    });
  const responses = await Promise.all([allLogs, `${allLogs} | ${isErrorLine}`].map(count));
  return countsBy('service_name', responses).map(({ name, count, bad }) => ({
    name,
    href: filteredLink('logs', { filter: matcher('service_name', name) }),
    note: formatCount(count, 'line'),
    problem: bad > 0 && formatCount(bad, 'error'),
  }));
}

const dashboardRows = async (signal: AbortSignal): Promise<Row[]> =>
  (await listDashboards(signal)).map(({ uid, title, folderTitle }) => ({
    name: title,
    href: linkTo(`d/${uid}`),
    note: folderTitle,
  }));

function Overview(props: { title: string; none: string; rowsOf(signal: AbortSignal): Promise<Row[]> }) {
  const load = useLoad(props.rowsOf, []);
  const page = props.title.toLowerCase();
  return (
    <Panel title={props.title} actions={<a href={filteredLink(page)}>All {page}</a>}>
      <Loaded load={load}>
        {(rows) => (
          <>
            {rows.length === 0 && <p class="padded muted">{props.none}</p>}
            {rows.slice(0, rowsMax).map(({ name, href, note, problem }) => (
              <Entry key={href} href={href}>
                <strong>{name || '(no name)'}</strong> {note} {problem && <Badge tone="bad">{problem}</Badge>}
              </Entry>
            ))}
          </>
        )}
      </Loaded>
    </Panel>
  );
}

/** Targets that are down and services that log errors come first. */
export const WithoutTraces = () => (
  <div class="columns three">
    <Overview title="Targets" none="Nothing was scraped in the last 5 minutes." rowsOf={jobRows} />
    <Overview title="Logs" none="This time range has no lines." rowsOf={logRows} />
    <Overview title="Dashboards" none="There are none yet." rowsOf={dashboardRows} />
  </div>
);
