import { describe, expect, it } from '@jest/globals';
import type { FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { RunningQueries } from './running-queries.ts';

const { signal } = new AbortController();
const query = { tenant: 'acme', queryId: 'q' };

/** Sends one message, then nothing until it is cancelled. */
async function* endless(cancelled: AbortSignal): AsyncGenerator<FlightMessage> {
  yield { appMetadata: Buffer.from('began') };
  await new Promise((resolve) => cancelled.addEventListener('abort', resolve));
  throw new GrpcError(Status.CANCELLED, 'the query was cancelled');
}

describe('a query with an id', () => {
  it('is cancelled with all its tickets, also those that come later', async () => {
    const queries = new RunningQueries();
    const tickets = [1, 2].map(() => queries.run(query, signal, endless));
    for (const ticket of tickets) expect((await ticket.next()).done).toBe(false);
    const ends = tickets.map((ticket) => ticket.next());
    expect(queries.cancel(query)).toBe(2);
    for (const end of ends) await expect(end).rejects.toMatchObject({ code: Status.CANCELLED });
    await expect(queries.run(query, signal, endless).next()).rejects.toMatchObject({ code: Status.CANCELLED });
    expect(queries.cancel(query)).toBe(0);
  });

  it.each([
    ['another tenant’s', { tenant: 'other', queryId: 'q' }],
    ['another', { tenant: 'acme', queryId: 'r' }],
  ])('is not %s', async (_, other) => {
    const queries = new RunningQueries();
    const ticket = queries.run(query, signal, endless);
    await ticket.next();
    expect(queries.cancel(other)).toBe(0);
    const end = ticket.next();
    expect(queries.cancel(query)).toBe(1);
    await expect(end).rejects.toMatchObject({ code: Status.CANCELLED });
  });
});
