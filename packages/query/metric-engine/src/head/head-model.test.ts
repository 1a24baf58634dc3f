// A head returns what a plain model does, at sizes beyond its batches, pauses and row groups. SEED=1,2 picks the seeds.
import { describe, expect, it } from '@jest/globals';
import { RandomOtlp } from '@signaldb/otlp-rows/testing/random-otlp';
import { parseSelector, type Selection } from '@signaldb/promql';
import { listLabelNames, listLabelValues, listSeries } from '../lists.ts';
import type { MetricStore, Times } from '../select/point-groups.ts';
import { seriesSourceOf } from '../series-source.ts';
import {
  type ModelSeries,
  nameOf,
  randomPoints,
  rowsOf,
  type SentPoints,
  selectFrom,
  seriesOf,
} from '../testing/head-model.ts';
import { finish, TestHead } from '../testing/test-head.ts';
import { storeOf } from '../testing/test-store.ts';
import type { OpenGeneration } from './open-generation.ts';
import { sortedRows } from './sorted-rows.ts';

const hourMs = 3_600_000;
const t0 = Date.UTC(2026, 0, 1);
const always = { startMs: t0 - 99 * hourMs, endMs: t0 + 99 * hourMs };
const range = (length: number, first = 0): number[] => Array.from({ length }, (_, i) => first + i);

/** Shows only the first difference, because a diff of all would take minutes. */
function expectSame(what: string, actual: readonly unknown[], expected: readonly unknown[]): void {
  let at = 0;
  while (at < expected.length && Object.is(actual[at], expected[at])) at++;
  if (at < Math.max(actual.length, expected.length))
    expect([what, at, actual[at], actual.length]).toEqual([what, at, expected[at], expected.length]);
}

function keyOf({ labels }: ModelSeries): string {
  let key = '';
  for (const name in labels) key += `,${name},${labels[name]}`;
  return key.slice(1);
}

/** Times and values in turn, by the labels of their series. */
async function samplesIn(store: MetricStore, selection: Selection): Promise<Map<string, unknown[]>> {
  const found = new Map<string, unknown[]>();
  for await (const batch of seriesSourceOf(store).select(selection))
    for (const { labels, timesMs, values, stale } of batch) {
      const key = labels.join();
      const samples = found.get(key) ?? [];
      for (let i = 0; i < timesMs.length; i++)
        if (timesMs[i]! >= selection.startMs && timesMs[i]! <= selection.endMs)
          samples.push(timesMs[i], stale?.[i] ? 'stale' : values[i]);
      if (samples.length > 0) found.set(key, samples);
    }
  return found;
}

/** The rows for the files have every point once: by hour, series and time. */
function checkFiles(open: OpenGeneration, sent: readonly SentPoints[], rowsMax: number): void {
  const byHour = new Map<number, unknown[]>();
  for (const group of sortedRows(open, rowsMax)) {
    if (!group) continue;
    const { hour, definitions, points, definitionOfPoint } = group;
    const ids = definitions.flatMap((batch) => batch.getChild('metric.id')!.toArray());
    const [times, values, flags] = ['time', 'value', 'flags'].map((name) => points.getChild(name)!.data[0]!.values);
    const cells = byHour.get(hour) ?? byHour.set(hour, []).get(hour)!;
    for (let row = 0; row < points.numRows; row++)
      cells.push(+ids[definitionOfPoint[row]!], Number(times[row] / 1_000_000n), flags[row] ? 'stale' : values[row]);
    expect(points.numRows).toBeLessThanOrEqual(rowsMax);
  }
  const series = seriesOf(sent.filter(({ id }) => ['m', 'n'].includes(nameOf(id))))
    .map(({ labels, samples }) => ({
      samples,
      id: +labels.id!,
      key: `${labels.__name__}${labels.Zone ?? ''} ${labels.id}`,
    }))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
  const expected = new Map<number, unknown[]>();
  for (const { id, samples } of series)
    for (const [timeMs, value] of samples) {
      const hour = Math.floor(timeMs / hourMs);
      (expected.get(hour) ?? expected.set(hour, []).get(hour)!).push(id, timeMs, value);
    }
  expect(byHour.size).toBe(expected.size);
  for (const [hour, cells] of expected) expectSame(`rows of hour ${hour}`, byHour.get(hour) ?? [], cells);
}

