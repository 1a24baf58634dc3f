import { expect, it } from '@jest/globals';
import type { CallOptions, FlightClient } from '@signaldb/flight';
import { emptyClusterState, type LogCopyPiece, logCopyPiece, type ServiceEntry } from '@signaldb/protocol';
import { createLogger } from '@signaldb/runtime';
import { findPieces } from './find-pieces.ts';

const logId = crypto.randomUUID();
const piece = (segmentLsn: number): LogCopyPiece => ({
  ...{ segmentLsn, offset: 0, length: 1, throughLsn: 1, trimmedLsn: 0 },
  packed: new Uint8Array(1),
});

/** The time limit that the last acceptor got for its answer. */
let timeoutMs: number | undefined;

/**
 * Returns the numbers of the pieces that an acceptor finds. Each of the others answers with a piece of the given number
 * (0: none) or with the given error.
 */
async function find(
  others: Readonly<Record<string, number | Error | 'unhealthy'>>,
  holders: readonly string[] = [],
  isAwaited = false,
) {
  const services = ['own', `acceptor-${logId}`, ...Object.keys(others)].map((serviceId) => ({
    ...{ serviceId, role: 'acceptor', location: serviceId, healthy: others[serviceId] !== 'unhealthy' },
  })) as Partial<ServiceEntry>[] as ServiceEntry[];
  async function* doAction(location: string, options: CallOptions | undefined) {
    timeoutMs = options?.timeoutMs;
    const answer = others[location];
    if (typeof answer !== 'number') throw answer ?? new Error(`${location} has no copy that could be asked for`);
    if (answer > 0) yield logCopyPiece.encode(piece(answer));
  }
  const found: number[] = [];
  const pieces = findPieces(
    {
      log: { id: logId, trimmedLsn: 0, recovery: { segments: 1, records: 0, tornBytes: 0, broken: [], missing: [] } },
      membership: { serviceId: 'own', state: { ...emptyClusterState, services } },
      clients: {
        get: (location) =>
          ({ doAction: (_action, options) => doAction(location, options) }) as Partial<FlightClient> as FlightClient,
      },
      holders,
      logger: createLogger({ level: 'silent' }),
    },
    { afterLsn: 0, intact: [], isAwaited },
  );
  try {
    for await (const { segmentLsn } of pieces) found.push(segmentLsn);
  } catch (error) {
    return [...found, (error as Error).message];
  }
  return found;
}

it('all other acceptors are asked for what a log lacks, except for its own one', async () => {
  expect(await find({ a: 1, b: 0, c: 3 })).toEqual([1, 3]);
});

it('others have more time for a response if a record was damaged after the start', async () => {
  await find({ a: 1 });
  expect(timeoutMs).toBe(2000);
  await find({ a: 1 }, [], true);
  expect(timeoutMs).toBe(60_000);
});

it('those that may have more and can’t be asked are named in the end', async () => {
  const others = {
    a: new Error('no response'),
    b: 2,
    c: 'unhealthy',
  } as const;
  expect(await find(others, ['b', 'e', 'own'])).toEqual([2, 'e, a, c can’t be asked now']);
});
