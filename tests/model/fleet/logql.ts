import { type LogEntry, type LogQuery, type MetricQuery, parseQuery } from '@signaldb/logql';
import { randomLogQuery, randomMetricQuery, referenceMetric, referenceSearch } from '@signaldb/logql/reference';
import { QueryError } from '@signaldb/query-kit/errors';
import { differenceOfResults } from '../../interop/prometheus/compare-answers.ts';
import { resultOf } from '../../interop/prometheus/results.ts';
import type { AnsweredStream } from '../../system/loki-client.ts';
import { type CheckContext, orError } from '../checks/context.ts';
import { differenceOf } from '../finding.ts';
import { lokiOf } from './fleet.ts';

/** A query and its times in milliseconds. The start and the end are multiples of the step. */
interface Question {
  readonly query: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
  readonly limit: number;
  readonly direction: 'backward' | 'forward';
}

/** Queries of a dashboard. They are the same in every state, so their cached results meet later data. */
const panels = [
  '{app=~".+"}',
  'sum by (pod) (count_over_time({app=~".+"}[5m]))',
  'sum by (detected_level) (bytes_over_time({app="x"}[10m]))',
];

/** These queries are much cheaper than those of the other checks. */
const queriesPerQuestion = 10;

/** The default limit of series in a response. */
const seriesMax = 500;

const nsOf = (ms: number): bigint => BigInt(ms) * 1_000_000n;

/** Compares LogQL's results with those of its reference interpreter over the sent lines. */
export async function checkLogql(context: CheckContext): Promise<void> {
  const { random, fleet, questions, report } = context;
  const whole = {
    startMs: fleet.startMs,
    endMs: fleet.endMs,
    stepMs: 300_000,
    limit: 5000,
    direction: 'backward',
  } as const;
  const asked: Question[] = panels.map((query) => ({ ...whole, query }));
  for (let i = 0; i < questions * queriesPerQuestion; i++) {
    const stepMs = random.pick([10_000, 60_000, 300_000]);
    const startMs = Math.floor(random.between(fleet.startMs, fleet.endMs) / stepMs) * stepMs;
    asked.push({
      query: random.pick([randomLogQuery, randomMetricQuery])((below) => random.between(0, below - 1)),
      startMs,
      endMs: startMs + 12 * stepMs,
      stepMs,
      limit: random.pick([1, 7, 1000]),
      direction: random.pick(['backward', 'forward']),
    });
  }
  for (const question of asked) {
    const query = parseQuery(question.query);
    const difference = await orError(() =>
      query.type === 'logs' ? compareLines(context, query, question) : compareSeries(context, query, question),
    );
    if (difference) report({ through: 'LogQL', question: JSON.stringify(question), difference });
  }
}

function ask({ ports }: CheckContext, { query, startMs, endMs, stepMs, limit, direction }: Question) {
  const times = { start: String(nsOf(startMs)), end: String(nsOf(endMs)), step: `${stepMs}ms` };
  return lokiOf(ports).ask('query_range', { query, ...times, limit: String(limit), direction });
}

const spellLine = (timeNs: bigint | string, line: string, labels: Iterable<readonly [string, string]>): string =>
  JSON.stringify([String(timeNs), line, [...labels].sort()]);

const spellEntry = ({ timeNs, line, stream, metadata, parsed }: LogEntry): string =>
  spellLine(timeNs, line, [...stream, ...metadata, ...parsed]);

async function compareLines(context: CheckContext, query: LogQuery, question: Question): Promise<string | undefined> {
  const { status, text, json } = await ask(context, question);
  if (status !== 200) return `rejected: ${text}`;
  const search = { ...question, startNs: nsOf(question.startMs), endNs: nsOf(question.endMs) };
  const found = (json.data.result as AnsweredStream[]).flatMap(({ stream, values }) =>
    values.map(([time, line]) => spellLine(time, line, Object.entries(stream))),
  );
  return differenceOf(referenceSearch(query, context.fleet.entries, search).map(spellEntry), found);
}

async function compareSeries(
  context: CheckContext,
  query: MetricQuery,
  question: Question,
): Promise<string | undefined> {
  const { status, text, json } = await ask(context, question);
  const steps = { startNs: nsOf(question.startMs), endNs: nsOf(question.endMs), stepNs: nsOf(question.stepMs) };
  const expected = await referenceMetric(query, context.fleet.entries, steps).catch((error: unknown) => {
    if (error instanceof QueryError) return error;
    throw error;
  });
  if (expected instanceof QueryError) return status === 400 ? undefined : `${status}, but: ${expected.message}`;
  if (expected.series.length > seriesMax) return status === 400 ? undefined : `${status} for too many series`;
  if (status !== 200) return `rejected: ${text}`;
  const series = expected.series.map(({ labels, timesMs, values }) => ({
    labels,
    samples: Array.from(timesMs, (timeMs, i) => [timeMs, values[i]!] as const),
  }));
  // In LogQL, a label with an empty value makes a series of its own.
  const found = resultOf(json).series.map(({ samples }, i) => ({
    labels: Object.entries<string>(json.data.result[i].metric).flat(),
    samples,
  }));
  return differenceOfResults(found, series, 'the model');
}
