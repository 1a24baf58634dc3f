// Balances WALs among writers by their number, with as few moves as possible: a move costs a commit, and leaves the WAL's
// series in two writers for a while. All acceptors compute the same plan from the cluster's state, and each moves its own WAL.
import { rendezvous } from '@signaldb/cluster';
import { type ClusterState, isRecovered, type LogEntry, type ServiceEntry } from '@signaldb/protocol';

type Placed = Pick<LogEntry, 'logId' | 'writerId'>;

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
  return balance([...others, { logId, writerId }], writers).find(({ logIds }) => logIds.includes(logId))?.writer;
}

function balance(logs: readonly Placed[], writers: readonly ServiceEntry[]) {
  const shares = writers
    .toSorted((a, b) => (a.serviceId < b.serviceId ? -1 : 1))
    .map((writer) => ({ writer, logIds: [] as string[] }));
  const fewest = () => Math.min(...shares.map(({ logIds }) => logIds.length));
  const fullest = () => shares.reduce((a, b) => (b.logIds.length > a.logIds.length ? b : a));
  function place(logId: string): void {
    const count = fewest();
    const emptiest = shares.filter(({ logIds }) => logIds.length === count);
    rendezvous(logId, emptiest, ({ writer }) => writer.serviceId)!.logIds.push(logId);
  }
  const unplaced: string[] = [];
  for (const { logId, writerId } of logs.toSorted((a, b) => (a.logId < b.logId ? -1 : 1)))
    (shares.find(({ writer }) => writer.serviceId === writerId)?.logIds ?? unplaced).push(logId);
  unplaced.forEach(place);
  while (fullest().logIds.length > fewest() + 1) place(fullest().logIds.pop()!);
  return shares;
}
