// One evaluation of a group. Its rules run in order and share their writes. Once it is overdue, the remaining rules run
// at the same time, and each waits only for the earlier rules whose metrics it names.
// A rule whose data is still on its way isn't evaluated. It gets the same time again later.

import { matchesMissingData } from '../files/missing-data.ts';
import type { ActiveRule } from './active-rule.ts';
import { nextAlerts } from './alerts.ts';
import { advance, missedText, type Schedule } from './backlog.ts';
import {
  type Completeness,
  confirm,
  type DataState,
  expectBy,
  interrupt,
  isInGap,
  phaseAt,
  recover,
} from './completeness.ts';
import { failureRuleOf } from './failure-alert.ts';
import { chainOf, hasInput, maySelectSeries, type Neighbour, type Neighbours } from './neighbours.ts';
import { leftSeries, type ScheduledGroup } from './own-series.ts';
import { type SeriesMap, type Site, seriesOfAlerts } from './rule-evaluator.ts';
import type { RuleState } from './rule-state.ts';
import {
  NoCapacityError,
  RejectedSamplesError,
  type RuleStorage,
  UnavailableError,
  type WrittenSample,
} from './storage.ts';
import { Views } from './views.ts';
import { labelsOf, WriteBatch } from './write-batch.ts';

export interface GroupOptions extends Site {
  /** The file or namespace that has the group. */
  readonly namespace: string;
  /** The most pending and firing alerts of one rule. */
  readonly alertsMax: number;
  readonly receiverIds?: readonly string[];
  /** How long the alerts of a removed rule wait for its return. Default: 0. */
  readonly removalGraceMs?: number;
  /** The longest time between two attempts of a sender. Default: 5 minutes. */
  readonly senderBackoffMsMax?: number;
}

/** What the caller of an evaluation supplies. Without a clock, the rules run in order however long they take. */
export interface Bounds {
  /** How many series the group may write. */
  readonly seriesRoom?: number;
  /** Aborts the storage's calls too. Their failures then aren't those of the rules. */
  readonly signal?: AbortSignal;
  /** The rules of the tenant, the group's own included. */
  readonly neighbours?: Neighbours;
  readonly now?: () => number;
  /** Resolves when rules shouldn't wait for each other any longer. */
  readonly overdue?: Promise<void>;
  /** Called when rules have new results while others are still running. */
  readonly onResults?: () => void;
}

/** What all evaluations of a group share. */
export interface EvaluatedGroup {
  readonly group: ScheduledGroup;
  readonly options: GroupOptions;
  readonly schedule: Schedule;
  ingestion: Completeness;
  /** Why the last write has failed. */
  writeError: string | undefined;
  /** The beginning of the last gap in ingestion that a lack of capacity has caused. */
  shortageSinceMs?: number | undefined;
}

/** What a rule writes, and how its state changes afterwards. */
interface Outcome {
  readonly series: SeriesMap;
  onWritten(hasFailed: boolean): void;
}

/** PromQL finds a sample for this long. */
export const lookbackMs = 300_000;
/** A rule reports a wait for data that outlasts any sender's backoff. */
const quietWaitMsMax = 6 * 60_000;
/** After this time it goes on without the data, so that a lasting failure can't suppress alerts. */
const waitMsMax = 15 * 60_000;
const errorCharsMax = 1000;

