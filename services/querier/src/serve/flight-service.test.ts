import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import type { CallContext } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { divideTimes, queryStream, ticketMessage } from '@signaldb/protocol';
import { MemoryBudget } from '@signaldb/runtime';
import { taskOf } from '@signaldb/runtime/scheduler';
import { querierConfig } from '../config.ts';
import { createFlightService, type FlightServiceOptions } from './flight-service.ts';
import { QuerySlots } from './query-slots.ts';

it('counts a query as ended when its caller stops reading', async () => {
  const ends: string[] = [];
  const service = createFlightService({
    config: querierConfig.parse({}),
    guard: new MemoryBudget({ services: ['querier'] }).guard,
    metrics: { started: () => (end: string) => ends.push(end) },
    sql: {
      restrictedTo() {
        return this;
      },
      async *query() {
        for (;;) yield {};
      },
    },
  } as unknown as FlightServiceOptions);
  const ticket = ticketMessage.encode({ kind: 'sql', tenant: 'default', sql: 'SELECT 1' });
  const { signal } = new AbortController();
  for await (const _ of service.doGet!(ticket, { signal } as CallContext)) break;
  expect(ends).toEqual(['refused']);
});

it('tells the client of a query that is ended for its memory which setting helps', async () => {
  let usedBytes = 0;
  const process = { bytes: () => usedBytes, heapShare: () => 0, collectGarbage() {}, releaseFreed() {} };
  const { guard } = new MemoryBudget({ services: ['querier'], bytesMax: 2 ** 30, process });
  const service = createFlightService({
    config: querierConfig.parse({}),
    guard,
    metrics: { started: () => () => {} },
    forClients: (text: string) => text,
    async answer(_ticket: unknown, { signal }: { signal: AbortSignal }) {
      usedBytes = 2 ** 30;
      setImmediate(() => guard.check());
      await once(signal, 'abort');
      throw new Error('aborted');
    },
  } as unknown as FlightServiceOptions);
  const ticket = ticketMessage.encode({ kind: 'trace', tenant: 'default', traceId: '1'.repeat(32) });
  const { signal } = new AbortController();
  const messages = service.doGet!(ticket, { signal } as CallContext);
  await expect(messages[Symbol.asyncIterator]().next()).rejects.toMatchObject({
    code: Status.RESOURCE_EXHAUSTED,
    details: expect.stringContaining('(setting memory.bytesMax), and this query used the most'),
  });
});

it.each([
  ['another tenant', { tenant: 'other' }],
  ['further tenants', { otherTenants: ['other'] }],
  ['SQL', { kind: 'sql', sql: 'SELECT 1' }],
])('answers a stream of queries until it has a ticket for %s', async (_, change) => {
  const answered: string[] = [];
  const service = createFlightService({
    config: querierConfig.parse({}),
    guard: new MemoryBudget({ services: ['querier'] }).guard,
    metrics: { started: () => () => {} },
    async answer({ q }: { q: string }) {
      answered.push(q);
      return [];
    },
  } as unknown as FlightServiceOptions);
  const ticketOf = (more: object) =>
    ticketMessage.encode({ kind: 'promql', tenant: 'default', q: '3', startMs: 0, endMs: 0, ...more });
  async function* requests() {
    yield { appMetadata: queryStream.encode({ tenant: 'default', streamOf: 'promql' }) };
    for (const more of [{ q: '1' }, { q: '2' }, change]) yield { appMetadata: ticketOf(more) };
  }
  const responses = service.doExchange!(requests(), { signal: new AbortController().signal } as CallContext);
  const readAll = async () => {
    for await (const _ of responses);
  };
  await expect(readAll()).rejects.toMatchObject({ code: Status.PERMISSION_DENIED });
  expect(answered).toEqual(['1', '2']);
});

it('offers no division of a query while heavy ones wait for a slot', async () => {
  const config = querierConfig.parse({});
  const slots = new QuerySlots(config, 1);
  const metrics = { started: () => () => {} };
  const service = createFlightService({
    config,
    slots,
    metrics,
    divide: async () => [5n],
  } as unknown as FlightServiceOptions);
  const { signal } = new AbortController();
  async function borders() {
    const body = divideTimes.request.encode({ tenant: 'a', signal: 'logs', start: 0n, end: 10n, parts: 2 });
    const results = service.doAction!({ type: divideTimes.type, body }, { signal } as CallContext);
    return divideTimes.result.parse((await results[Symbol.asyncIterator]().next()).value).borders;
  }
  const ended = Promise.withResolvers<void>();
  const runHeavy = () =>
    slots.run({ kind: 'promql', tenant: 'a', q: 'up' }, { signal, limitMs: 60_000 }, (own) =>
      taskOf(own).runElsewhere(() => ended.promise),
    );
  const running = [runHeavy()];
  await nextTurn();
  expect(await borders()).toEqual([5n]);
  running.push(runHeavy());
  await nextTurn();
  expect(await borders()).toEqual([]);
  ended.resolve();
  await Promise.all(running);
  expect(await borders()).toEqual([5n]);
});
