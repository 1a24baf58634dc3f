// Keeps the first queries of metrics from paying for cold code. A small query runs thousands of functions once each, and
// V8 compiles a function only when it has been called often. So sample queries run when a tenant has recent samples.

import { setTimeout as pause, setImmediate } from 'node:timers/promises';
import type { Catalog } from '@signaldb/iceberg';
import { type LocalQuerier, type MetricTicket, metricLabelRows, metricSeriesRows, parseRows } from '@signaldb/protocol';
import { nsPerMs } from '@signaldb/query-kit/time';
import type { InFlight } from '@signaldb/runtime/async';
import { signals } from '@signaldb/tables';
import type { Engines } from './create-answers.ts';
import { Outcome } from './query/outcome.ts';
import type { TableLister } from './row-groups/scan-tables.ts';

export interface WarmUpDeps {
  readonly catalog: Pick<Catalog, 'listNamespaces'>;
  readonly engines: Pick<Engines, 'answers' | 'scan'>;
  /** Creates a querier whose caches are dropped afterwards, and whose queries aren't counted. */
  readonly scratchQuerier: () => LocalQuerier;
  /** Clients' queries go first. */
  readonly queries: Pick<InFlight, 'drained'>;
  /** The number of PromQL queries of clients and rules so far. */
  readonly answered: () => number;
  /** A step has failed. Queries that need the same data report that to their clients. */
  readonly onError: (error: unknown) => void;
}

export interface WarmUpOptions {
  readonly signal: AbortSignal;
  /** Called after each round. */
  readonly onRound?: () => Promise<void>;
  /** The pauses before the rounds. The second one finds series that are long enough for a rate. */
  readonly pausesMs?: readonly number[];
}

export const tenantsMax = 4;
const rangeMs = 600_000;
const stepsMax = 200;
/** So many real queries have compiled the code already. */
const warmQueriesMin = 200;
const checkMs = 10_000;
export const queryWaitMsMax = 10_000;
/** A round takes at most about this long, and has at most this many passes through its queries. */
const [roundMsMax, passesMax] = [3000, 20];
/** The first passes select the series of this many targets, so that loops are compiled. The others select one. */
const [widePasses, wideTargets] = [3, 50];

/**
 * One query for each type of metric. They pass through the code that all queries share, and are no dashboard's queries.
 * `targets` are matchers, and `names` the metrics of one of the targets.
 */
function sampleQueries(names: readonly string[], targets: string): string[] {
  const selectorOf = (pattern: RegExp) =>
    `{${JSON.stringify(names.find((name) => pattern.test(name)) ?? names[0])},${targets}}`;
  return [
    `${selectorOf(/(?<!_total|_bucket|_count|_sum)$/)} - 1`,
    `avg without (job) (increase(${selectorOf(/_total$/)}[4m]))`,
    `min by (job) (increase(${selectorOf(/_bucket$/)}[4m]))`,
  ];
}

/** The samples that a round queries. */
export interface SampleRange {
  readonly tenant: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** Runs sample queries over a few targets, for at most about `roundMsMax`. Their results aren't kept. */
export async function querySamples(
  deps: Pick<WarmUpDeps, 'scratchQuerier' | 'queries' | 'onError'>,
  range: SampleRange,
  signal: AbortSignal,
): Promise<void> {
  const { endMs } = range;
  const stepMs = 15_000 * Math.ceil((endMs - range.startMs + 1) / (15_000 * stepsMax));
  let querier = deps.scratchQuerier();
  async function ask(ticket: MetricTicket) {
    await setImmediate();
    await deps.queries.drained(queryWaitMsMax);
    signal.throwIfAborted();
    return (await querier.answer(ticket, { signal, timeoutMs: roundMsMax, tooLong: 'too slow for a sample' })).batches;
  }
  const valuesOf = async (label: string) =>
    parseRows(
      metricLabelRows,
      await ask({ kind: 'metric_label_values', ...range, match: [], label, limit: wideTargets }),
    );

  for (const label of ['pod', 'instance', 'job', '__name__']) {
    const values = (await valuesOf(label)).map(({ text }) => text);
    if (values.length === 0) continue;
    const one = `${label}=${JSON.stringify(values[0])}`;
    const several = `${label}=~${JSON.stringify(values.map((value) => value.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('|'))}`;
    const listing = { ...range, match: [`{${one}}`], limit: 1000 };
    const series = parseRows(metricSeriesRows, await ask({ kind: 'metric_series', ...listing }));
    const names = series.map(({ labels }) => labels[labels.indexOf('__name__') + 1]!);
    const untilMs = performance.now() + roundMsMax;
    for (let pass = 0; pass < passesMax && names.length > 0 && performance.now() < untilMs; pass++) {
      // With empty caches, each pass also runs the code that opens files.
      querier = deps.scratchQuerier();
      const times = pass % 2 === 0 ? { stepMs } : { startMs: endMs };
      const targets = label === '__name__' ? 'job=""' : pass < widePasses ? several : one;
      for (const q of sampleQueries(names, targets))
        await ask({ kind: 'promql', ...range, ...times, q }).catch(deps.onError);
      await valuesOf('job');
      await ask({ kind: pass % 2 === 0 ? 'metric_labels' : 'metric_series', ...listing });
      signal.throwIfAborted();
    }
    return;
  }
}

/** A tenant with recent points. This loads no engine. */
async function findTenant({ catalog, engines }: WarmUpDeps): Promise<string | undefined> {
  const tables = signals.metrics.tables.map(({ name }) => name);
  const times = { min: BigInt(Date.now() - rangeMs) * nsPerMs };
  const hasFiles: Parameters<TableLister['use']>[2] = async ([listed]) =>
    [...listed!.tables.values()].some(({ files }) => files.length > 0);
  // The catalog may not know a tenant before its first commit.
  for (const tenant of [...new Set(['default', ...(await catalog.listNamespaces())])].slice(0, tenantsMax))
    if (await engines.scan.reader.use([{ tenant, tables, times, batches: true }], new Outcome(), hasFiles))
      return tenant;
  return undefined;
}

/** Waits for metrics, however long that takes, and then runs some rounds of queries. Rejects only if it is aborted. */
export async function warmUp(deps: WarmUpDeps, options: WarmUpOptions): Promise<void> {
  const { signal, onRound, pausesMs = [0, 130_000] } = options;
  const onError = (error: unknown) => void (signal.aborted || deps.onError(error));
  for (const pauseMs of pausesMs) {
    let tenant: string | undefined;
    for (let waitMs = pauseMs; tenant === undefined; waitMs = checkMs) {
      await pause(waitMs, undefined, { signal, ref: false });
      if (deps.answered() >= warmQueriesMin) return;
      tenant = await findTenant(deps).catch(onError);
    }
    const endMs = Date.now();
    await querySamples({ ...deps, onError }, { tenant, startMs: endMs - rangeMs, endMs }, signal).catch(onError);
    await onRound?.();
  }
}
