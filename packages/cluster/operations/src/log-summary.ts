import { type ClusterState, isRecovered, type LogEntry, type ServiceStatus } from '@signaldb/protocol';
import { textTable } from './terminal.ts';

/** The state of a write-ahead log, as operators see it. */
export interface LogSummary {
  readonly logId: string;
  readonly acceptorId: string;
  readonly writerId: string;
  readonly epoch: number;
  readonly state: LogState;
  /** `<tenant>.<table>` of the tables that may lack rows; `null` means any table. */
  readonly tables: readonly string[] | null;
  /** The greatest possible number of rows that exist only on the acceptor's disk; `null` if unknown. */
  readonly rows: number | null;
  readonly bytes: number | null;
  /** ISO 8601; `null` if nothing is at risk, or if the time is unknown. */
  readonly since: string | null;
  /** Copies on the disks of other acceptors. */
  readonly copies: readonly LogCopySummary[];
}

export interface LogCopySummary {
  readonly acceptorId: string;
  /** The number of records that the copy lacked at the last heartbeat; `null` if unknown. */
  readonly missingRecords: number | null;
}

/**
 * - `in sync`: the writer has received everything that was acknowledged
 * - `local`: acceptor and writer are one process, which reads the write-ahead log at its next start
 * - `behind`: some rows exist only on the acceptor's disk and are being sent to a writer
 * - `committing`: the acceptor is gone, and the writer commits everything that was acknowledged
 * - `lost`: the acceptor is gone, and only its disk has some rows, so queries of these tables fail
 * - `recovering`: the acceptor is gone, and another one commits its rows from a copy
 * - `drained`: everything is committed
 */
export type LogState = 'in sync' | 'local' | 'behind' | 'committing' | 'lost' | 'recovering' | 'drained';

/** @param statuses the last heartbeats, which say how far copies are */
export function summariseLogs(
  { services, logs }: ClusterState,
  statuses: readonly Pick<ServiceStatus, 'serviceId' | 'metrics'>[],
): LogSummary[] {
  const isHealthy = (id: string) => services.some(({ serviceId, healthy }) => serviceId === id && healthy);
  const isLocal = (id: string) =>
    services.some(({ serviceId, location }) => serviceId === id && location.startsWith('inproc:'));
  return logs.map((log) => {
    const known = stateOf(log, isHealthy(log.acceptorId), isHealthy(log.writerId));
    const state = known === 'behind' && isLocal(log.acceptorId) ? 'local' : known;
    const { logId, acceptorId, writerId, epoch, behind } = log;
    const heartbeat = statuses.find(({ serviceId }) => serviceId === acceptorId)?.metrics ?? {};
    const isAtRisk = state === 'behind' || state === 'lost';
    const tables = behind?.tables?.map(({ tenant, table }) => `${tenant}.${table}`) ?? null;
    return {
      logId,
      acceptorId,
      writerId,
      epoch,
      state,
      tables: isAtRisk ? tables : [],
      rows: isAtRisk ? (behind?.rows ?? null) : 0,
      bytes: isAtRisk ? (behind?.bytes ?? null) : 0,
      since: isAtRisk && behind?.sinceMs ? new Date(behind.sinceMs).toISOString() : null,
      copies: (log.copies?.holders ?? []).map((holder) => ({
        acceptorId: holder,
        missingRecords: heartbeat[`copy_lag.${holder}`] ?? null,
      })),
    };
  });
}

function stateOf(log: LogEntry, hasAcceptor: boolean, hasWriter: boolean): LogState {
  const { drained, behind } = log;
  if (drained) return 'drained';
  if (hasAcceptor && isRecovered(log)) return 'recovering';
  if (hasAcceptor) return behind === null ? 'in sync' : 'behind';
  return behind === null && hasWriter ? 'committing' : 'lost';
}

/** A sentence on what is lost by giving up a write-ahead log. */
export function lossOf({ rows, bytes, tables }: LogSummary): string {
  const count = rows === null ? 'an unknown number of rows' : `up to ${rows} rows (${bytes ?? 0} bytes)`;
  return `${count} of ${tables === null ? 'any table' : tables.join(', ')}`;
}

/** The number of copies, and how much the worst one lacks. */
export function copiesText({ copies }: LogSummary): string {
  if (copies.length === 0) return '-';
  const missing = Math.max(...copies.map(({ missingRecords }) => missingRecords ?? 0));
  return missing === 0 ? String(copies.length) : `${copies.length}, one lacks ${missing} records`;
}

/** Formats the write-ahead logs as a table for a terminal. */
export function logTable(logs: readonly LogSummary[]): string {
  if (logs.length === 0) return 'There are no write-ahead logs.\n';
  const heads = ['LOG', 'STATE', 'ACCEPTOR', 'WRITER', 'EPOCH', 'COPIES', 'AT RISK', 'SINCE'];
  const rows = logs.map((log) => [
    log.logId,
    log.state,
    log.acceptorId,
    log.writerId || '-',
    String(log.epoch),
    copiesText(log),
    log.state === 'behind' || log.state === 'lost' ? lossOf(log) : '-',
    log.since ?? '-',
  ]);
  return textTable(heads, rows);
}
