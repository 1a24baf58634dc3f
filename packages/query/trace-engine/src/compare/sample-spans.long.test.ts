// Compares samples with exact counts. The sample's sizes are scaled down with the data.
import { beforeAll, describe, expect, it } from '@jest/globals';
import { type Compare, keyOfLabels, parseMetricsQuery, type SparseSeries, timeSteps } from '@signaldb/traceql';
import { type PlainTrace, seededRandom } from '@signaldb/traceql/reference';
import { evaluateMetrics } from '../evaluate-metrics.ts';
import type { SpanFile } from '../run/span-file.ts';
import { TenantSpans } from '../run/tenant-spans.ts';
import { epochNs, plainSpan } from '../testing/plain-span.ts';
import { storeFiles } from '../testing/store-traces.ts';
import { fileOf } from '../testing/summarize.ts';
import { sampleCompare, sampleSizes } from './sample-spans.ts';

const second = 1_000_000_000n;
const fileCount = 160;
const tracesPerFile = 100;
const at = (seconds: number): bigint => epochNs + BigInt(seconds) * second;
const range = { startNs: at(20), endNs: at(fileCount), stepNs: 20n * second };
const small = { ...sampleSizes, exactRowsMax: 0, spansMin: 100, spansMax: 6000 };

/** Each file has one second. A trace has a root and a child; from file 100 on, the child's root is in the file before. */
function tracesOf(file: number): PlainTrace[] {
  return Array.from({ length: 2 * tracesPerFile }, (_, i) => {
    const isRoot = i < tracesPerFile;
    const trace = (isRoot || file < 100 ? file : file - 1) * tracesPerFile + (i % tracesPerFile);
    const isBurst = (file === 70 || file === 71) && i % 10 !== 0;
    const span = plainSpan(1000 * file + i + 1, {
      ...(!isRoot && { parentSpanId: 'f'.repeat(16) }),
      name: isRoot ? `root ${i % 2}` : 'child',
      status: isBurst || i % 51 === 0 ? 2 : 0,
      statusMessage: isBurst ? `burst ${file}` : '',
      startNs: at(file) + BigInt(i + 1) * 4_999_000n,
      // Values of a second type are in the overflow column.
      attributes: i % 5 === 1 ? { mixed: i % 2 === 0 ? 'text' : 1n } : {},
      resource: { version: file < 59 ? 'old' : 'new' },
    });
    return { traceId: (trace + 1).toString(16).padStart(32, '0'), spans: [span] };
  });
}

const files: SpanFile[] = [];
const opened = new Set<number>();

beforeAll(async () => {
  for (let i = 0; i < fileCount; i++) {
    const [group] = await storeFiles(tracesOf(i), { groups: 1, random: seededRandom(1), withSideFiles: true });
    const file = fileOf([{ ...group!, key: `file ${i}` }]);
    files.push({
      ...file,
      groups() {
        opened.add(i);
        return file.groups();
      },
    });
  }
}, 120_000);

const compareOf = (q: string) => parseMetricsQuery(q).series as Compare;

function sample(compare: Compare, { sizes = small, own = files, steps = timeSteps(range) } = {}) {
  opened.clear();
  const tenant = new TenantSpans({ groups: [], files: own });
  return sampleCompare(compare, { tenant, steps, shareMin: 0, sizes, onCut: () => {} });
}

const evaluate = (q: string, own = files) =>
  evaluateMetrics({
    query: parseMetricsQuery(q),
    tenants: [{ groups: [], files: own }],
    range,
    seriesMax: 9,
    exemplarsMax: 0,
  });

const sumOf = ({ samples }: SparseSeries): number => samples.toArray().reduce((sum: number, one) => sum + one!, 0);
const totalOf = (series: readonly SparseSeries[], cohort: string): SparseSeries =>
  series.find(({ labels }) => labels[0]![1] === `${cohort}_total` && labels[1]![0] === 'status')!;

/** The labels of the series whose count is off by more than 2 % of its cohort. */
function wrongIn(estimated: readonly SparseSeries[], exact: readonly SparseSeries[]): string[] {
  const sums = new Map(estimated.map((one) => [keyOfLabels(one.labels), sumOf(one)]));
  expect(exact.length).toBeGreaterThan(20);
  return exact.flatMap((one) => {
    const size = sumOf(totalOf(exact, String(one.labels[0]![1]).replace('_total', '')));
    const error = Math.abs((sums.get(keyOfLabels(one.labels)) ?? 0) - sumOf(one)) / size;
    return error <= 0.02 ? [] : `${keyOfLabels(one.labels)} ${error}`;
  });
}

const errors = '{} | compare({ status = error })';
const burst = '{} | compare({ statusMessage =~ "burst.*" })';
const dragged = `{} | compare({}, 10, ${at(30) + second / 2n}, ${at(32)})`;

