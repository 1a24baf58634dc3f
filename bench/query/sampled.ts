// `npm run bench query -- --sampled`: compare() with and without the hint `sample`, over the spans of `--scan`. A burst
// in 4 % of their time has about half of all errors.

import { committed } from '../kit/system.ts';
import { figure, hardware, printTable } from '../report.ts';
import { burstMessage } from '../spans.ts';
import { askOnce, type ScanOptions, startWithSpans } from './scan.ts';
import type { Series } from './sql-checks.ts';

const queries = Object.entries({
  'steady errors': `{} | compare({ status = error && statusMessage != "${burstMessage}" })`,
  'errors in one burst': `{} | compare({ statusMessage = "${burstMessage}" })`,
  'both kinds of errors': '{} | compare({ status = error })',
  'slow spans of a service': '{ resource.service.name = "web-gateway" } | compare({ duration > 500ms })',
});

const pointsMax = 2;

/** Returns what is wrong with the results. */
export async function measureSamples(options: ScanOptions): Promise<string[]> {
  const { system, range } = await startWithSpans(options);
  try {
    // These come first, so that they find no columns of the exact queries in the cache.
    const samples = [];
    for (const [, q] of queries) samples.push(await askOnce(system, `${q} with(sample=true)`, range));
    const problems: string[] = [];
    const table = [['ms', 'sampled', 'CPU', 'exact', 'CPU', 'greatest difference, points']];
    for (const [i, [name, q]] of queries.entries()) {
      const sampled = samples[i]!;
      const exact = await askOnce(system, q, range);
      const [estimated, counted] = [sampled, exact].map(({ body }) => JSON.parse(body.toString()));
      const { points, what } = greatestDifference(sharesOf(estimated.series), sharesOf(counted.series));
      if (!(points <= pointsMax)) problems.push(`${name}: the share of ${what} is off by ${points} points`);
      if (!estimated.message?.startsWith('sampled') || counted.message)
        problems.push(`${name}: the responses don't say which of them is sampled`);
      table.push([name, ...[sampled.ms, sampled.cpuMs, exact.ms, exact.cpuMs].map(figure), points.toFixed(2)]);
    }
    console.log(
      `\n${figure((await committed(system, 'traces')).rows)} spans; ${hardware()}. Each query is asked once.`,
    );
    printTable(table);
    return problems;
  } finally {
    await (options.dir ? system.end() : system.stop());
  }
}

/** By the type of series and the attribute, and then by value: the share of the cohort's spans. */
type Shares = ReadonlyMap<string, ReadonlyMap<string, number>>;

function sharesOf(series: readonly Series[]): Shares {
  const listOf = ({ labels }: Series) => `${labels[0]!.value.stringValue} ${labels[1]!.key}`;
  const sumOf = ({ samples = [] }: Series) => samples.reduce((sum, { value = 0 }) => sum + value, 0);
  const lists = Map.groupBy(series, listOf);
  const [baseline, selection] = ['baseline', 'selection'].map((name) => sumOf(lists.get(`${name}_total status`)![0]!));
  return new Map(
    Array.from(lists, ([list, own]) => {
      const size = list.startsWith('baseline') ? baseline! : selection!;
      return [list, new Map(own.map((one) => [JSON.stringify(one.labels[1]!.value), sumOf(one) / size]))];
    }),
  );
}

/** How many values compare() lists by default. */
const listedMax = 10;

/** A value that a full list lacks may have any share up to the least one in the list. */
function greatestDifference(a: Shares, b: Shares): { points: number; what: string } {
  const differences = (own: Shares, other: Shares) =>
    [...own].flatMap(([list, values]) => {
      const others = other.get(list) ?? new Map<string, number>();
      const unlistedMax = others.size < listedMax ? 0 : Math.min(...others.values());
      return Array.from(values, ([value, share]) => ({
        points: 100 * Math.abs(share - (others.get(value) ?? Math.min(share, unlistedMax))),
        what: `${list} ${value}`,
      }));
    });
  return [...differences(a, b), ...differences(b, a)].reduce((most, one) => (one.points > most.points ? one : most));
}
