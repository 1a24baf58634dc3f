import { type ClusterStatus, getCluster, getStorage, type StoredTable } from '../../client/cluster.ts';
import { useLoad } from '../../client/use-load.ts';
import { formatBytes, formatMs, formatNumber, formatSecond, formatSeconds } from '../../model/format.ts';
import { Findings } from '../../ui/findings.tsx';
import { type Column, DataTable } from '../../ui/lists.tsx';
import { Badge, Figures, Meter, Panel } from '../../ui/panel.tsx';
import { Empty, ForOperators, Loaded, Notice } from '../../ui/states.tsx';

const known = (value: number | null, format: (value: number) => string) => (value === null ? '–' : format(value));

function retentionText({ retention: { ageMsMax, bytesMax }, problem }: StoredTable) {
  if (problem)
    return (
      <span class="clip bad-text" title={problem}>
        {problem}
      </span>
    );
  return (
    [ageMsMax && formatMs(ageMsMax), bytesMax && formatBytes(bytesMax)].filter(Boolean).join(', at most ') || 'forever'
  );
}

const tableColumns: Column<StoredTable>[] = [
  { title: 'Tenant', cell: (row) => row.tenant },
  { title: 'Table', cell: (row) => <b class="clip">{row.table}</b> },
  { title: 'Rows', isNumber: true, sortBy: (row) => row.rows ?? 0, cell: (row) => known(row.rows, formatNumber) },
  { title: 'Files', isNumber: true, sortBy: (row) => row.files ?? 0, cell: (row) => known(row.files, formatNumber) },
  { title: 'Size', isNumber: true, sortBy: (row) => row.bytes ?? 0, cell: (row) => known(row.bytes, formatBytes) },
  { title: 'Last commit', cell: (row) => (row.lastCommit ? formatSecond(Date.parse(row.lastCommit)) : '–') },
  { title: 'Retention', cell: retentionText },
];

const serviceColumns: Column<ClusterStatus['services'][number]>[] = [
  { title: 'Service', cell: (row) => <b class="clip">{row.serviceId}</b> },
  { title: 'Role', cell: (row) => row.role },
  {
    title: 'Health',
    cell: (row) => <Badge tone={row.healthy ? 'good' : 'bad'}>{row.healthy ? 'healthy' : 'unhealthy'}</Badge>,
  },
  { title: 'Version', cell: (row) => row.version ?? '–' },
  { title: 'Last heartbeat', cell: (row) => formatSecond(Date.parse(row.lastHeartbeat)) },
  { title: 'Location', cell: (row) => <span class="clip mono muted">{row.location}</span> },
];

const logColumns: Column<ClusterStatus['writeAheadLogs'][number]>[] = [
  { title: 'Acceptor', cell: (row) => row.acceptorId },
  { title: 'Writer', cell: (row) => row.writerId || '–' },
  { title: 'State', cell: (row) => <Badge>{row.state}</Badge> },
  { title: 'Waiting', isNumber: true, cell: (row) => known(row.waitingBytes, formatBytes) },
  { title: 'Oldest uncommitted', isNumber: true, cell: (row) => known(row.oldestAgeSeconds, formatSeconds) },
];

const partColumns: Column<ClusterStatus['memory'][number]['parts'][number]>[] = [
  { title: 'Part', cell: (row) => row.part },
  {
    title: 'Used',
    isNumber: true,
    sortBy: (row) => row.usedBytes ?? 0,
    cell: (row) => known(row.usedBytes, formatBytes),
  },
  { title: 'Limit', isNumber: true, cell: (row) => known(row.limitBytes, formatBytes) },
  {
    title: 'Share of the limit',
    cell: ({ usedBytes, limitBytes }) =>
      usedBytes !== null && limitBytes ? <Meter share={usedBytes / limitBytes} /> : '',
  },
];

export const SystemPage = () => (
  <ForOperators>
    <System />
  </ForOperators>
);

function System() {
  const cluster = useLoad(getCluster, [], { everyMs: 5000 });
  const storage = useLoad(getStorage, [], { everyMs: 30_000 });
  const stored = (key: 'bytes' | 'rows') =>
    storage.data?.tables.reduce((sum, table) => sum + (table[key] ?? 0), 0) ?? null;
  return (
    <Loaded load={cluster}>
      {(status) => (
        <>
          <div class="tiles">
            <Figures
              figures={[
                [
                  'Healthy services',
                  `${status.services.filter(({ healthy }) => healthy).length} of ${status.services.length}`,
                ],
                ['Committed rows', known(stored('rows'), formatNumber)],
                ['Stored', known(stored('bytes'), formatBytes)],
                [
                  'Waiting in write-ahead logs',
                  formatBytes(status.writeAheadLogs.reduce((sum, log) => sum + (log.waitingBytes ?? 0), 0)),
                ],
                ['Memory', formatBytes(status.memory.reduce((sum, { usedBytes }) => sum + usedBytes, 0))],
              ]}
            />
          </div>
          <Findings status={status} />
          {status.lostRecords.map(({ acceptorId, records }) => (
            <Notice key={acceptorId} tone="bad">
              Up to {records} acknowledged records were lost with the disk of {acceptorId}.
            </Notice>
          ))}
          {status.refusedWrites.map(({ acceptorId, reason, requests }) => (
            <Notice key={`${acceptorId} ${reason}`}>
              Requests that {acceptorId} has refused since it started ({reason}): {requests}.
            </Notice>
          ))}
          <Panel title="Storage and retention" note="committed data of all tenants" class="bounded">
            <Loaded load={storage}>
              {({ tables }) =>
                tables.length > 0 ? (
                  <DataTable label="Tables" columns={tableColumns} rows={tables} />
                ) : (
                  <Empty icon="sql" title="Nothing is stored yet" />
                )
              }
            </Loaded>
          </Panel>
          <Panel title="Services" class="bounded">
            <DataTable label="Services" columns={serviceColumns} rows={status.services} />
          </Panel>
          <Panel title="Write-ahead logs" class="bounded">
            <DataTable label="Write-ahead logs" columns={logColumns} rows={status.writeAheadLogs} />
          </Panel>
          {status.memory.map(({ serviceId, usedBytes, budgetBytes, parts }) => (
            <Panel
              key={serviceId}
              title={serviceId === 'all' ? 'Memory' : `Memory of ${serviceId}`}
              note={`${formatBytes(usedBytes)} of ${formatBytes(budgetBytes)}`}
              class="bounded"
            >
              <DataTable label={`Memory of ${serviceId}`} columns={partColumns} rows={parts} />
            </Panel>
          ))}
        </>
      )}
    </Loaded>
  );
}
