import { copiesText, lossOf } from '../log-summary.ts';
import { textTable } from '../terminal.ts';
import type { ClusterStatus } from './cluster-status.ts';

/** Formats the status as tables for a terminal. */
export function statusText(status: ClusterStatus): string {
  const { services, writeAheadLogs, refusedWrites, lostRecords, memory, storage } = status;
  return [
    section(
      'Services',
      ['SERVICE', 'ROLE', 'VERSION', 'HEALTH', 'LAST HEARTBEAT', 'LOCATION'],
      services.map((service) => [
        service.serviceId,
        service.role || '-',
        service.version ?? '-',
        service.healthy ? 'healthy' : 'UNHEALTHY',
        service.lastHeartbeat,
        service.location || '-',
      ]),
    ),
    section(
      'Write-ahead logs',
      ['LOG', 'STATE', 'WAITING', 'OLDEST', 'ACCEPTOR', 'WRITER', 'COPIES', 'AT RISK'],
      writeAheadLogs.map((log) => [
        log.logId,
        log.state,
        log.waitingBytes === null ? '-' : bytesText(log.waitingBytes),
        log.oldestAgeSeconds === null ? '-' : `${Math.round(log.oldestAgeSeconds)} s`,
        log.acceptorId,
        log.writerId || '-',
        copiesText(log),
        log.state === 'behind' || log.state === 'lost' ? lossOf(log) : '-',
      ]),
    ),
    section(
      'Rejected writes since the acceptors started',
      ['ACCEPTOR', 'REASON', 'REQUESTS'],
      refusedWrites.map(({ acceptorId, reason, requests }) => [acceptorId, reason, String(requests)]),
    ),
    section(
      'Records lost with the disks of acceptors',
      ['ACCEPTOR', 'RECORDS'],
      lostRecords.map(({ acceptorId, records }) => [acceptorId, `up to ${records}`]),
    ),
    section(
      'Memory',
      ['SERVICE', 'PART', 'USED', 'LIMIT'],
      memory.flatMap(({ serviceId, budgetBytes, usedBytes, parts }) =>
        [{ part: 'total', usedBytes, limitBytes: budgetBytes }, ...parts].map((row) => [
          serviceId,
          row.part,
          row.usedBytes === null ? '-' : bytesText(row.usedBytes),
          row.limitBytes === null ? '-' : bytesText(row.limitBytes),
        ]),
      ),
    ),
    section(
      'Storage',
      ['TENANT', 'TABLE', 'ROWS', 'FILES', 'SIZE', 'LAST COMMIT'],
      storage.map(({ tenant, table, rows, files, bytes, lastCommit, problem }) => [
        tenant,
        table,
        String(rows ?? '-'),
        String(files ?? '-'),
        bytes === null ? '-' : bytesText(bytes),
        problem ?? lastCommit ?? '-',
      ]),
    ),
    section(
      'Arrow data in the last minute',
      ['COMPONENT', 'ROWS/S', 'BYTES/S', 'BATCH ROWS', 'MEMORY'],
      status.components.map(({ name, figures }) => [
        name,
        (figures.arrow_rows_per_second ?? 0).toFixed(1),
        bytesText(figures.arrow_bytes_per_second ?? 0),
        (figures.arrow_batch_size_avg ?? 0).toFixed(0),
        bytesText(figures.arrow_memory_usage_bytes ?? 0),
      ]),
    ),
    section(
      'Alerts',
      ['COMPONENT', 'ALERT', 'REASON'],
      status.alerts.map(({ component, name, message }) => [component, name, message]),
    ),
    section(
      'Advice',
      ['COMPONENT', 'ADVICE'],
      status.advice.map(({ component, message }) => [component, message]),
    ),
    ...(status.ignoredObjects
      ? [
          section(
            'Kubernetes objects that nothing acts on',
            ['KIND', 'OBJECT', 'REASON'],
            status.ignoredObjects.map(({ kind, name, reason }) => [kind, name, reason]),
          ),
        ]
      : []),
  ].join('\n');
}

function section(title: string, heads: readonly string[], rows: readonly (readonly string[])[]): string {
  return `${title}\n${rows.length === 0 ? 'none\n' : textTable(heads, rows)}`;
}

const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

/** `1536` is `1.5 KiB`. */
export function bytesText(bytes: number): string {
  const power = bytes < 1 ? 0 : Math.min(units.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power]}`;
}
