// One evaluation of a group. Its rules run in order and share their writes. Once it is overdue, the remaining rules run
// at the same time, and each waits only for the earlier rules whose metrics it names.
// A rule whose data is still on its way isn't evaluated. It gets the same time again later.

import { matchesMissingData, readsLastSamples } from '../files/missing-data.ts';
import type { Rule } from '../files/rule-group.ts';
import type { Sample } from '../templates/alert-template.ts';
import { lagMsMax } from '../watermark/senders.ts';
import type { Watermark } from '../watermark/signal-watermark.ts';
import { signalNames, type Watermarks } from '../watermark/tenant-watermarks.ts';
import type { ActiveRule } from './active-rule.ts';
import { type Match, nextAlerts } from './alerts.ts';
import { backlogMsMax } from './backlog.ts';
import { chainOf, hasInput, maySelectSeries, type Neighbour, type Neighbours, sourcesOf } from './neighbours.ts';
import { closeGap, isInGap, openGap } from './output-gap.ts';
import { failureMsMin, isHeartbeat, isLongStall, quietWaitMsMax, waitingText } from './own-alerts.ts';
import { leftSeries, type ScheduledGroup } from './own-series.ts';
import { dispatch, type Schedule } from './progress.ts';
import { type SeriesMap, type Site, seriesOfAlerts } from './rule-evaluator.ts';
import type { RuleState } from './rule-state.ts';
import { NoCapacityError, RejectedSamplesError, type RuleStorage, UnavailableError } from './storage.ts';
import { type DataState, Views } from './views.ts';
import { labelsOf, WriteBatch } from './write-batch.ts';

export interface GroupOptions extends Site {
  /** The file or namespace that has the group. */
  readonly namespace: string;
  /** The most pending and firing alerts of one rule. */
  readonly alertsMax: number;
  readonly receiverIds?: readonly string[];
  /** How long the alerts of a removed rule wait for its return. Default: 0. */
  readonly removalGraceMs?: number;
}

/** What the caller of an evaluation supplies. Without a clock, the rules run in order however long they take. */
export interface Bounds {
  /** How many series the group may write. */
  readonly seriesRoom?: number;
  /** Aborts the storage's calls too. Their failures then aren't those of the rules. */
  readonly signal?: AbortSignal;
  /** The rules of the tenant, the group's own included. */
  readonly neighbours?: Neighbours;
  /** If there are no watermarks, all data counts as complete. */
  readonly watermarks?: Watermarks;
  /** Whether this group raises the tenant's alert about a stalled signal. */
  readonly reportsWaitFor?: (signal: string) => boolean;
  readonly now?: () => number;
  /** Resolves when rules shouldn't wait for each other any longer. */
  readonly overdue?: Promise<void>;
  /** Called when rules have new results while others are still running. */
  readonly onResults?: () => void;
}

/** Bounds with their defaults. */
export type FullBounds = Bounds & Required<Pick<Bounds, 'neighbours' | 'now'>>;

/** What all evaluations of a group share. */
export interface EvaluatedGroup {
  readonly group: ScheduledGroup;
  readonly options: GroupOptions;
  readonly schedule: Schedule;
}

/** What a rule writes, and how its state changes afterwards. */
interface Outcome {
  readonly series: SeriesMap;
  onWritten(hasFailed: boolean): void;
}

/** PromQL finds a sample for this long. */
export const lookbackMs = 300_000;
/** After this time a rule goes on without its data, so that a lasting failure can't suppress alerts. */
const waitMsMax = 15 * 60_000;
/** A rejected sender tries again within this time. */
const shedTailMs = 60_000;
const errorCharsMax = 1000;

