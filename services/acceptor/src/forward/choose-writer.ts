// Balances WALs among writers by their number, with as few moves as possible: a move costs a commit, and leaves the WAL's
// series in two writers for a while. All acceptors compute the same plan from the cluster's state, and each moves its own WAL.
import { type ClusterState, isRecovered, type LogEntry, type ServiceEntry } from '@signaldb/protocol';
import { balance } from './balance.ts';

/**
 * The one of `writers` that should receive a WAL. Undefined if there is none.
 * @param own the WAL, and its present writer if the state may not show that yet
 */
export function chooseWriter(
  { logs, services }: Pick<ClusterState, 'logs' | 'services'>,
  writers: readonly ServiceEntry[],
  own: { readonly logId: string; readonly writerId?: string | undefined },
): ServiceEntry | undefined {
  if (writers.length < 2) return writers[0];
  const { logId } = own;
  const entry = logs.find((log) => log.logId === logId);
  const writerId = own.writerId ?? entry?.writerId ?? '';
  const healthy = new Set(services.filter((service) => service.healthy).map(({ serviceId }) => serviceId));
  const isLive = (log: LogEntry) => !log.drained && !isRecovered(log) && healthy.has(log.acceptorId);
  // A WAL that is recovered from a copy ends soon, so it takes no part in the balance.
  const others = entry && isRecovered(entry) ? [] : logs.filter((log) => log !== entry && isLive(log));
  const placed = [...others, { logId, writerId }].map((log) => ({ id: log.logId, serviceId: log.writerId }));
  return balance(placed, writers).find(({ ids }) => ids.includes(logId))?.service;
}
