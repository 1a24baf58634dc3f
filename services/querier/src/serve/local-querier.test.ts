import { expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { parsePromqlResult, referTo, ruleOrigin } from '@signaldb/protocol';
import { createLogger, MemoryBudget } from '@signaldb/runtime';
import { querierConfig, withMemory } from '../config.ts';
import type { FlightServiceOptions } from './flight-service.ts';
import { createLocalQuerier } from './local-querier.ts';
import { QuerySlots } from './query-slots.ts';
import { RunningQueries } from './running-queries.ts';

const ticket = { kind: 'promql', tenant: 'default', q: '1', startMs: 0, endMs: 0 } as const;
const limits = { signal: new AbortController().signal, timeoutMs: 60_000, tooLong: 'the caller’s limit' };
const stuck = () => new Promise<never>(() => {});

function querierOf(answer: FlightServiceOptions['answer'], queryTimeoutMs = 120_000) {
  const memory = new MemoryBudget({ services: ['querier'] });
  const ends: string[] = [];
  const running = new RunningQueries();
  const config = withMemory(querierConfig.parse({ queryTimeoutMs, teamQueriesMax: 2 }), memory);
  const querier = createLocalQuerier({
    config,
    slots: new QuerySlots(config, 2),
    answer,
    running,
    guard: memory.guard,
    metrics: { started: () => (end) => void ends.push(end) },
    logger: createLogger({ name: 'test', level: 'silent' }),
    forClients: (text) => text,
  });
  return { querier, ends, running };
}

it('passes the result by reference, with its outcome', async () => {
  const result = { type: 'scalar', value: 1, warnings: [], infos: [] };
  const { querier, ends } = querierOf(async (_, { outcome }) => {
    outcome.addReason('a writer is unavailable');
    return referTo(result);
  });
  const { batches, outcome } = await querier.answer(ticket, limits);
  expect(parsePromqlResult(batches)).toBe(result);
  expect(outcome).toMatchObject({ status: 'PARTIAL', reasons: ['a writer is unavailable'] });
  expect(ends).toEqual(['partial']);
});

it.each([
  [5, 120_000, 'the caller’s limit'],
  [60_000, 5, 'the query took longer than 5 ms (setting querier.queryTimeoutMs)'],
])('ends a query that ignores its signal at the earlier of %d and %d ms', async (timeoutMs, ownMs, details) => {
  const answer = querierOf(stuck, ownMs).querier.answer(ticket, { ...limits, timeoutMs });
  await expect(answer).rejects.toMatchObject({ code: Status.DEADLINE_EXCEEDED, details });
});

it.each([
  ['before', AbortSignal.abort],
  ['after', () => AbortSignal.timeout(5)],
])('is cancelled %s its start', async (_, signalOf) => {
  const answer = querierOf(stuck).querier.answer(ticket, { ...limits, signal: signalOf() });
  await expect(answer).rejects.toMatchObject({ code: Status.CANCELLED });
});

it('runs few queries of each team at once, and all others', async () => {
  const started: unknown[] = [];
  const gate = Promise.withResolvers<[]>();
  const { querier } = querierOf(({ origin }) => {
    started.push(origin?.share);
    return gate.promise;
  });
  const ofAccounts = ['shop', 'bank', ''].map((share) => ({ id: share, account: '', owner: '', share }));
  const origins = [...ofAccounts, ruleOrigin('Down', 'shop')];
  const own = () => ({ ...limits, signal: new AbortController().signal });
  const results = origins.flatMap((origin) => [1, 2, 3].map(() => querier.answer({ ...ticket, origin }, own())));
  await new Promise((resolve) => setImmediate(resolve));
  expect(origins.map(({ share }) => started.filter((one) => one === share).length)).toEqual([2, 2, 3, 3]);
  gate.resolve([]);
  expect(await Promise.all(results)).toHaveLength(12);
});

it('hides a fault of the program', async () => {
  const { querier, ends } = querierOf(() => Promise.reject(new TypeError('secret')));
  await expect(querier.answer(ticket, limits)).rejects.toThrow('the reason is in the log output');
  expect(ends).toEqual(['failed']);
});

it('lists queries by their owner, and cancels one of them with its later tickets', async () => {
  const { querier, running } = querierOf(stuck);
  const ofAda = { ...ticket, origin: { id: 'q', account: 'ada', owner: 'a' } };
  const ends = [ofAda, ticket].map((one) => querier.answer(one, limits).catch(({ code }) => code));
  expect(running.list({ owner: 'a' })).toMatchObject([{ id: 'q', account: 'ada', language: 'promql', text: '1' }]);
  expect(running.cancel({ tenant: 'default', queryId: 'q' })).toBe(1);
  await expect(querier.answer(ofAda, limits)).rejects.toMatchObject({ code: Status.CANCELLED });
  const others = running.list({});
  expect(others).toMatchObject([{ account: '' }]);
  running.cancel({ tenant: 'default', queryId: others[0]!.id });
  expect(await Promise.all(ends)).toEqual([Status.CANCELLED, Status.CANCELLED]);
});
