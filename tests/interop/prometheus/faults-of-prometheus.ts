// The cases in which Prometheus 3.16 contradicts itself, so that its answer is no reference. Each has a proof: two queries
// that mean the same, and get different answers from Prometheus. A proof fails when Prometheus has fixed its fault.
import { deepStrictEqual, strictEqual } from 'node:assert/strict';
import type { SentHistogram, SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import { type Expression, parseQuery } from '@signaldb/promql';
import type { ApiAnswer, PrometheusClient } from '../../system/prometheus-client.ts';
import { differenceOf } from './compare-answers.ts';
import { histograms } from './random-queries.ts';
import { askQuery, type QueryTimes } from './results.ts';

/** A query with two different answers. */
interface Disagreement {
  readonly query: string;
  readonly when: QueryTimes;
  readonly ours: ApiAnswer;
  readonly theirs: ApiAnswer;
}

/** A part of a query, with the time of its first step. */
interface Part {
  readonly node: Expression;
  readonly startMs: number;
  /** The parts within it, at any depth. */
  readonly inner: readonly Part[];
}

interface Fault {
  readonly name: string;
  /** Whether a part of a query meets the conditions of the fault. */
  isMet(part: Part, disagreement: Disagreement): boolean;
  /** The same query in a form that avoids the fault. Prometheus' answer to it has to be SignalDB's. */
  readonly avoided?: (query: string) => string;
  /** Pairs of queries that mean the same at `proofMs`. Prometheus answers the first one wrongly. */
  readonly proofs: readonly (readonly [wrong: string, right: string])[];
}

/** Prometheus begins new chunks at every even hour. */
const proofMs = Date.UTC(2025, 0, 31, 12);
const at = (seconds: number): string => `@ ${proofMs / 1000 + seconds}`;

const isCall = (node: Expression, ...names: string[]): node is Expression & { kind: 'call' } =>
  node.kind === 'call' && names.includes(node.name);
const hasAt = (node: Expression): boolean => 'at' in node && node.at !== undefined;
const selects = ({ inner }: Part, names: readonly string[]): boolean =>
  inner.some(
    ({ node }) =>
      'matchers' in node && node.matchers.some(({ name, matches }) => name === '__name__' && names.some(matches)),
  );
/** Whether two answers differ only in annotations that match a pattern. */
function differOnlyIn({ ours, theirs }: Disagreement, pattern: RegExp): boolean {
  const others = (texts: readonly string[] = []) => texts.filter((text) => !pattern.test(text));
  const without = (answer: ApiAnswer) => ({
    ...answer,
    warnings: others(answer.warnings),
    infos: others(answer.infos),
  });
  return differenceOf(without(ours), without(theirs)) === undefined;
}
const annotationsOf = ({ warnings = [], infos = [] }: ApiAnswer): string[] => [...warnings, ...infos];
const ofOperator = /incompatible (sample types|bucket layout)|reconciled during (addition|subtraction)/;

const faults: readonly Fault[] = [
  {
    // `runSubquery` then doesn't recompute the offsets that stand for `@`, and they include the subquery's own shift.
    name: '@ within a shifted subquery whose first step is that of its parent',
    isMet: ({ node, startMs, inner }) =>
      node.kind === 'subquery' &&
      (hasAt(node) || Boolean(node.offsetMs)) &&
      inner[0]!.startMs === startMs &&
      inner.some((part) => hasAt(part.node)),
    proofs: [
      [
        `last_over_time((seconds ${at(-60)})[1m:1m] offset -45s)`,
        `last_over_time((seconds ${at(-60)})[2m:1m] offset -45s)`,
      ],
    ],
  },
  {
    // `rangeEvalTimestampFunctionOverVectorSelector` drops the offset, so the lookback begins at the wrong time.
    name: 'timestamp of a selector with @ and offset',
    isMet: ({ node, inner: [first] }) =>
      isCall(node, 'timestamp') && first!.node.kind === 'selector' && hasAt(first!.node) && !!first!.node.offsetMs,
    proofs: [[`timestamp(seconds ${at(400)} offset 4m)`, `timestamp(seconds ${at(160)})`]],
  },
  {
    // A chunk gives its histograms the buckets of later ones, and `FloatHistogram.Equals` compares these empty buckets too.
    name: 'changes of equal histograms in two chunks',
    isMet: (part, { ours, theirs }) =>
      isCall(part.node, 'changes') && selects(part, histograms) && ours.code === theirs.code,
    proofs: [['changes(steady[1m])', 'changes((steady * 1)[1m:15s])']],
  },
  {
    // The same empty buckets decide whether the zero bucket ends at zero. Arithmetic removes them.
    name: 'the zero bucket of a histogram with empty buckets on one side',
    isMet: ({ node }) => isCall(node, 'histogram_quantile', 'histogram_fraction'),
    avoided: (query) => query.replace(/\)$/, ' * 1)'),
    proofs: [['histogram_fraction(0, 1, widening)', 'histogram_fraction(0, 1, widening * 1)']],
  },
  {
    // `PostingsForMatchers` sorts the matchers in place, but only if the storage has samples of that time.
    name: 'absent of a selector with = and != for one label',
    isMet: ({ node, inner: [first] }) => {
      const matchers = first && 'matchers' in first.node ? first.node.matchers : [];
      const isTwice = matchers.some(
        ({ name, operator }, i) => operator === '=' && matchers.slice(0, i).some((other) => other.name === name),
      );
      return isCall(node, 'absent', 'absent_over_time') && isTwice;
    },
    proofs: [['absent(nothing{job!="a", job="b"})', 'absent(nothing{job!="a", job="b"} offset 1d)']],
  },
  {
    // The first histogram that a query reads counts as "not reset", unless it is the first one of its chunk.
    name: 'the warning about conflicting counter resets',
    isMet: ({ node }, disagreement) =>
      isCall(node, 'histogram_count', 'histogram_sum', 'histogram_avg') &&
      differOnlyIn(disagreement, /conflicting counter resets/),
    proofs: [
      [
        'histogram_count(sum_over_time(falling[30s] offset -15s))',
        'histogram_count(sum_over_time(falling[30s] offset 45s))',
      ],
    ],
  },
  {
    // `VectorBinop` and `VectorscalarBinop` keep only the last annotation of a step, so the order of the series decides.
    name: 'several annotations of one operator',
    isMet: ({ node }, disagreement) =>
      node.kind === 'binary' &&
      annotationsOf(disagreement.theirs).some((text) => ofOperator.test(text)) &&
      annotationsOf(disagreement.ours).filter((text) => ofOperator.test(text)).length > 1 &&
      differOnlyIn(disagreement, ofOperator),
    proofs: [
      [
        '{__name__=~"seconds|steady"} < on () group_left () falling',
        '(seconds < on () group_left () falling) or (steady < on () group_left () falling)',
      ],
    ],
  },
];

