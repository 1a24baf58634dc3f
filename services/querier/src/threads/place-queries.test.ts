import { setImmediate, setTimeout } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { encodePromqlResult } from '@signaldb/protocol';
import type { AnsweredTicket, Answers, QueryRun } from '../query/answers.ts';
import { Outcome } from '../query/outcome.ts';
import { type PlacementOptions, QueryPlacement } from './place-queries.ts';

/** The query `long` keeps the main thread busy until it is cancelled, or a thread has failed to start. */
function open({ canStart = true } = {}) {
  const events: string[] = [];
  const tags = async ({ q }: { q: string }, { signal }: QueryRun) => {
    events.push(`main ${q}`);
    while (q.includes('long') && !events.includes('no thread')) await setImmediate(undefined, { signal });
    return [];
  };
  const pool: PlacementOptions['pool'] = {
    size: 2,
    isReady: () => canStart,
    leastBusy: () => events.length % 2,
    async start() {
      if (canStart) return;
      events.push('no thread');
      throw new Error('no thread');
    },
    async answer(index) {
      events.push(`thread ${index}`);
      return { batches: [], outcome: { ...new Outcome().summary, reasons: ['a gap in /data'] } };
    },
  };
  const answers = { tags, metrics: tags } as unknown as Answers;
  const divide = () => Promise.reject(new Error('no catalog'));
  const onFallback = (reason: string, cause: string) => void events.push(`${reason} ${cause}`);
  const placement = new QueryPlacement({ answers, pool, divide, afterMs: 1, onFallback });
  async function ask(q: string, start = 0n, end = 1000n, kind = 'tags') {
    const outcome = new Outcome((text) => text.replace('/data', '…'));
    const ticket = { kind, tenant: 'a', q, start, end, step: 1n, limit: 1 } as AnsweredTicket;
    await placement.answer(ticket, { outcome, signal: new AbortController().signal });
    return outcome.reasons;
  }
  return { events, ask };
}

it('leaves a short query on the main thread', async () => {
  const { events, ask } = open();
  expect([await ask('short'), events]).toEqual([[], ['main short']]);
});

it('moves a long query to a thread, and sends its refresh there at once', async () => {
  const { events, ask } = open();
  expect(await ask('long')).toEqual(['a gap in …']);
  await ask('long', 10n, 1010n);
  expect(events).toEqual(['main long', 'thread 1', 'thread 1']);
  await ask('long', 990n, 1000n);
  expect(events[3]).toBe('main long');
});

it('continues on the main thread if no thread can start', async () => {
  const { events, ask } = open({ canStart: false });
  expect([await ask('long'), events]).toEqual([[], ['main long', 'no thread']]);
});

it.each([
  ['{ name = "long" } | rate()', ['division_failed Error: no catalog']],
  ['long, and invalid', []],
])('runs %s whole if it cannot be divided, and reports %j', async (q, reports) => {
  const { events, ask } = open();
  await ask(q, 0n, 1000n, 'metrics');
  expect(events).toEqual([`main ${q}`, ...reports, 'thread 1']);
});

it.each([
  [600, 0, ['main']],
  [600, 5000, ['main']],
  [1300, 0, ['main', 'thread']],
  [1300, Infinity, ['main']],
])('runs PromQL whose plan shows %d ms, and %d undivided, in %j', async (plannedMs, undividedMs, expected) => {
  const places: string[] = [];
  const planned = Promise.withResolvers<void>();
  async function promql(_: unknown, { signal, onPlanned }: QueryRun) {
    places.push('main');
    onPlanned!(plannedMs, undividedMs);
    if (undividedMs === Infinity) planned.resolve();
    const isPlaced = planned.promise.then(() => setTimeout(60, true));
    while (expected.length > 1 || !(await Promise.race([isPlaced, false]))) await setImmediate(undefined, { signal });
    return [];
  }
  const pool: PlacementOptions['pool'] = {
    size: 2,
    isReady: () => false,
    leastBusy() {
      planned.resolve();
      return 0;
    },
    start: async () => {},
    async answer() {
      places.push('thread');
      return { batches: [], outcome: new Outcome().summary };
    },
  };
  const answers = { promql } as unknown as Answers;
  const placement = new QueryPlacement({ answers, pool, divide: async () => [], afterMs: undefined, onFallback() {} });
  const ticket: AnsweredTicket = { kind: 'promql', tenant: 'a', q: 'up', startMs: 0, endMs: 0 };
  await placement.answer(ticket, { outcome: new Outcome(), signal: new AbortController().signal });
  expect(places).toEqual(expected);
});

it('moves a query that waits after its estimate to warm threads before it continues', async () => {
  const events: string[] = [];
  async function log_metrics({ q }: { q: string }, { signal, onPlanned }: QueryRun) {
    await onPlanned!(q.includes('first') ? 5000 : 600);
    signal.throwIfAborted();
    events.push('main');
    return [];
  }
  const pool: PlacementOptions['pool'] = {
    size: 2,
    isReady: () => true,
    leastBusy: () => 0,
    start: async () => {},
    async answer(index) {
      events.push(`thread ${index}`);
      return { batches: encodePromqlResult({ type: 'matrix', series: [], warnings: [], infos: [] }), outcome };
    },
  };
  const outcome = new Outcome().summary;
  const answers = { log_metrics } as unknown as Answers;
  const divide = () => setTimeout(20, [500_000_000_000n]);
  const placement = new QueryPlacement({ answers, pool, divide, afterMs: undefined, onFallback() {} });
  const steps = { start: 0n, end: 1_000_000_000_000n, stepNs: 1_000_000_000n, seriesMax: 10, isPartialAllowed: false };
  for (const app of ['first', 'second']) {
    const ticket: AnsweredTicket = { kind: 'log_metrics', tenant: 'a', q: `rate({app="${app}"}[1s])`, ...steps };
    await placement.answer(ticket, { outcome: new Outcome(), signal: new AbortController().signal });
  }
  expect(events).toEqual(['thread 1', 'thread 0', 'thread 1', 'thread 0']);
});