export class Evaluation {
  readonly batch = new WriteBatch((samples) => this.#write(samples));
  readonly #owner: EvaluatedGroup;
  readonly #timeMs: number;
  /** The time of the queries and of the written samples. */
  readonly #sampleTimeMs: number;
  readonly #storage: RuleStorage;
  readonly #bounds: Bounds & Required<Pick<Bounds, 'neighbours' | 'now'>>;
  /** The rules that haven't ended. */
  #open = new Set<RuleState>();
  #seriesRoom: number;
  #isOverdue = false;
  /** Only while the rules run in order. */
  #views: Views | undefined;

  constructor(
    owner: EvaluatedGroup,
    timeMs: number,
    storage: RuleStorage,
    bounds: Bounds & Required<Pick<Bounds, 'neighbours' | 'now'>>,
  ) {
    this.#owner = owner;
    this.#timeMs = timeMs;
    this.#sampleTimeMs = timeMs - owner.group.queryOffsetMs;
    this.#storage = storage;
    this.#bounds = bounds;
    this.#seriesRoom = bounds.seriesRoom ?? Infinity;
  }

  /** Evaluates rules that aren't running. The last results wait in `batch`. */
  async run(due: readonly ActiveRule[], beganMs: number): Promise<void> {
    for (const active of due) active.running = { timeMs: this.#timeMs, beganMs, missed: 0 };
    this.#open = new Set(due);
    this.#views = new Views(due, (active) => this.#dataOf(active));
    const overdue = this.#bounds.overdue?.then(() => {
      this.#views = undefined;
      this.#isOverdue = true;
      void this.#publish();
    });
    const all: Promise<void>[] = [];
    const byMetric = new Map<string, Promise<unknown>>();
    for (const active of due) {
      const inputs = this.#isOverdue ? namedMetrics(active, byMetric).map((metric) => byMetric.get(metric)) : [];
      const done = Promise.all(inputs).then(() => this.#evaluate(active));
      for (const metric of active.evaluator.outputs) byMetric.set(metric, Promise.all([byMetric.get(metric), done]));
      all.push(done);
      if (!this.#isOverdue) await (overdue ? Promise.race([done, overdue]) : done);
    }
    await Promise.all(all);
  }

  async #publish(): Promise<void> {
    await this.batch.flush();
    this.#bounds.onResults?.();
  }

  async #evaluate(active: ActiveRule): Promise<void> {
    const { evaluator } = active;
    if (evaluator.readsAnyOf(this.batch.metrics)) await this.batch.flush();
    const beganMs = performance.now();
    try {
      this.#bounds.signal?.throwIfAborted();
      const results = await (evaluator.rule.type === 'recording' ? this.#record(active) : this.#alert(active));
      if (!results) return this.#postpone(active);
      active.durationMs = performance.now() - beganMs;
      this.#seriesRoom -= results.series.size;
      const onWritten = (error?: Error) => {
        const hasFailed = error !== undefined && !(error instanceof RejectedSamplesError);
        if (!this.#bounds.signal?.aborted) results.onWritten(hasFailed);
        if (hasFailed && this.#dataOf(active) === 'awaited') this.#postpone(active);
        else this.#finish(active, error && `cannot write the results: ${error.message}`);
      };
      if (results.series.size + active.written.size > 0) this.#views?.noteResults(active);
      await this.batch.add(active, { series: results.series, metrics: evaluator.outputs, onWritten });
    } catch (error) {
      active.durationMs = performance.now() - beganMs;
      if (error instanceof UnavailableError || this.#bounds.signal?.aborted) this.#postpone(active, error as Error);
      else {
        interruptOutput(active, this.#sampleTimeMs);
        this.#finish(active, (error as Error).message);
      }
    }
    if (this.#isOverdue) await this.#publish();
  }

  /** The rule has to make this evaluation again. */
  #postpone(active: ActiveRule, failure?: Error): void {
    const { ingestion, writeError = 'no acceptor is available' } = this.#owner;
    const nowMs = this.#bounds.now();
    active.dueMs = this.#timeMs;
    if (!failure) active.waitingSinceMs ??= nowMs;
    let error = failure?.message;
    if (phaseAt(ingestion, nowMs) === 'interrupted') error ??= `cannot write the results: ${writeError}`;
    else if (this.#waitedMs(active) > quietWaitMsMax)
      error ??= 'the rule is waiting for its data; check the acceptors and the recording rules that it reads';
    this.#end(active, error);
  }

  #finish(active: ActiveRule, error: string | undefined): void {
    if (this.#bounds.signal?.aborted) active.dueMs = this.#timeMs;
    else {
      if (!this.#isAwaited(active)) active.waitingSinceMs = undefined;
      active.evaluatedAtMs = this.#timeMs;
      const { schedule } = this.#owner;
      const dropsBacklog = advance(active, schedule, this.#bounds.now());
      const leavesGap = dropsBacklog && active.dueMs! - this.#timeMs > lookbackMs;
      if (leavesGap) interruptOutput(active, this.#sampleTimeMs + schedule.intervalMs);
    }
    this.#end(active, error);
  }

  #end(active: ActiveRule, error: string | undefined): void {
    const { missed } = active.running!;
    active.running = undefined;
    this.#open.delete(active);
    if (this.#bounds.signal?.aborted) return;
    if (error !== undefined || missed === 0) active.lateSinceMs = undefined;
    else active.lateSinceMs ??= this.#bounds.now();
    active.error = error?.slice(0, errorCharsMax) ?? (missed > 0 ? missedText(missed) : undefined);
  }

  /** If SignalDB can't take the results of rules, it can't take the data of senders either. */
  async #write(samples: readonly WrittenSample[]): Promise<void> {
    const owner = this.#owner;
    const { now, signal } = this.#bounds;
    let hasFailed = false;
    try {
      await this.#storage.write(samples, this.#sampleTimeMs);
    } catch (error) {
      hasFailed = !(error instanceof RejectedSamplesError);
      owner.writeError = (error as Error).message;
      if (error instanceof NoCapacityError) owner.shortageSinceMs = interrupt(owner.ingestion, this.#timeMs).sinceMs;
      throw error;
    } finally {
      if (!hasFailed) owner.writeError = undefined;
      if (!signal?.aborted)
        owner.ingestion = hasFailed
          ? interrupt(owner.ingestion, this.#timeMs)
          : recover(owner.ingestion, now(), owner.options.senderBackoffMsMax);
    }
  }

  get #isReplayed(): boolean {
    return this.#timeMs < this.#owner.schedule.latestMs;
  }

  /** A lack of capacity often comes with an incident, so rules wait only until it is reported as a failure. */
  get #waitMsMax(): number {
    const { ingestion, shortageSinceMs, group } = this.#owner;
    const isShortage = isInGap(ingestion, this.#timeMs) && ingestion!.sinceMs === shortageSinceMs;
    return isShortage ? failureRuleOf(group).forMs : waitMsMax;
  }

  #waitedMs({ waitingSinceMs }: ActiveRule): number {
    return waitingSinceMs === undefined ? 0 : this.#bounds.now() - waitingSinceMs;
  }

  /** Whether senders or recording rules have yet to deliver data of this time. */
  #isAwaited({ evaluator, dueMs }: ActiveRule): boolean {
    const { ingestion } = this.#owner;
    const { now, neighbours } = this.#bounds;
    if (isInGap(ingestion, this.#timeMs) && isInGap(ingestion, now())) return evaluator.readsData;
    // A rule that catches up may reach the present while its input is running on time.
    const openMs = (input: Pick<ActiveRule, 'dueMs' | 'running'>) =>
      input.dueMs ?? (dueMs === undefined ? undefined : input.running?.timeMs);
    // A rule reads the previous result of a later rule in its group.
    return hasInput(
      evaluator,
      neighbours,
      (input) => (openMs(input) ?? Infinity) <= this.#timeMs && !this.#open.has(input),
    );
  }

  #dataOf(active: ActiveRule): DataState {
    if (this.#isAwaited(active)) return this.#waitedMs(active) < this.#waitMsMax ? 'awaited' : 'incomplete';
    const { evaluator } = active;
    const hasGap = (input: Neighbour['state']) =>
      isInGap(input.output, this.#sampleTimeMs) && maySelectSeries(evaluator.rule, input);
    const mayBeLost =
      isInGap(this.#owner.ingestion, this.#timeMs) || hasInput(evaluator, this.#bounds.neighbours, hasGap);
    const wasClockSetBack = this.#timeMs > this.#owner.schedule.latestMs;
    return (mayBeLost || wasClockSetBack) && evaluator.readsData ? 'incomplete' : 'complete';
  }

  /** Undefined if the data is awaited. That is checked before and after the query, because others write meanwhile. */
  async #query(active: ActiveRule) {
    const { rule } = active.evaluator;
    const { limit } = this.#owner.group;
    const before = this.#dataOf(active);
    if (before === 'awaited') return undefined;
    const { language, expr, rangeMs } = rule;
    const view = language === 'promql' ? this.#views?.viewOf(active, this.batch.metrics) : undefined;
    const rowsUntilMs = this.#isReplayed || active.dueMs !== undefined ? this.#timeMs : undefined;
    const query = { language, expr, rangeMs, timeMs: this.#sampleTimeMs, isRepeated: true, view, rowsUntilMs };
    const samples = await this.#storage.query(query);
    const after = this.#dataOf(active);
    if (after === 'awaited') return undefined;
    const { length } = samples;
    if (length > Math.max(0, this.#seriesRoom))
      throw new Error(`with these ${length} series, the tenant's rules exceed rules.seriesMax; aggregate the query`);
    const { alertsMax } = this.#owner.options;
    if (rule.type === 'alerting' && length > alertsMax)
      throw new Error(`${length} alerts exceed the limit of ${alertsMax} (rules.alertsMax); aggregate the query`);
    if (limit > 0 && length > limit)
      throw new Error(`exceeded limit of ${limit} with ${length} ${rule.type === 'alerting' ? 'alerts' : 'series'}`);
    return { samples, isComplete: before === 'complete' && after === 'complete' };
  }

  async #record(active: ActiveRule): Promise<Outcome | undefined> {
    if (this.#dataOf(active) === 'awaited') return undefined;
    const left = active.hasUnknownSeries ? await this.#adoptSeries(active) : undefined;
    const result = await this.#query(active);
    if (!result) return undefined;
    const series = active.evaluator.record(result.samples);
    const timeMs = this.#sampleTimeMs;
    if (!result.isComplete) active.output = expectBy(active.output, timeMs, timeMs + lookbackMs);
    // If an earlier evaluator has written this evaluation, a second write would duplicate its rows.
    const isWritten =
      left?.size === series.size && [...series.keys()].every((key) => left.get(key)?.evaluatedAtMs === this.#timeMs);
    active.hasUnknownSeries &&= isWritten && this.#isReplayed;
    if (isWritten) active.written = new Map();
    const onWritten = (hasFailed: boolean) => {
      if (isWritten) active.written = labelsOf(series);
      if (!hasFailed && result.isComplete) active.output = confirm(active.output, timeMs);
    };
    return { series: isWritten ? new Map() : series, onWritten };
  }

  /** Learns which series an earlier evaluator has left, so that they can end. If that fails, they end by their age. */
  async #adoptSeries(active: ActiveRule) {
    const left = await leftSeries(this.#owner.group, active.evaluator.rule, this.#timeMs, this.#storage).catch(
      (error) => {
        if (error instanceof UnavailableError) throw error;
        return undefined;
      },
    );
    for (const [key, { labels }] of left ?? []) active.written.set(key, labels);
    return left;
  }

  async #alert(active: ActiveRule): Promise<Outcome | undefined> {
    const result = await this.#query(active);
    if (!result) return undefined;
    const { rule } = active.evaluator;
    const { options } = this.#owner;
    const timeMs = this.#timeMs;
    const language = rule.language === 'logql' ? 'logql' : 'promql';
    const query = (expr: string) => this.#storage.query({ language, expr, rangeMs: 0, timeMs });
    const matches = await active.evaluator.match(result.samples, { ...options, timeMs, query }, this.#storage.pause);
    const isReplayed = this.#isReplayed;
    const step = { ...rule, timeMs, matches, isReplayed, receiverIds: options.receiverIds ?? [] };
    const alertsIf = (isIncomplete: boolean) => {
      const mayBeHole =
        isIncomplete && matches.size > 0 && matchesMissingData(...chainOf(rule, this.#bounds.neighbours));
      const forMs = mayBeHole ? Math.max(rule.forMs, isReplayed ? Infinity : waitMsMax) : rule.forMs;
      return nextAlerts(active.alerts, { ...step, forMs, isIncomplete });
    };
    const next = alertsIf(!result.isComplete);
    const onWritten = (hasFailed: boolean) => {
      if (!hasFailed || this.#dataOf(active) !== 'awaited') active.alerts = next;
      // The evaluation will be repeated. The last data before a failure may show its cause, so that doesn't wait.
      else if (rule.forMs === 0) active.alerts = alertsIf(true);
    };
    return { series: seriesOfAlerts(next), onWritten };
  }
}

/** Notes that a recording rule's series lack samples from this time on, so that alerts on them don't resolve. */
function interruptOutput(active: ActiveRule, timeMs: number): void {
  if (active.evaluator.rule.type === 'recording' && active.written.size > 0)
    active.output = interrupt(active.output, timeMs);
}

/** Those of the metrics that a rule's query names or selects by a pattern. */
function namedMetrics({ evaluator }: ActiveRule, metrics: ReadonlyMap<string, unknown>): readonly string[] {
  const { language, expr } = evaluator.rule;
  if (language === 'sql') return [...metrics.keys()].filter((metric) => expr.includes(metric));
  if (!expr.includes('__name__')) return evaluator.inputs;
  return [...metrics.keys()].filter((metric) => evaluator.readsAnyOf([metric]));
}
