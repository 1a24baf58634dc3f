import { expect, it } from '@jest/globals';
import { ClusterKey } from '@signaldb/cluster';
import { connectFlight, createInprocNetwork } from '@signaldb/flight';
import { createHmacSeal } from '@signaldb/flight-sql';
import { ticketMessage } from '@signaldb/protocol';
import { sealedQuerier } from './sealed-querier.ts';
import { scriptedQuerier } from './testing/test-routers.ts';

it.each([-6, 6, -600, 600])('asks queriers whose clocks differ by %d minutes', async (minutes) => {
  const clusterKey = new ClusterKey('a secret of this test’s own that is long enough');
  const nowMs = () => Date.now() + minutes * 60_000;
  const seal = createHmacSeal({ key: clusterKey.derive('querier tickets'), lifetimeMs: 0, nowMs });
  const ticket = { kind: 'search' as const, tenant: 'acme', limit: 1, spss: 1 };
  const { service, tickets } = scriptedQuerier();
  const inproc = createInprocNetwork();
  inproc.serve('querier', { doGet: (ticket, context) => service.doGet!(seal.open(ticket), context) });
  const querier = sealedQuerier(connectFlight('inproc://querier', { inproc }), clusterKey);
  for await (const _ of querier.doGet(ticketMessage.encode(ticket)));
  expect(tickets).toEqual([ticket]);
});
