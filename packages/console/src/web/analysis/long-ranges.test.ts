import { expect, it } from '@jest/globals';
import { countQueue, orLastDay } from './long-ranges.ts';
import { loadNeighbours } from './sampled-calls.ts';
import { findTraces, type Source, spanSteps } from './source.ts';

const nextTurn = () => new Promise((resolve) => setTimeout(resolve));
const day = 86_400;
const month = { fromMs: 0, toMs: 30 * day * 1000 };

it('sends counts over weeks two at a time, also after a failure, and other queries at once', async () => {
  const sent = new Map();
  const get = (_: string, { q }: Record<string, unknown>) =>
    new Promise((_, reject) => sent.set(String(q).split('\n')[0], reject));
  const queued = countQueue();
  const source = () => queued({ ...month, get } as Source);
  const first = spanSteps(source(), 'first', day);
  for (const q of ['second', 'third', 'fourth']) void spanSteps(source(), q, day);
  void spanSteps({ ...source(), toMs: day * 1000 }, 'short', 60);
  void findTraces(source(), 'search', 1);
  void spanSteps(source(), 'rolled up\nwith(scan=false)', day);
  await nextTurn();
  expect([...sent.keys()]).toEqual(['first', 'second', 'short', 'search', 'rolled up']);
  sent.get('first')(new Error('too slow'));
  await expect(first).rejects.toThrow('too slow');
  await nextTurn();
  expect([sent.has('third'), sent.has('fourth')]).toEqual([true, false]);
});

it.each([
  [30, false, 0],
  [30, true, 29],
  [2, true, 0],
])('loads %d days, with a missed deadline: %s, from day %d on', async (days, isLate, firstDay) => {
  const deadline = new AbortController();
  const toMs = days * day * 1000;
  const sourceOf = (signal: AbortSignal) =>
    ({ fromMs: 0, toMs, get: () => nextTurn().then(() => signal.throwIfAborted()) }) as Source;
  const load = (source: Source) => source.get('', {}).then(() => ({ fromMs: source.fromMs }));
  const loading = orLastDay(sourceOf, load, { signal: new AbortController().signal, deadline: deadline.signal });
  if (isLate) deadline.abort();
  const fromMs = firstDay * day * 1000;
  expect(await loading).toEqual({ fromMs, sample: firstDay ? [{ fromMs, toMs }] : [] });
});

it.each(['web', 'stopped', 'early'] as const)(
  'reads the calls of a busy month within a minute of the last request of %s',
  async (name) => {
    const lastSeconds = { web: 30 * day, stopped: 20 * day + 12_345, early: 10 * day + 1 };
    // Each service has 1,000 requests a second.
    const get = async (path: string, { start, end, step }: Record<string, unknown>) => {
      if (!path.endsWith('query_range')) return {};
      const seconds = Number.parseInt(String(step), 10);
      const [first, last] = [Math.floor(Number(start) / seconds), Math.ceil(Number(end) / seconds)];
      const series = Object.entries(lastSeconds).map(([stringValue, until]) => ({
        labels: [{ key: 'resource.service.name', value: { stringValue } }],
        samples: Array.from({ length: last - first + 1 }, (_, i) => ({
          timestampMs: (first + i) * seconds * 1000,
          value: 1000 * Math.max(0, Math.min(seconds, until - (first + i - 1) * seconds)),
        })),
      }));
      return { series };
    };
    const { period } = await loadNeighbours({ ...month, get } as Source, name, day / 2);
    expect(period!.fromMs).toBeLessThan(lastSeconds[name] * 1000);
    expect(period!.toMs).toBeGreaterThanOrEqual(lastSeconds[name] * 1000);
    expect(period!.toMs - period!.fromMs).toBeLessThanOrEqual(60_000);
    expect(period!.toMs - period!.fromMs).toBeGreaterThanOrEqual(10_000);
  },
);
