import { expect, it } from '@jest/globals';
import type { CallContext } from '@signaldb/flight';
import { type ActionHandler, actionHandler, actionService } from '@signaldb/protocol';
import { trimAction } from '@signaldb/protocol/admin-actions';
import { type PurgedService, purgeCopies } from './purge-copies.ts';

function service(serviceId: string, role: string, ...handlers: ActionHandler[]): PurgedService {
  const { doAction } = actionService(handlers);
  return { serviceId, role, client: { doAction: (action) => doAction(action as never, {} as CallContext) } };
}

/** Its WAL ends at LSN 10, and grows. `rounds` has the first LSNs by WAL, for each request; the last ones stay. */
function acceptor(logId: string, ...rounds: Record<string, number>[]): PurgedService {
  let lastLsn = 0;
  const trim = actionHandler(trimAction, async ({ throughLsn }) => {
    lastLsn += 10;
    const firstLsns = rounds.length > 1 ? rounds.shift()! : rounds[0]!;
    const kept = Object.entries(firstLsns).map(([id, firstLsn]) => ({ logId: id, firstLsn }));
    return { logId, throughLsn: throughLsn ?? lastLsn, kept };
  });
  return service(`acceptor-${logId}`, 'acceptor', trim);
}

const purge = (services: PurgedService[], waitMsMax: number) =>
  purgeCopies(
    { tenant: 'shop', table: 'logs', graceMs: 0 },
    { services, signal: new AbortController().signal, waitMsMax },
  );

it('waits for WALs and their copies, but not for later records', async () => {
  const rounds = [{ b: 11, a: 1 }, { b: 11, a: 11 }, { b: 1 }];
  expect(await purge([acceptor('a', { a: 11 }), acceptor('b', ...rounds)], 600_000)).toEqual([]);
});

it.each<[string, PurgedService[]]>([
  ['the write-ahead log of acceptor-a: it has uncommitted rows', [acceptor('a', { a: 10 })]],
  ['the copy of the write-ahead log a at acceptor-b', [acceptor('a', { a: 11 }), acceptor('b', { b: 11, a: 3 })]],
  ['the copy of the write-ahead log gone at acceptor-a', [acceptor('a', { a: 11, gone: 99 })]],
  ['the disk of the acceptor old: UNIMPLEMENTED', [service('old', 'acceptor')]],
  ['the disk of the querier old: UNIMPLEMENTED', [service('old', 'querier'), service('other', 'runner')]],
])('names %s', async (place, services) => {
  expect(await purge(services, 0)).toEqual([expect.stringContaining(place)]);
});
