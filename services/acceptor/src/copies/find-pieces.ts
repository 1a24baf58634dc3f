import type { FlightClients, Membership } from '@signaldb/cluster';
import { fetchLogCopy } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import type { FoundPiece, Log, MissingPieces } from '@signaldb/wal';
import { acceptorIdOf } from '../wal/acceptor-log.ts';
import { isDamaged } from '../wal/mend-log.ts';

export interface FindPiecesOptions {
  readonly log: Pick<Log, 'id' | 'recovery' | 'trimmedLsn'>;
  readonly membership: Pick<Membership, 'serviceId' | 'state'>;
  readonly clients: Pick<FlightClients, 'get'>;
  /** Acceptors that may have a copy, even if the control plane doesn't know them at the moment. */
  readonly holders?: readonly string[];
  readonly logger: Logger;
}

/**
 * How long each of the other acceptors may take. Shorter for a WAL that seems to be complete, because it should be
 * usable soon. A copy of ten gigabytes may take 20 seconds to read.
 */
const timeoutsMs = { whole: 2000, damaged: 60_000 };

/**
 * Asks all other acceptors for the parts that a WAL lacks. If one of them can't be asked now, this throws at the end,
 * because that acceptor may have more.
 */
export async function* findPieces(o: FindPiecesOptions, missing: MissingPieces): AsyncGenerator<FoundPiece> {
  const { log, membership, clients, holders = [], logger } = o;
  const { services } = membership.state;
  // `log.recovery` doesn't have records that were damaged after the start.
  const timeoutMs = timeoutsMs[missing.isAwaited || isDamaged(log) ? 'damaged' : 'whole'];
  const { type, request, result } = fetchLogCopy;
  const body = request.encode({ logId: log.id, afterLsn: missing.afterLsn, intact: [...missing.intact] });
  const isOther = (id: string) => id !== membership.serviceId && id !== acceptorIdOf(log.id);
  const absent = holders.filter((id) => isOther(id) && !services.some(({ serviceId }) => serviceId === id));
  for (const { serviceId, role, location, healthy } of services) {
    if (role !== 'acceptor' || !isOther(serviceId)) continue;
    try {
      if (!healthy) throw new Error('it is not healthy');
      for await (const piece of clients.get(location).doAction({ type, body }, { timeoutMs }))
        yield result.parse(piece);
    } catch (err) {
      absent.push(serviceId);
      logger.debug({ err, logId: log.id, serviceId }, 'an acceptor could not be asked for its copy of a log');
    }
  }
  if (absent.length > 0) throw new Error(`${absent.join(', ')} can’t be asked now`);
}