export class Evaluation {
  readonly batch = new WriteBatch((samples) => this.#storage.write(samples, this.#sampleTimeMs));
  readonly #owner: EvaluatedGroup;
  readonly #timeMs: number;
  /** The time of the queries and of the written samples. */
  readonly #sampleTimeMs: number;
  readonly #storage: RuleStorage;
  readonly #bounds: FullBounds;
  /** The rules that haven't ended. */
  #open = new Set<RuleState>();
  #seriesRoom: number;
  #isOverdue = false;
  #views: Views | undefined;

  constructor(owner: EvaluatedGroup, timeMs: number, storage: RuleStorage, bounds: FullBounds) {
    this.#owner = owner;
    this.#timeMs = timeMs;
    this.#sampleTimeMs = timeMs - owner.group.queryOffsetMs;
    this.#storage = storage;
    this.#bounds = bounds;
    this.#seriesRoom = bounds.seriesRoom ?? Infinity;
  }

  /** Evaluates rules that aren't running. The last results wait in `batch`. */
  async run(due: readonly ActiveRule[], beganMs: number): Promise<void> {
    for (const active of due) dispatch(active, { type: 'start', timeMs: this.#timeMs, beganMs });
    this.#open = new Set(due);
    this.#views = new Views(due, (active) => this.#dataOf(active));
    const overdue = this.#bounds.overdue?.then(() => {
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
      if (!results) return this.#wait(active);
      active.durationMs = performance.now() - beganMs;
      this.#seriesRoom -= results.series.size;
      const onWritten = (error?: Error) => {
        const hasFailed = error !== undefined && !(error instanceof RejectedSamplesError);
        if (!this.#bounds.signal?.aborted) results.onWritten(hasFailed);
        active.hasFailed = hasFailed;
        // A page doesn't wait for the series ALERTS. A lack of capacity can last, so recordings soon go on too.
        const limitMs = error instanceof NoCapacityError ? failureMsMin(this.#owner.group) : waitMsMax;
        const isRepeated = hasFailed && evaluator.rule.type === 'recording' && this.#waitedMs(active) < limitMs;
        if (hasFailed && !isRepeated) interruptOutput(active, this.#sampleTimeMs);
        this.#end(
          active,
          isRepeated ? 'postpone' : 'finish',
          error && `cannot write the results: ${error.message}`,
          hasFailed,
        );
      };
      if (results.series.size + active.written.size > 0) this.#views?.noteResults(active);
      await this.batch.add(active, { series: results.series, metrics: evaluator.outputs, onWritten });
    } catch (error) {
      active.durationMs = performance.now() - beganMs;
      active.hasFailed = true;
      const isRepeated = error instanceof UnavailableError || this.#bounds.signal?.aborted;
      if (!isRepeated) interruptOutput(active, this.#sampleTimeMs);
      this.#end(active, isRepeated ? 'postpone' : 'finish', (error as Error).message);
    }
    if (this.#isOverdue) await this.#publish();
  }

  #end(active: ActiveRule, type: 'postpone' | 'finish', failure?: string, mustWait = false, waitingFor?: string): void {
    const { schedule } = this.#owner;
    const { signal, now } = this.#bounds;
    const wasLate = active.running!.beganMs - this.#timeMs >= schedule.intervalMs;
    const isBlocked = mustWait || this.#isAwaited(active);
    const error = failure?.slice(0, errorCharsMax);
    this.#open.delete(active);
    dispatch(
      active,
      signal?.aborted ? { type: 'abort' } : { type, schedule, nowMs: now(), isBlocked, error, waitingFor },
    );
    if (active.phase !== 'waiting' && !active.cursor?.isRunning) active.cursor = undefined;
    if (active.phase === 'too-slow' && wasLate && active.dueMs! - this.#timeMs > lookbackMs)
      interruptOutput(active, this.#sampleTimeMs + schedule.intervalMs);
  }

  /** Postpones a rule, and says what it waits for. That is an error only if it lasts. */
  #wait(active: ActiveRule): void {
    const { watermarks, now } = this.#bounds;
    const signal = active.evaluator.signals.find((one) => watermarks && watermarks.of(one).timeMs < this.#timeMs);
    const cause = signal ? `senders of ${signal}` : 'recording rules';
    const isLong = signal ? isLongStall(watermarks!.of(signal), now()) : this.#waitedMs(active) > quietWaitMsMax;
    if (watermarks?.isUnreachable) this.#end(active, 'postpone', 'no acceptor is available', true, 'acceptors');
    else
      this.#end(
        active,
        'postpone',
        isLong ? `${waitingText}; check the ${cause} that it reads` : undefined,
        true,
        cause,
      );
  }

  get #isReplayed(): boolean {
    return this.#timeMs < this.#owner.schedule.latestMs;
  }

  #watermarksOf({ evaluator }: ActiveRule): Watermark[] {
    return evaluator.signals.flatMap((signal) => this.#bounds.watermarks?.of(signal) ?? []);
  }

  #waitedMs({ waitingSinceMs }: ActiveRule): number {
    return waitingSinceMs === undefined ? 0 : this.#bounds.now() - waitingSinceMs;
  }

  /** Whether senders or recording rules have yet to deliver data of this time. */
  #isAwaited(active: ActiveRule): boolean {
    const { evaluator, dueMs } = active;
    const { neighbours } = this.#bounds;
    // A watermark includes the senders' lag, so only an offset beyond any lag spares a rule the wait.
    const neededMs = Math.min(this.#timeMs, this.#sampleTimeMs + lagMsMax);
    if (this.#watermarksOf(active).some(({ timeMs }) => timeMs < neededMs)) return true;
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
    if (this.#isAwaited(active)) return this.#waitedMs(active) < waitMsMax ? 'awaited' : 'incomplete';
    const { evaluator } = active;
    const hasGap = (input: Neighbour['state']) =>
      isInGap(input.output, this.#sampleTimeMs) && maySelectSeries(evaluator.rule, input);
    const mayBeLost = this.#isInHole(active) || hasInput(evaluator, this.#bounds.neighbours, hasGap);
    const wasClockSetBack = this.#timeMs > this.#owner.schedule.latestMs;
    return mayBeLost || wasClockSetBack ? 'incomplete' : 'complete';
  }

  /** Whether senders have dropped data that the query would read. */
  #isInHole(active: ActiveRule): boolean {
    const holes = this.#watermarksOf(active).flatMap((watermark) => watermark.holes);
    if (holes.length === 0) return false;
    // A hole begins up to one interval after the last sample.
    const bridgedMs = readsLastSamples(active.evaluator.rule) ? lookbackMs - lagMsMax : 0;
    return holes.some(({ sinceMs, untilMs }) => this.#timeMs >= sinceMs + bridgedMs && this.#sampleTimeMs < untilMs);
  }

  /** Whether SignalDB has stood still for long, and not every sender has had its turn since. */
  #followsStandstill(active: ActiveRule): boolean {
    return this.#watermarksOf(active)
      .flatMap(({ holes }) => holes)
      .some(({ sinceMs, untilMs }) => untilMs - sinceMs > backlogMsMax && this.#sampleTimeMs < untilMs + lagMsMax);
  }

  /** Whether acceptors have just rejected rows that a rule may read, also through recording rules. */
  #isShed(rule: Rule): boolean {
    const { watermarks, neighbours } = this.#bounds;
    return signalNames
      .filter((signal) => this.#sampleTimeMs < (watermarks?.of(signal).shedMs ?? -Infinity) + shedTailMs)
      .some((signal) => chainOf(rule, neighbours).some((one) => sourcesOf(one).signals.includes(signal)));
  }

  /** Undefined if the data is awaited. That is checked before and after the query, because others write meanwhile. */
  async #query(active: ActiveRule) {
    const { rule } = active.evaluator;
    const before = this.#dataOf(active);
    if (before === 'awaited') return undefined;
    const { name, language, expr, rangeMs } = rule;
    const view = language === 'promql' ? this.#views?.viewOf(active, this.batch.metrics) : undefined;
    const rowsUntilMs = this.#isReplayed || active.dueMs !== undefined ? this.#timeMs : undefined;
    const query = { name, language, expr, rangeMs, timeMs: this.#sampleTimeMs, isRepeated: true, view, rowsUntilMs };
    const samples = await this.#storage.query(query);
    const after = this.#dataOf(active);
    if (after === 'awaited') return undefined;
    const { length } = samples;
    if (length > Math.max(0, this.#seriesRoom))
      throw new Error(
        `with these ${length} series, the tenant's rules exceed rules.seriesMax${this.#owner.group.owner ? ', or the team its share of that' : ''}; aggregate the query`,
      );
    checkResultSize(rule, length, this.#owner);
    return { samples, isComplete: before === 'complete' && after === 'complete' };
  }

  async #record(active: ActiveRule): Promise<Outcome | undefined> {
    if (this.#dataOf(active) === 'awaited') return undefined;
    const left = active.hasUnknownSeries ? await this.#adoptSeries(active) : undefined;
    const result = await this.#query(active);
    if (!result) return undefined;
    const series = active.evaluator.record(result.samples, this.#owner.options);
    const timeMs = this.#sampleTimeMs;
    if (!result.isComplete) active.output = openGap(active.output, timeMs, timeMs + lookbackMs);
    // If an earlier evaluator has written this evaluation, a second write would duplicate its rows.
    const isWritten =
      left?.size === series.size && [...series.keys()].every((key) => left.get(key)?.evaluatedAtMs === this.#timeMs);
    active.hasUnknownSeries &&= isWritten && this.#isReplayed;
    if (isWritten) active.written = new Map();
    const onWritten = (hasFailed: boolean) => {
      if (isWritten) active.written = labelsOf(series);
      if (!hasFailed && result.isComplete) active.output = closeGap(active.output, timeMs);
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
    const beforeQuery = active.alerts;
    const result = await this.#query(active);
    if (!result) return undefined;
    const { rule } = active.evaluator;
    const { options } = this.#owner;
    const timeMs = this.#timeMs;
    const matches = await matchesOf(active, result.samples, { ...options, timeMs }, this.#storage);
    const isReplayed = this.#isReplayed;
    const keepFiringForMs = Math.max(rule.keepFiringForMs, this.#isShed(rule) && !isHeartbeat(rule) ? waitMsMax : 0);
    const step = { timeMs, matches, keepFiringForMs, isReplayed, receiverIds: options.receiverIds ?? [] };
    const mayMatchHole = () => matches.size > 0 && matchesMissingData(...chainOf(rule, this.#bounds.neighbours));
    const alertsIf = (isIncomplete: boolean) => {
      // The standstill doesn't count for `for`.
      if (this.#followsStandstill(active) && mayMatchHole())
        return nextAlerts(active.alerts, { ...step, forMs: 0, matches: new Map(), isIncomplete: true });
      const mayBeHole = isIncomplete && mayMatchHole();
      const forMs = mayBeHole
        ? Math.max(rule.forMs, isReplayed || this.#isInHole(active) ? Infinity : waitMsMax)
        : rule.forMs;
      return nextAlerts(active.alerts, { ...step, forMs, isIncomplete, beforeQuery });
    };
    const before = active.alerts;
    const next = alertsIf(!result.isComplete);
    // If SignalDB can't take the results of rules, it can't take the data of senders either.
    const onWritten = (hasFailed: boolean) => {
      if (hasFailed && active.evaluator.signals.length > 0) active.alerts = alertsIf(true);
      // The second cursor may have added alerts during the write.
      else active.alerts = active.alerts === before ? next : alertsIf(!result.isComplete);
    };
    return { series: seriesOfAlerts(next), onWritten };
  }
}

/** @throws Error if a result has more series than the rule's limits allow */
export function checkResultSize({ type }: Rule, length: number, { group, options }: EvaluatedGroup): void {
  const { limit } = group;
  if (type === 'alerting' && length > options.alertsMax)
    throw new Error(`${length} alerts exceed the limit of ${options.alertsMax} (rules.alertsMax); aggregate the query`);
  if (limit > 0 && length > limit)
    throw new Error(`exceeded limit of ${limit} with ${length} ${type === 'alerting' ? 'alerts' : 'series'}`);
}

/** Expands the templates of an alerting rule for each sample. */
export function matchesOf(
  { evaluator }: ActiveRule,
  samples: readonly Sample[],
  scope: Site & { readonly timeMs: number },
  storage: RuleStorage,
): Promise<Map<string, Match>> {
  const language = evaluator.rule.language === 'logql' ? 'logql' : 'promql';
  const query = (expr: string) => storage.query({ language, expr, rangeMs: 0, timeMs: scope.timeMs });
  return evaluator.match(samples, { ...scope, query }, storage.pause);
}

/** Notes that a recording rule's series lack samples from this time on, so that alerts on them don't resolve. */
function interruptOutput(active: ActiveRule, timeMs: number): void {
  if (active.evaluator.rule.type === 'recording' && active.written.size > 0)
    active.output = openGap(active.output, timeMs);
}

/** Returns the keys of `metrics` that a rule's query names or selects by a pattern. */
function namedMetrics({ evaluator }: ActiveRule, metrics: ReadonlyMap<string, unknown>): readonly string[] {
  const { language, expr } = evaluator.rule;
  if (language === 'sql') return [...metrics.keys()].filter((metric) => expr.includes(metric));
  if (!expr.includes('__name__')) return evaluator.inputs;
  return [...metrics.keys()].filter((metric) => evaluator.readsAnyOf([metric]));
}
