import { describe, expect, it } from '@jest/globals';
import { bytesReader } from '@signaldb/parquet';
import { policyOf } from '@signaldb/query-kit/policy';
import { selectorCases, selectorRows } from '@signaldb/query-kit/testing/selector-cases';
import { type Metrics, type MetricsRange, parseMetricsQuery } from '@signaldb/traceql';
import { type PlainSpan, type PlainTrace, seededRandom } from '@signaldb/traceql/reference';
import { buildCalls } from './calls/build-calls.ts';
import { openCalls } from './calls/builder.ts';
import { type CallSegment, hourNs, mergeCalls, readCalls } from './calls/format.ts';
import { fitsCalls } from './calls/select-pairs.ts';
import { evaluateCalls } from './evaluate-calls.ts';
import { evaluateMetrics } from './evaluate-metrics.ts';
import { fileOfGroup } from './run/span-file.ts';
import { plainSpan, spanIdOf } from './testing/plain-span.ts';
import { storeTraces } from './testing/store-traces.ts';

const random = seededRandom(7);
const baseHour = 480_000;
const at = (minutes: number) => BigInt(baseHour) * hourNs + (BigInt(minutes) * hourNs) / 60n;
const store = (traces: readonly PlainTrace[]) => storeTraces(traces, { groups: 2, random });
const traceOf = (spans: PlainSpan[], number = 0): PlainTrace => ({ traceId: spanIdOf(number + 1).repeat(2), spans });

/** Spans start on whole hours too. Some parents are in the hour before or after, missing, or sent twice. */
const traces = Array.from({ length: 80 }, (_, trace) => {
  const minute = 10 * random(30);
  const spans = [1, 2, 3, 4].map((number) =>
    plainSpan(number, {
      ...(number > 1 && { parentSpanId: spanIdOf(1 + random(5)) }),
      startNs: at(minute + 10 * random(4)),
      kind: 1 + random(3),
      status: 2 * random(2),
      attributes: [{}, { 'server.port': 80n }, { 'server.port': '80' }, { 'server.port': 0.5 }][random(4)]!,
      resource: { 'service.name': `s${random(3)}`, team: ['red', 'blue'][random(2)]! },
    }),
  );
  return traceOf([...spans, ...spans.slice(0, random(2))], trace);
});

const segmentOf = (bytes: Uint8Array | undefined, hours: number[], base = hours[0]!): CallSegment => ({
  ...{ baseHour: base, hours },
  open: () => openCalls(bytesReader(bytes!)),
});
async function rollUp(stored: readonly PlainTrace[], offsets = [0]): Promise<CallSegment | undefined> {
  const hours = offsets.map((offset) => baseHour + offset);
  const bytes = await buildCalls(store(stored).map(fileOfGroup), { baseHour: hours[0]!, hours });
  return bytes && segmentOf(bytes, hours);
}
const built = [(await rollUp(traces, [0, 1]))!, (await rollUp(traces, [3, 4]))!];
const merged = segmentOf(
  await mergeCalls(built, baseHour),
  built.flatMap(({ hours }) => hours),
);
const whole: MetricsRange = { startNs: at(-5), endNs: at(335) };

/** Compares the roll-up with a scan of the visible spans. Returns the minutes that the roll-up has saved. */
async function compare(
  q: string,
  visible: ReturnType<typeof store>,
  { segment = merged, range = whole, seriesMax = 1000, selectors = undefined as string[] | undefined } = {},
): Promise<number> {
  const tenants = [{ groups: visible }];
  const options = { query: parseMetricsQuery(q), range, seriesMax, exemplarsMax: 0, hasOtherSpans: true };
  const { series, isCut, steps } = await evaluateMetrics({ ...options, tenants });
  let savedNs = steps.stepNs * BigInt(steps.count);
  const found = await evaluateCalls({
    ...{ ...options, segments: [segment], policy: policyOf(selectors) },
    useSpans({ min, max }, work) {
      savedNs -= max - min + 1n;
      return work(tenants);
    },
  });
  expect([found.series, found.isCut]).toEqual([series, isCut]);
  return Number((60n * savedNs) / hourNs);
}

const ends = 'parent.resource.service.name, resource.service.name';
const byEnds = `{} | count_over_time() by(${ends})`;
const all = store(traces);
const red = store(
  traces.map((one) => ({ ...one, spans: one.spans.filter(({ resource }) => resource.team === 'red') })),
);

