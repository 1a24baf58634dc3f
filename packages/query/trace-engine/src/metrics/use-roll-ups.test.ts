// A segment gives the results of a scan over the spans that count: those of its valid hours that the selectors permit.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, it } from '@jest/globals';
import { bytesReader } from '@signaldb/parquet';
import { encode } from '@signaldb/parquet/testing/batches';
import { policyOf } from '@signaldb/query-kit/policy';
import { type Metrics, parseMetricsQuery } from '@signaldb/traceql';
import { spanRollUpBuilder } from '../roll-up/build-roll-up.ts';
import { hourNs } from '../roll-up/intervals.ts';
import { fileOfGroup } from '../run/span-file.ts';
import type { SpanRollUp } from '../run/span-roll-up.ts';
import type { SpansOfTenant } from '../run/tenant-spans.ts';
import { attributeNames, fieldValues } from '../tags.ts';
import { evaluateDense } from '../testing/dense-metrics.ts';
import { plainSpan } from '../testing/plain-span.ts';
import { batchesOf, storeTraces } from '../testing/store-traces.ts';
import { summaryIn } from '../testing/summarize.ts';

const baseHour = 480_000;
const at = (hour: number): bigint => BigInt(baseHour + hour) * hourNs;
const oneGroup = { groups: 1, random: () => 0 };
const traces = [0, 1].flatMap((hour) =>
  ['shop', 'bank'].map((namespace) => {
    const name = `${namespace}${hour}`;
    const resource = { 'k8s.namespace.name': namespace, 'service.name': namespace };
    const spans = [0n, 1n, hourNs / 12n, hourNs - 1n].map((ns, i) =>
      plainSpan(i + 1, {
        name,
        resource,
        attributes: { [name]: 'x' },
        startNs: at(hour) + ns,
        durationNs: BigInt(1023 + i + hour),
      }),
    );
    return { name, spans, traceId: Buffer.from(name).toString('hex').padStart(32, '0') };
  }),
);
const segments = { merged: Buffer.alloc(0), trimmed: Buffer.alloc(0) };

beforeAll(async () => {
  const dir = await mkdtemp(join(tmpdir(), 'roll-up-'));
  const target = { table: 'traces', baseHour, path: join(dir, 'segment') };
  const inputs = [];
  for (const hour of [0, 1]) {
    const { bytes, rows } = encode(batchesOf(traces.slice(2 * hour, 2 * hour + 2), oneGroup))[0]!;
    const file = {
      uri: '',
      rows,
      minMs: 0,
      maxMs: 0,
      data: bytesReader(bytes),
      sideFile: undefined,
    };
    const place = { baseHour: baseHour + hour, hours: [baseHour + hour] };
    await spanRollUpBuilder.build({ ...target, ...place, files: [file], neighbours: [] });
    inputs.push({ ...place, file: bytesReader(await readFile(target.path)) });
  }
  await spanRollUpBuilder.merge({ ...target, inputs });
  segments.merged = await readFile(target.path);
  await spanRollUpBuilder.merge({ ...target, inputs: [{ ...inputs[0]!, file: bytesReader(segments.merged) }] });
  segments.trimmed = await readFile(target.path);
  await rm(dir, { recursive: true });
});

async function resultsOf(spans: SpansOfTenant): Promise<unknown[]> {
  const results: unknown[] = [];
  for (const [text, stepNs] of [
    ['{} | count_over_time() by (name)', undefined],
    ['{ name != "bank1" } | rate()', hourNs / 12n],
    ['{} | avg_over_time(duration)', hourNs],
    ['{} | max_over_time(duration)', 2n * hourNs],
    ['{} | histogram_over_time(duration)', hourNs],
  ] as const) {
    const range = { startNs: at(0), endNs: at(2), ...(stepNs ? { stepNs } : {}) };
    results.push(
      await evaluateDense({ query: parseMetricsQuery(text), tenants: [spans], range, seriesMax: 9, exemplarsMax: 0 }),
    );
  }
  const listing = { condition: undefined, times: {}, limit: 99, ...spans };
  const [name] = (parseMetricsQuery('{} | rate() by (name)').series as Metrics).by;
  return [...results, (await fieldValues(name!, listing)).values, (await attributeNames(['span'], listing)).names];
}

it.each<[keyof typeof segments, number[], string[] | undefined, RegExp]>([
  ['merged', [0, 1], undefined, /./],
  ['merged', [1], undefined, /1/],
  ['merged', [0, 1], ['{namespace="shop"}'], /shop/],
  ['trimmed', [0], undefined, /0/],
])(
  'a %s segment with the valid hours %j and the selectors %j counts the spans %s',
  async (state, hours, selectors, names) => {
    const groups = storeTraces(
      traces.filter(({ name }) => names.test(name)),
      oneGroup,
    );
    const summary = {
      ...(await summaryIn(segments[state])),
      policy: policyOf(selectors),
    } as unknown as SpanRollUp['summary'];
    const times = { min: at(hours[0]!), max: at(hours.at(-1)! + 1) - 1n };
    const rollUp = { key: '', baseHour, bytes: 0, rows: 16, summary, times, hours, files: async () => [] };
    expect(await resultsOf({ groups: [], rollUps: [rollUp] })).toEqual(await resultsOf({ groups }));
  },
);

it.each([/./, /\d/])('reads the files of a segment whose parts %s are lost', async (lost) => {
  const [groups, whole] = [storeTraces(traces, oneGroup), await summaryIn(segments.merged)];
  const read: typeof whole.read = async (name, blocks) => (lost.test(name) ? undefined : whole.read(name, blocks));
  const summary = { ...whole, read } as unknown as SpanRollUp['summary'];
  const times = { min: at(0), max: at(2) - 1n };
  const rollUp = {
    key: '',
    baseHour,
    bytes: 0,
    rows: 16,
    summary,
    times,
    hours: [0, 1],
    files: async () => groups.map(fileOfGroup),
  };
  expect(await resultsOf({ groups: [], rollUps: [rollUp] })).toEqual(await resultsOf({ groups }));
});