function operandsOf(node: Expression): readonly Expression[] {
  if (node.kind === 'call') return node.args;
  if (node.kind === 'binary') return [node.left, node.right];
  return 'operand' in node ? [node.operand] : [];
}

/** An expression and all parts within it. */
function partsOf(node: Expression, startMs: number, edgesMs: Readonly<Record<'start' | 'end', number>>): Part[] {
  let innerMs = startMs;
  if (node.kind === 'subquery') {
    const { at = startMs, offsetMs = 0, rangeMs, stepMs = 60_000 } = node;
    innerMs = (Math.floor(((typeof at === 'string' ? edgesMs[at] : at) - offsetMs - rangeMs) / stepMs) + 1) * stepMs;
  }
  const inner = operandsOf(node).flatMap((operand) => partsOf(operand, innerMs, edgesMs));
  return [{ node, startMs, inner }, ...inner];
}

/** The name of the fault of Prometheus whose conditions a query meets, if there is one. */
export async function faultBehind(
  disagreement: Disagreement,
  prometheus: PrometheusClient,
): Promise<string | undefined> {
  const { query, when, ours } = disagreement;
  const edgesMs = typeof when === 'number' ? { start: when, end: when } : { start: when.startMs, end: when.endMs };
  const parts = partsOf(parseQuery(query), edgesMs.start, edgesMs);
  for (const { name, isMet, avoided } of faults) {
    if (!parts.some((part) => isMet(part, disagreement))) continue;
    if (!avoided || !differenceOf(ours, await askQuery(prometheus, avoided(query), when))) return name;
  }
  return undefined;
}

function proofSeries(): SentSeries[] {
  const histogram = (...counts: number[]): SentHistogram => ({
    schema: 0,
    count: counts.reduce((sum, count) => sum + count),
    sum: 1,
    positive: { indexes: counts.map((_, index) => index), counts },
  });
  const series = (name: string, valueAt: (seconds: number) => number | SentHistogram): SentSeries => ({
    labels: ['__name__', name],
    samples: Array.from({ length: 11 }, (_, i) => [proofMs + 15_000 * (i - 8), valueAt(15 * (i - 8))]),
  });
  return [
    series('seconds', (seconds) => seconds),
    series('steady', (seconds) => (seconds <= 0 ? histogram(1) : histogram(1, 1))),
    series('widening', (seconds) => ({
      ...histogram(1),
      ...{ count: seconds <= 0 ? 2 : 3, zeroThreshold: 0.25, zeroCount: 1 },
      ...(seconds > 0 && { negative: { indexes: [0], counts: [1] } }),
    })),
    // It is reset 15 seconds after each full minute.
    series('falling', (seconds) => histogram(1 + ((seconds + 165) % 60))),
  ];
}

/** Checks that Prometheus has each fault, and that SignalDB gives both queries of a proof the same, right answer. */
export async function proveFaults(ours: PrometheusClient, theirs: PrometheusClient): Promise<void> {
  await Promise.all([ours.write(proofSeries()), theirs.write(proofSeries())]);
  const fixed: string[] = [];
  for (const { name, proofs } of faults)
    for (const [wrong, right] of proofs) {
      const expected = await askQuery(theirs, right, proofMs);
      if (!differenceOf(await askQuery(theirs, wrong, proofMs), expected)) fixed.push(`${name}: ${wrong}`);
      for (const query of [wrong, right])
        strictEqual(differenceOf(await askQuery(ours, query, proofMs), expected), undefined, `${name}: ${query}`);
    }
  deepStrictEqual(fixed, [], `Prometheus doesn't have these faults; remove them:\n${fixed.join('\n')}`);
}