it.each([errors, burst, dragged, '{ name = "child" } | compare({ status = error })'])(
  'estimates %s from a part of the spans, with the sizes of both cohorts in each step',
  async (q) => {
    const { series, sampled } = (await sample(compareOf(q)))!;
    const exact = await evaluate(q);
    expect(wrongIn(series, exact.series)).toEqual([]);
    expect(sampled.baseline).toBeLessThan(sumOf(totalOf(exact.series, 'baseline')) / 3);
    for (const cohort of ['baseline', 'selection'])
      expect(totalOf(series, cohort).samples).toEqual(totalOf(exact.series, cohort).samples);
  },
);

it.each(['{} | compare({ rootName = "root 1" })', '{} | count() > 1 | compare({ status = error })'])(
  'estimates %s, which needs whole traces',
  async (q) => expect(wrongIn((await sample(compareOf(q)))!.series, (await evaluate(q)).series)).toEqual([]),
);

it.each([
  '{} | compare({ rootName = "root 1" && statusMessage = "burst 70" })',
  '{ rootName = "root 1" && statusMessage =~ "burst.*" } | compare({ name = "child" })',
])('counts %s exactly, because few groups have its spans', async (q) =>
  expect(await sample(compareOf(q))).toBeUndefined(),
);

it('weights the rows that it picks within a group', async () => {
  const { series, sampled } = (await sample(compareOf(errors), {
    sizes: { ...small, strataMin: 999, spansMax: 7000 },
  }))!;
  expect(wrongIn(series, (await evaluate(errors)).series)).toEqual([]);
  expect(sampled.baseline).toBeLessThan(7200);
});

it.each([
  ['.mixed != nil', true],
  // All roots start before the children, so a part of a group has too few or too many.
  ['name = "child"', false],
])('reads only a part of each group for the selection %s: %s', async (selection, isPart) => {
  const q = `{} | compare({ ${selection} })`;
  // In these files, each trace has one row.
  const own = files.slice(100);
  const sizes = { ...small, strataMin: 20, part: { spansMin: 10, pageRows: 100, pagesMin: 1 } };
  const { series, sampled } = (await sample(compareOf(q), { sizes, own }))!;
  expect(sampled.baseline + sampled.selection).toBe(isPart ? 2000 : 4000);
  expect(wrongIn(series, (await evaluate(q, own)).series)).toEqual([]);
});

it('leaves out the spans of a group that are outside the range', async () => {
  const steps = timeSteps({ startNs: at(0) + second / 2n, endNs: at(150) + second / 2n });
  const { series } = (await sample(compareOf('{} | compare({ false })'), { steps }))!;
  expect(sumOf(totalOf(series, 'baseline'))).toBe(150 * 2 * tracesPerFile);
});

describe('with too many files to open', () => {
  const limits = { files: { units: 32, rows: 1e9 }, groups: { units: 99, rows: 1e9 } };
  const sizes = { ...small, counting: { ...small.counting, guessed: limits, summarized: limits } };

  it.each([
    [errors, true],
    [burst, true],
    [dragged, false],
  ])('estimates %s; summaries: %s', async (q, hasSummaries) => {
    const own = hasSummaries ? files : files.map((file) => ({ ...file, summary: async () => undefined }));
    const { series } = (await sample(compareOf(q), { sizes, own }))!;
    expect(wrongIn(series, (await evaluate(q)).series)).toEqual([]);
    // Without the roots, which are in share 0. These files have to be opened for their fingerprints.
    await sample({ ...compareOf(q), share: { index: 1, count: 2 } }, { sizes, own });
    expect(opened.size).toBeLessThan(45);
  });
});

it('takes the same sample for each share of the attributes, in any order of the files', async () => {
  const whole = (await sample(compareOf(errors)))!;
  const parts: SparseSeries[] = [];
  for (const index of [0, 1, 2]) {
    const part = (await sample({ ...compareOf(errors), share: { index, count: 3 } }, { own: files.toReversed() }))!;
    expect(part.sampled).toEqual(whole.sampled);
    parts.push(...part.series);
  }
  expect(new Set(parts)).toEqual(new Set(whole.series));
});

it.each([
  ['sample=0.1', true],
  ['span_sample=.1', true],
  ['trace_sample=0.1', true],
  ['sample=true', false],
  ['sample=false', false],
  ['sample=1.0', false],
  ['sample=0', false],
  ['sample="yes"', false],
])('with(%s) samples 32,000 spans: %s', async (hint, isSampled) =>
  expect((await evaluate(`${errors} with(${hint})`)).sampled !== undefined).toBe(isSampled),
);

it('counts exactly if few spans match, or none', async () => {
  for (const filter of ['statusMessage = "burst 70"', 'name = "none"'])
    expect(await sample(compareOf(`{ ${filter} } | compare({ name = "child" })`))).toBeUndefined();
});
