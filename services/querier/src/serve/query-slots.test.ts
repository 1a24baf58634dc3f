import { setImmediate } from 'node:timers/promises';
import { afterEach, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { type DescribedTicket, ruleOrigin } from '@signaldb/protocol';
import { QuerySlots } from './query-slots.ts';

const [small, medium, long] = [0, 500, 100_000];

const claims: Disposable[] = [];
afterEach(() => {
  for (const claim of claims.splice(0)) claim[Symbol.dispose]();
});

function withOneSlot() {
  const slots = new QuerySlots({ teamQueriesMax: 2, queryTimeoutMs: 60_000 }, 1);
  const gates = new Map<string, () => void>();
  /** Works for a time, and then runs until `end` is called. The names of one panel differ only in numbers. */
  async function ask(name: string, workMs: number, more: Partial<DescribedTicket> = {}, limitMs = 60_000) {
    const stop = new AbortController();
    const origin = { id: name, account: '', owner: '', share: '' };
    const ticket = { kind: 'promql', tenant: 'a', q: name, origin, ...more };
    using claim = slots.claim({ ticket, signal: stop.signal, limitMs, abort: (why) => stop.abort(why), onSlot() {} });
    claims.push(claim);
    await claim.enterTeam();
    for (const ms of [Math.min(workMs, medium), workMs]) {
      claim.task.follow(stop.signal).usedMs = ms;
      await claim.task.nextSlice();
    }
    await new Promise<void>((resolve) => gates.set(name, resolve));
  }
  async function running() {
    for (let i = 0; i < 100; i++) await setImmediate();
    return [...gates.keys()].sort();
  }
  function end(name: string) {
    gates.get(name)!();
    gates.delete(name);
  }
  return { slots, ask, running, end };
}

it('lets small and medium queries pass long ones, which go on where they have paused', async () => {
  const { slots, ask, running, end } = withOneSlot();
  for (const name of ['a1', 'a2', 'b', 'c', 'd']) void ask(name, long);
  expect([await running(), slots.hasWaiting]).toEqual([['a1', 'b', 'c'], true]);
  void ask('a3', small);
  void ask('a4', medium);
  void ask('a5', medium);
  expect(await running()).toEqual(['a1', 'a3', 'a4', 'b', 'c']);
  for (const name of await running()) end(name);
  expect([await running(), slots.hasWaiting]).toEqual([['a2', 'a5', 'd'], false]);
});

it('rejects a query that gets no slot in time', async () => {
  const { ask, running } = withOneSlot();
  void ask('a1', long);
  await running();
  await expect(ask('a2', long, {}, 1)).rejects.toMatchObject({ code: Status.RESOURCE_EXHAUSTED });
});

it('rejects a rule before its runner gives up', async () => {
  const { ask, running } = withOneSlot();
  const ofRule = { origin: ruleOrigin('slow', '', { limitMs: 2 }) };
  void ask('a1', long, ofRule);
  await running();
  await expect(ask('a2', long, ofRule, 3_600_000)).rejects.toMatchObject({ code: Status.RESOURCE_EXHAUSTED });
});

it('gives no slot to the reads of a query that has ended', async () => {
  const { slots, ask, running } = withOneSlot();
  const ticket = { kind: 'promql', tenant: 'a', q: 'a1' };
  const ended = slots.claim({ ticket, signal: new AbortController().signal, limitMs: 1000, abort() {}, onSlot() {} });
  ended[Symbol.dispose]();
  ended.task.usedMs = medium;
  await ended.task.nextSlice();
  void ask('a2', medium);
  expect(await running()).toEqual(['a2']);
});

it('leaves a team its places while its heavy queries wait', async () => {
  const { ask, running } = withOneSlot();
  const ofShop = { origin: { id: '', account: '', owner: '', share: 'shop' } };
  for (const name of ['a1', 'a2', 'a3']) void ask(name, long, ofShop);
  await running();
  for (const name of ['b1', 'b2']) void ask(name, small, ofShop);
  expect(await running()).toEqual(['a1', 'b1']);
});

it('runs the long rules of a group in order, beside other groups, lighter rules and people', async () => {
  const { slots, ask, running } = withOneSlot();
  const rule = (name: string, ms: number, group: string) =>
    void ask(name, ms, { origin: ruleOrigin(name, '', { group }) });
  for (const name of ['report a', 'report b', 'report c']) rule(name, long, 'reports');
  rule('medium', medium, 'reports');
  rule('other', long, 'alerts');
  void ask('panel', long);
  expect([await running(), slots.hasWaiting]).toEqual([['medium', 'other', 'panel', 'report a'], false]);
});

it("lets no part of another querier's query wait, because that query holds a slot there", async () => {
  const { ask, running } = withOneSlot();
  void ask('a1', long);
  await running();
  void ask('a2', long, { thread: 0 });
  await running();
  void ask('a3', small, { thread: 0 });
  await expect(ask('a4', medium, { thread: 0 }, 3_600_000)).rejects.toMatchObject({ code: Status.RESOURCE_EXHAUSTED });
  expect(await running()).toEqual(['a1', 'a2', 'a3']);
});
