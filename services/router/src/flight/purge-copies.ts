// Makes every service delete its copies of rows that were erased from their table.
import { setTimeout as sleep } from 'node:timers/promises';
import type { FlightClient } from '@signaldb/flight';
import { callAction } from '@signaldb/protocol';
import { type PurgeRequest, purgeAction, type TrimmedLog, trimAction } from '@signaldb/protocol/admin-actions';

/** A registered service, healthy or not. */
export interface PurgedService {
  readonly serviceId: string;
  readonly role: string;
  readonly client: Pick<FlightClient, 'doAction'>;
}

export interface PurgeOptions {
  readonly services: readonly PurgedService[];
  readonly signal: AbortSignal;
  /** How long WALs may wait for the commit of their other records. Default: 2 minutes. */
  readonly waitMsMax?: number;
}

const callMsMax = 60_000;
const pauseMs = 250;

/** Returns a sentence for each place that may still have a copy. */
export async function purgeCopies(request: PurgeRequest, options: PurgeOptions): Promise<string[]> {
  const { services, signal } = options;
  const purges = services
    .filter(({ role }) => role === 'writer' || role === 'querier')
    .map((service) =>
      callAction(service.client, purgeAction, request, { signal, timeoutMs: callMsMax }).then(
        () => [],
        (error) => [failureOf(service, error)],
      ),
    );
  return (await Promise.all([...purges, trimLogs(options)])).flat();
}

/** Waits until no WAL and no copy of one has a record from before the call. */
async function trimLogs({ services, signal, waitMsMax = 120_000 }: PurgeOptions): Promise<string[]> {
  const responses = new Map<PurgedService, TrimmedLog>();
  const failures = new Map<PurgedService, string>();
  async function trim(acceptor: PurgedService): Promise<void> {
    const request = { throughLsn: responses.get(acceptor)?.throughLsn };
    try {
      const [response] = await callAction(acceptor.client, trimAction, request, { signal, timeoutMs: callMsMax });
      responses.set(acceptor, response!);
    } catch (error) {
      responses.delete(acceptor);
      failures.set(acceptor, failureOf(acceptor, error));
    }
  }
  const acceptors = services.filter(({ role }) => role === 'acceptor');
  for (const endMs = performance.now() + waitMsMax; ; await sleep(pauseMs, undefined, { signal })) {
    await Promise.all(acceptors.map(trim));
    const left = keptRecords(responses);
    if (left.length === 0 || failures.size > 0 || performance.now() >= endMs) return [...failures.values(), ...left];
  }
}

function keptRecords(responses: ReadonlyMap<PurgedService, TrimmedLog>): string[] {
  const ends = new Map([...responses.values()].map(({ logId, throughLsn }) => [logId, throughLsn]));
  return [...responses].flatMap(([{ serviceId }, { logId: ownId, kept }]) =>
    kept
      .filter(({ logId, firstLsn }) => firstLsn <= (ends.get(logId) ?? Number.POSITIVE_INFINITY))
      .map(({ logId }) =>
        logId === ownId
          ? `the write-ahead log of ${serviceId}: it has uncommitted rows, which "signaldb status" shows, or acceptor.logRetainMs keeps them`
          : `the copy of the write-ahead log ${logId} at ${serviceId}: "signaldb logs list" shows the state of that log`,
      ),
  );
}

function failureOf({ role, serviceId }: PurgedService, error: unknown): string {
  return `the disk of the ${role} ${serviceId}: ${(error as Error).message}`;
}
