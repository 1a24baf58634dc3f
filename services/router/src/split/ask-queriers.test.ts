import { expect, it, jest } from '@jest/globals';
import { GrpcError, Status } from '@signaldb/grpc';
import type { Ticket } from '@signaldb/protocol';
import type { Querier } from '../querier-pool.ts';
import { askQueriers } from './ask-queriers.ts';

const failing = (message: string) =>
  async function* () {
    yield await Promise.reject(new GrpcError(Status.DATA_LOSS, message));
  };

it.each([
  ['{} | rate()', [['division_failed', expect.stringContaining('no borders')]]],
  ['an invalid query', []],
])('runs %s whole if it cannot be divided, and reports %j', async (q, reports) => {
  const querier = {
    location: 'grpc://a',
    doAction: failing('no borders'),
    doGet: failing('whole'),
  } as unknown as Querier;
  const onFallback = jest.fn();
  const source = { queriers: () => [querier, querier], splitAfterMs: 0, onFallback };
  const ticket: Ticket = { kind: 'metrics', tenant: 'a', q, start: 0n, end: 90n, step: 1n, limit: 1, exemplars: 0 };
  const options = { signal: new AbortController().signal, timeoutMs: 60_000 };
  await expect(askQueriers(source, ticket, options)).rejects.toThrow('whole');
  expect(onFallback.mock.calls).toEqual(reports);
});

it('plans the parts of a slow PromQL query only if its range is over half an hour', async () => {
  const planned = Promise.withResolvers<void>();
  const doAction = jest.fn(failing('no borders'));
  async function* doGet() {
    await planned.promise;
    yield* failing('whole')();
  }
  const querier = { location: 'grpc://a', doAction, doGet } as unknown as Querier;
  const source = { queriers: () => [querier, querier], splitAfterMs: 1 };
  const options = { signal: new AbortController().signal, timeoutMs: 60_000 };
  const over = (minutes: number): Ticket => ({
    kind: 'promql',
    tenant: 'a',
    q: 'up',
    startMs: 0,
    endMs: minutes * 60_000,
    stepMs: 15_000,
  });
  await Promise.allSettled([
    askQueriers(source, over(30), options),
    askQueriers({ ...source, onFallback: () => planned.resolve() }, over(31), options),
  ]);
  expect(doAction).toHaveBeenCalledTimes(1);
});