/** A head, and the points that it should have. */
class Trial {
  readonly #head = new TestHead();
  readonly #sent: { readonly points: SentPoints[]; readonly counts: Map<string, number> }[] = [];
  #model: ModelSeries[] | undefined;

  get model(): ModelSeries[] {
    this.#model ??= seriesOf(this.#sent.flatMap(({ points }) => points));
    return this.#model;
  }

  /** The first and the last time of `m` in the newest generation. */
  get newestBorders(): number[] {
    const points = this.#sent.at(-1)!.points.filter(({ id }) => nameOf(id) === 'm');
    const timesMs = points.flatMap(({ samples }) => samples.map(([timeMs]) => timeMs));
    return timesMs.length > 0 ? [Math.min(...timesMs), Math.max(...timesMs)] : [];
  }

  /** Adds a generation. With `rowsMax`, it is committed. Otherwise, `unlisted` arrives after queries have listed it. */
  async add(batches: SentPoints[][], { rowsMax = 0, unlisted = [] as SentPoints[] } = {}): Promise<void> {
    const counts = new Map<string, number>();
    for (const [table, own] of Map.groupBy(batches.flatMap(rowsOf), (rows) => rows.table)) {
      const count = () => this.#head.tables.get(table)?.generations.length ?? 0;
      const before = count();
      const open = await this.#head.add(
        table,
        own.map(({ batch }) => batch),
        rowsMax > 0,
      );
      counts.set(table, count() - before);
      if (rowsMax > 0 && table === 'metrics_gauge') checkFiles(open, batches.flat(), rowsMax);
      for (const rows of rowsOf(unlisted)) if (rows.table === table) await this.#head.append(open, rows.batch);
    }
    this.#sent.push({ points: batches.flat(), counts });
    this.#model = undefined;
  }

  /** Drops the oldest generation, and frees its series while `meanwhile` runs. */
  async dropOldest(meanwhile?: () => Promise<void>): Promise<void> {
    const retaining = Array.from(this.#sent.shift()!.counts, ([table, count]) => {
      const { series, generations } = this.#head.tables.get(table)!;
      generations.splice(0, count);
      return series.retain(new Uint8Array(series.idsEnd).map((_, id) => +generations.some((one) => one.has(id))));
    });
    for (const work of retaining) work.next();
    await meanwhile?.();
    retaining.forEach(finish);
    this.#model = undefined;
  }

  /** Reads in each way in which queriers do. */
  async checkSamples(selector: string, times: Times = always, usesLastOnly = false): Promise<void> {
    const matchers = parseSelector(selector);
    const selection = { matchers, ...times, usesLastOnly, seriesMax: 1e6, signal: undefined, warn() {} };
    const expected = selectFrom(this.model, matchers, times).map((one) => [keyOf(one), one.samples.flat()] as const);
    const from = usesLastOnly ? -2 : 0;
    for (const head of this.#head.readers) {
      const found = await samplesIn(storeOf([], { head }), selection);
      expect([selector, times, found.size]).toEqual([selector, times, expected.length]);
      for (const [key, samples] of expected) expectSame(key, found.get(key)?.slice(from) ?? [], samples.slice(from));
    }
  }

  async checkLists(selector: string, times: Times = always): Promise<void> {
    const matchers = parseSelector(selector);
    const series = selectFrom(this.model, matchers, times);
    const store = storeOf([], { head: this.#head.ask });
    const listing = { selectors: [matchers], ...times, seriesMax: 1e6 };
    const distinct = (of: (one: ModelSeries) => string | string[]) => [...new Set(series.flatMap(of))].sort();
    expectSame(selector, (await listSeries(store, listing)).map(String).sort(), distinct(keyOf));
    expectSame(
      selector,
      await listLabelNames(store, listing),
      distinct(({ labels }) => Object.keys(labels)),
    );
    for (const name of ['id', 'pod', '__name__', 'le'])
      expectSame(
        selector,
        await listLabelValues(store, listing, name),
        distinct(({ labels }) => labels[name] ?? []),
      );
  }
}

const names = ['="m"', '=~"m|n|c_total"', '=~"[mnc].*"', '=~"h_.+|m"', '="h_bucket"', '=~"[^t].*"'];
const filters = [
  'pod="p0"',
  'pod=~"p1|p6"',
  'pod=~"p[0-3]"',
  'pod!="p2"',
  'Zone=""',
  'Zone=~".+"',
  'id!~".*[05]"',
  'le=""',
];

describe.each(process.env.SEED?.split(',').map(Number) ?? [1])('a head with SEED=%d', (seed) => {
  it('has each of many series', async () => {
    const [random, trial] = [new RandomOtlp(seed), new Trial()];
    const scrape = (ids: number[], timeMs: number) => ids.map((id) => randomPoints(random, id, [timeMs]));
    const ids = range(34_000);
    await trial.add([scrape(ids, t0)], { rowsMax: 131_072 });
    await trial.add([scrape(range(5000, 30_000), t0 + 30_000)]);
    await trial.checkSamples('m{pod!="p3"}');
    // The first has just few enough candidates for a list to visit all of them.
    await trial.checkLists(`{id=~"${range(8600).join('|')}"}`);
    await trial.checkLists('{id=~".*0"}');
    await trial.dropOldest();
    // These get freed ids. Each has a label of its own, which gives more columns than one batch of definitions has.
    await trial.add(
      range(9).map((i) => scrape(range(50, 50_000 + 50 * i), t0)),
      { rowsMax: 1000 },
    );
    await trial.checkSamples('{id=~".+"}', always, true);
  });

  it('has each of many samples', async () => {
    const [random, trial] = [new RandomOtlp(seed), new Trial()];
    const scrapes = (ids: number[], seconds: number[]) =>
      ids.map((id) =>
        randomPoints(
          random,
          id,
          seconds.map((second) => t0 + 1000 * second),
        ),
      );
    await trial.add([scrapes(range(8), range(300, -128))], { rowsMax: 1000 });
    await trial.add([scrapes(range(9, 3), range(16_400, 200))]);
    await trial.checkSamples('m');
    await trial.checkSamples('h_count');
  });

  it('follows commits, late samples and churn', async () => {
    const [random, trial] = [new RandomOtlp(seed), new Trial()];
    let slot = 0;
    const nextMs = () => t0 + 1000 * slot++ + random.pick([0, 0, 0, 0, 0, 0, -hourMs / 2, -3 * hourMs]);
    for (let round = 0; round < 10; round++) {
      const ids = [0, 1, 2, 97, 194, 679, ...range(30, 3 + 6 * round)];
      const batch = () => {
        const [timesMs, share] = [[nextMs(), ...random.many(2, nextMs)], random.next()];
        return ids.filter(() => random.next() < share).map((id) => randomPoints(random, id, timesMs));
      };
      const add = () => trial.add(range(3).map(batch), round % 2 === 0 ? { rowsMax: 17 } : { unlisted: batch() });
      await (round < 3 ? add() : trial.dropOldest(add));
      // Generations and their batches are skipped by their first and last times.
      for (const timeMs of trial.newestBorders) {
        await trial.checkSamples('m', { startMs: timeMs, endMs: timeMs });
        await trial.checkLists('m', { startMs: timeMs, endMs: timeMs });
      }
      for (let i = 0; i < 6; i++) {
        const selector = `{${[`__name__${random.pick(names)}`, ...random.many(2, () => random.pick(filters))]}}`;
        const border = () => random.pick(random.pick(trial.model).samples)[0] + random.pick([-1, 0, 0, 1]);
        const borders = [border(), border()];
        const times = i === 0 ? always : { startMs: Math.min(...borders), endMs: Math.max(...borders) };
        await trial.checkSamples(selector, times, i % 2 === 1);
        await trial.checkLists(selector, times);
      }
    }
  });
});