describe.each([
  byEnds,
  `{ parent.resource.service.name != resource.service.name } | rate() by(${ends}, status)`,
  '{ resource.team =~ "r.*" } | { parent.kind = client } | count_over_time() by(parent.span.server.port, parent.span.http.host)',
  '{ parent.status != error || parent.resource.team = nil } | rate() by(kind) | topk(1)',
])('%s equals a scan', (q) => {
  it.each([
    ['one step', whole, 240],
    ['hours', { ...whole, stepNs: hourNs }, 240],
    ['steps that divide hours', { ...whole, stepNs: (3n * hourNs) / 2n }, 120],
    ['a range that divides hours', { startNs: at(30), endNs: at(250) }, 120],
  ])('in %s', async (_, range, saved) => {
    expect(await compare(q, all, { range })).toBe(saved);
    // A call counts only if both ends are visible.
    expect(await compare(q, red, { range, selectors: ['{team="red"}'] })).toBe(saved);
  });
});

it('keeps the same first series', async () => expect(await compare(byEnds, all, { seriesMax: 3 })).toBe(240));

it('scans for the addresses of server spans', async () => {
  expect(await compare('{} | rate() by(parent.span.server.port)', all)).toBe(0);
});

it('scans the hours of a damaged segment', async () => {
  const damaged = (await mergeCalls(built, baseHour))!.fill(7, -9);
  expect(await compare(byEnds, all, { segment: segmentOf(damaged, [baseHour]) })).toBe(0);
});

const spanOf = (number: number, service: string, more: Partial<PlainSpan> = {}) =>
  plainSpan(number, { startNs: at(1), resource: { 'service.name': service }, ...more });

it('scans under selectors if a server span has the id of its client span', async () => {
  const spans = [
    spanOf(1, 'a', { kind: 3 }),
    spanOf(1, 'b', { kind: 2 }),
    spanOf(2, 'a', { parentSpanId: spanIdOf(1) }),
  ];
  const segment = (await rollUp([traceOf(spans)]))!;
  expect(await compare(byEnds, store([traceOf(spans)]), { segment })).toBe(60);
  const visible = store([traceOf(spans.toSpliced(1, 1))]);
  expect(await compare(byEnds, visible, { segment, selectors: ['{service_name="a"}'] })).toBe(0);
});

it('joins the values of parents with one id', async () => {
  const spans = [spanOf(1, 'a'), spanOf(1, 'b'), spanOf(2, 'c', { parentSpanId: spanIdOf(1) })];
  expect(await compare(byEnds, store([traceOf(spans)]), { segment: (await rollUp([traceOf(spans)]))! })).toBe(60);
});

it('scans an hour whose parents may have been running for hours', async () => {
  const job = spanOf(1, 'job', { durationNs: 4n * hourNs });
  const child = spanOf(2, 'cart', { startNs: at(210), parentSpanId: spanIdOf(1) });
  const apart = [(await rollUp([traceOf([job])]))!, (await rollUp([traceOf([child])], [3]))!];
  const segment = segmentOf(await mergeCalls(apart, baseHour), [baseHour, baseHour + 3]);
  expect(await compare(byEnds, store([traceOf([job, child])]), { segment })).toBe(60);
});

it('equals a scan with many gaps', async () => {
  const segment = (await rollUp(
    traces,
    Array.from({ length: 18 }, (_, i) => 2 * i),
  ))!;
  await compare(byEnds, all, { segment, range: { startNs: at(0), endNs: at(2400) } });
});

it('keeps no value of an hour that a merge leaves out', async () => {
  const segment = await rollUp([traceOf([spanOf(1, 'erased'), spanOf(2, 'kept', { startNs: at(61) })])], [0, 1]);
  const hours = [baseHour + 1];
  const read = await readCalls(segmentOf(await mergeCalls([{ ...segment!, hours }], hours[0]!), hours));
  expect(
    read!.part
      .strings('groups')
      .join()
      .match(/erased|kept/g),
  ).toEqual(['kept']);
});

const ofRows = selectorRows.map(({ id, resource }, i) =>
  traceOf([plainSpan(1, { startNs: at(1), resource, attributes: { 'peer.service': id } })], i),
);
const segmentOfRows = (await rollUp(ofRows))!;
const byRow = '{} | rate() by(span.peer.service)';
const fits = (q: string, selectors?: string[]) =>
  fitsCalls(parseMetricsQuery(q).series as Metrics, policyOf(selectors));

it.each(selectorCases.filter(([selectors]) => fits(byRow, selectors)).map(([selectors, ids]) => ({ selectors, ids })))(
  '$selectors permits the spans $ids',
  async ({ selectors, ids }) => {
    const visible = store(ofRows.filter((_, i) => ids.includes(selectorRows[i]!.id)));
    await compare(byRow, visible, { segment: segmentOfRows, selectors });
  },
);

it.each([
  [byEnds, '{namespace="a"}', true],
  [byEnds, '{pod="a"}', false],
  ['{} | rate() by(parent.name)', '{team="a"}', false],
  ['{} > {} | rate()', '{team="a"}', false],
  ['{} | max_over_time(duration)', '{team="a"}', false],
])('%s under %s fits the roll-up: %s', (q, selector, expected) => expect(fits(q, [selector])).toBe(expected));
