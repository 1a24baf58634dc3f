import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it } from '@jest/globals';
import { GrpcError, Status } from '@signaldb/grpc';
import { cancelQuery, type ServiceEntry } from '@signaldb/protocol';
import { orAborted } from '@signaldb/runtime/async';
import { type Querier, runAction } from './querier-pool.ts';
import { type ReachableQueriers, watchQueriers } from './reachable-queriers.ts';

const refused = new GrpcError(Status.UNAVAILABLE, 'No connection established. Last error: connect ECONNREFUSED');
const closing = new GrpcError(Status.UNAVAILABLE, 'The server is closing');
const silent = new GrpcError(Status.DEADLINE_EXCEEDED, 'no response');
const noStore = new GrpcError(Status.UNAVAILABLE, 'the tables can’t be read now');

let source: ReachableQueriers;
afterEach(() => source.close());

/** `failures` has the error of each listed querier's requests. Those that refuse connections fail their pings too. */
async function setUp(first: Record<string, GrpcError | undefined>, waitMsMax = 60_000, togetherMs = 60_000) {
  let failures = first;
  let notify = () => {};
  const asked: string[] = [];
  const querierAt = (location: string): Querier => ({
    location,
    async *doGet() {},
    async *doAction(_, call) {
      asked.push(location);
      if (location === 'hanging') await orAborted(new Promise(() => {}), call!.signal!);
      if (failures[location]) throw failures[location];
      yield cancelQuery.result.encode({ cancelled: 1 });
    },
  });
  source = watchQueriers({
    membership: {
      services: () => Object.keys(failures).map((location) => ({ location }) as ServiceEntry),
      onChange(listener) {
        notify = listener as () => void;
        return () => {};
      },
    },
    listed: { queriers: () => Object.keys(failures).map(querierAt) },
    async ping(location) {
      if (failures[location] === silent) throw silent;
      if (failures[location] === refused || !(location in failures)) throw refused;
    },
    silenceCheckMs: 1,
    check: async (location) => failures[location] && Promise.reject(failures[location]),
    togetherMs,
    waitMsMax,
  });
  await setImmediate();
  return {
    asked,
    ask: (limits = {}) => runAction(source, cancelQuery, { tenant: 'a', queryId: 'q' }, limits),
    change(next: typeof failures) {
      failures = next;
      notify();
    },
  };
}

describe('the queriers of a router', () => {
  it('get no request before they can be reached, and none after they have closed their port', async () => {
    const { asked, ask, change } = await setUp({ starting: refused, stopping: undefined, other: undefined });
    change({ starting: refused, stopping: refused, other: undefined });
    await ask();
    await ask();
    expect(asked).toEqual(['stopping', 'other', 'other']);
  });

  it('take over the request of one that has vanished without closing its connection', async () => {
    const { asked, ask, change } = await setUp({ hanging: undefined, other: undefined });
    const result = ask();
    await setImmediate();
    change({ other: undefined });
    expect([await result, asked]).toEqual([[{ cancelled: 1 }], ['hanging', 'other']]);
  });

  it('take over from one that hangs, before its lease has expired', async () => {
    const { asked, ask, change } = await setUp({ hanging: undefined, other: undefined });
    change({ hanging: silent, other: undefined });
    await ask();
    await ask();
    expect(asked).toEqual(['hanging', 'other', 'other']);
  });

  it('get the refreshes of their queries, unless they have far more than the others', async () => {
    await setUp({ a: undefined, b: undefined, c: undefined });
    const begin = (q: string, endMs: number, all = source.queriers()) =>
      source.affinity!.choose(all, { kind: 'promql', tenant: 't', q, startMs: 0, endMs });
    const panels = (endMs: number, all: readonly Querier[]) =>
      Array.from({ length: 20 }, (_, i) => {
        using choice = begin(`metric_${i}`, endMs, all);
        return choice.queriers[0]!.location;
      });
    const first = panels(1, source.queriers());
    expect(new Set(first).size).toBe(3);
    expect(panels(2, source.queriers().toReversed())).toEqual(first);
    const atOnce = Array.from({ length: 60 }, () => begin('up', 1).queriers[0]!.location);
    expect(atOnce.filter((location) => location === atOnce[0]).length).toBeLessThan(30);
  });

  it.each([
    ['none is listed', {}],
    ['none can be reached', { old: refused }],
  ])('are awaited if %s, and a shutdown waits for that', async (_, failures) => {
    const { asked, ask, change } = await setUp(failures);
    const result = ask();
    await setImmediate();
    const drained = source.inFlight.drained(60_000).then(() => asked.at(-1));
    change({ replacement: undefined });
    expect(await result).toEqual([{ cancelled: 1 }]);
    expect(await drained).toBe('replacement');
  });

  it.each([
    ['they have been unavailable for long', 0, {}],
    ['the request’s time is over', 60_000, { timeoutMs: 1 }],
    ['its client has left', 60_000, { signal: AbortSignal.abort() }],
  ])('are not awaited if %s', async (_, waitMsMax, limits) => {
    const { ask } = await setUp({ old: refused }, waitMsMax);
    await expect(ask(limits)).rejects.toThrow('connection refused');
  });

  it('get no request before they can answer it, unless there is no other', async () => {
    const { ask, change } = await setUp({ old: undefined }, 60_000, 0);
    change({ starting: noStore, old: undefined });
    await setImmediate();
    expect(source.queriers().map(({ location }) => location)).toEqual(['old']);
    change({ starting: noStore });
    await expect(ask()).rejects.toBe(noStore);
  });

  it('are not awaited if one of them has given a reason', async () => {
    const { asked, ask } = await setUp({ a: noStore, b: closing });
    await expect(ask()).rejects.toBe(noStore);
    expect(asked).toEqual(['a', 'b']);
  });

  it('get a request that ends them only a few times', async () => {
    const { asked, ask } = await setUp({ a: closing });
    await expect(ask()).rejects.toBe(closing);
    expect(asked).toEqual(['a', 'a', 'a']);
  });
});
