// The state of one group, through its evaluations, changes and restarts. The caller supplies the times and the storage.
import type { RuleGroup } from '../files/rule-group.ts';
import type { Interval } from '../watermark/signal-watermark.ts';
import { signalNames } from '../watermark/tenant-watermarks.ts';
import { type ActiveRule, activeRuleOf, queryHashOf, takeStates } from './active-rule.ts';
import { type Alert, ended, isUndelivered, keyOf, type Match, nextAlerts, stateOf } from './alerts.ts';
import { dueRules } from './backlog.ts';
import {
  type Bounds,
  type EvaluatedGroup,
  Evaluation,
  type FullBounds,
  type GroupOptions,
  lookbackMs,
} from './evaluation.ts';
import { type Neighbour, type Neighbours, nameOf, neighboursIn } from './neighbours.ts';
import { openGap } from './output-gap.ts';
import {
  failureMatches,
  isHeartbeat,
  isLongStall,
  isOwnRule,
  ownRulesOf,
  ruleOfHistory,
  waitingMatch,
} from './own-alerts.ts';
import { nextTimeMs, ownSeries, type ScheduledGroup, scheduled } from './own-series.ts';
import { dispatch, type Schedule } from './progress.ts';
import { expire, inherit, type RemovedRule } from './removed-rules.ts';
import { RuleEvaluator, seriesOfAlerts } from './rule-evaluator.ts';
import type { GroupState } from './rule-state.ts';
import { runSecondCursor } from './second-cursor.ts';
import type { RuleStorage } from './storage.ts';
import { labelsOf, type Producer } from './write-batch.ts';

/** What is known when a runner starts a group. */
export interface Restart {
  readonly nowMs: number;
  /** When the group's last evaluator was last known to run. */
  readonly aliveAtMs: number;
  /** The last time in which no runner ran. */
  readonly outage?: Interval | undefined;
  readonly neighbours?: Neighbours;
}

/** A running evaluator reports at least this often that it is alive, while it has alerts. */
export const aliveEveryMs = 15_000;
/** Another runner takes a group over within this time. */
const failoverMsMax = 60_000;
/** A heartbeat ends when an evaluation of its rule is this late. */
const heartbeatLateMsMax = 60_000;

const noNeighbours: Neighbours = () => [];
const seriesCountOf = (rules: readonly Producer[]): number => rules.reduce((sum, { written }) => sum + written.size, 0);

/** Evaluations may overlap each other, but not `update` or `restore`. */
export class GroupEvaluator implements EvaluatedGroup {
  group!: ScheduledGroup;
  /** The rules in their order, followed by SignalDB's own alerts about them. */
  rules: readonly ActiveRule[] = [];
  readonly options: GroupOptions;
  readonly #removed = new Map<string, RemovedRule>();
  /** The series of removed rules, which end at the next evaluation. */
  readonly #ending: Producer[] = [];
  /** The metrics of a group that has lost all rules. They end later, so that a renamed group can continue them. */
  #abandoned: { readonly metrics: readonly string[]; readonly atMs: number } | undefined;
  #outage: Interval | undefined;
  #latestMs = -Infinity;
  #last: Pick<GroupState, 'evaluatedAtMs' | 'durationMs'> = {};

  constructor(group: RuleGroup, options: GroupOptions) {
    this.options = options;
    this.update(group, 0);
  }

  /** The states of the rules in it change with later evaluations. */
  get state(): GroupState {
    const rules = new Map(this.rules.map((active) => [active.evaluator.rule.id, active]));
    const removed = new Map(Array.from(this.#removed, ([id, { active }]) => [id, active]));
    return { ...this.#last, ingestion: this.#outage, rules, removed };
  }

  /** The rules whose alerts are sent. */
  get reported(): ActiveRule[] {
    return [...this.rules, ...[...this.#removed.values()].flatMap(({ active, isGone }) => (isGone ? [active] : []))];
  }

  /** The number of series that the group writes. */
  get seriesCount(): number {
    return seriesCountOf(this.rules);
  }

  get schedule(): Schedule {
    return { latestMs: this.#latestMs, intervalMs: this.group.intervalMs };
  }

  /** Whether a rule has evaluations up to this time to make up, and isn't doing so. */
  hasBacklog(timeMs: number): boolean {
    return this.rules.some(({ dueMs = Infinity, running }) => dueMs <= timeMs && !running);
  }

  /** The first time of an evaluation after `timeMs`. */
  nextTimeMs(timeMs: number): number {
    return nextTimeMs(this.group, timeMs);
  }

  /**
   * Replaces the rules. A rule with the same name and labels keeps its alerts, also if it returns or comes from another
   * group.
   */
  update(group: RuleGroup, nowMs: number, neighbours = noNeighbours): void {
    const before = new Map(this.rules.map((active) => [active.evaluator.rule.id, active]));
    const isRescheduled = group.intervalMs !== this.group?.intervalMs;
    this.group = scheduled(group, this.options.namespace);
    const rules = [...group.rules, ...ownRulesOf(group)];
    const staying = takeStates(rules, before);
    this.rules = rules.map((rule, i) => {
      const known = staying[i] ?? this.#removed.get(rule.id)?.active;
      const active = known ?? activeRuleOf(rule);
      if (known)
        Object.assign(active, { evaluator: new RuleEvaluator(rule), queryHash: queryHashOf(rule), cursor: undefined });
      if (staying[i] && isRescheduled) this.#resume(active, nowMs);
      if (staying[i]) return active;
      active.removedAtMs = undefined;
      const hasReturned = this.#removed.delete(rule.id);
      if (this.#inherit(active, neighbours) || hasReturned) this.#resume(active, this.#handedOverMs(nowMs));
      return active;
    });
    if (group.rules.length > 0) this.#abandoned = undefined;
    else if (before.size > 0) {
      const metrics = new Set([...before.values()].flatMap(({ evaluator }) => evaluator.outputs));
      this.#abandoned = { metrics: [...metrics], atMs: nowMs };
    }
    for (const [id, active] of before) this.#remove(id, active, nowMs);
    if (!this.#abandoned) this.#endRemovedSeries();
  }

  /** The evaluations after this time may be lost if a rule changes its runner or its group now. */
  #handedOverMs(nowMs: number): number {
    const { sinceMs = nowMs, untilMs = 0 } = this.#outage ?? {};
    const stoppedMs = Math.min(nowMs - failoverMsMax, untilMs > nowMs - failoverMsMax ? sinceMs : nowMs);
    return stoppedMs - Math.min(this.group.intervalMs, lookbackMs);
  }

  /** Continues a rule's backlog, or begins one after `afterMs`. */
  #resume(active: ActiveRule, afterMs: number): void {
    const { dueMs, evaluatedAtMs = -Infinity } = active;
    const lastMs = Math.max(evaluatedAtMs, dueMs === undefined ? afterMs : dueMs - this.group.intervalMs);
    if (!isOwnRule(active)) dispatch(active, { type: 'resume', dueMs: this.nextTimeMs(lastMs) });
  }

  #inherit(active: ActiveRule, neighbours: Neighbours): boolean {
    if (isOwnRule(active) || !inherit(active, neighbours)) return false;
    active.written = labelsOf(seriesOfAlerts(active.alerts));
    return true;
  }

  #remove(id: string, active: ActiveRule, nowMs: number): void {
    const graceEndsAtMs = nowMs + (this.options.removalGraceMs ?? 0);
    active.removedAtMs ??= nowMs;
    if (active.evaluator.rule.type === 'recording') active.output = openGap(active.output, nowMs, graceEndsAtMs);
    this.#removed.set(id, { active, graceEndsAtMs });
  }

  #endRemovedSeries(): void {
    for (const { active } of this.#removed.values()) {
      this.#ending.push({ written: active.written });
      active.written = new Map();
    }
  }

  /** Continues from the state of an earlier evaluator. */
  restore(state: GroupState, { nowMs, aliveAtMs, outage, neighbours = noNeighbours }: Restart): void {
    this.#outage = outage;
    const handedOverMs = this.#handedOverMs(nowMs);
    const stored = new Map([...(state.removed ?? []), ...state.rules]);
    const earlier = takeStates(
      this.rules.map(({ evaluator }) => evaluator.rule),
      stored,
    );
    for (const [i, active] of this.rules.entries()) {
      const { type } = active.evaluator.rule;
      const { alerts = new Map(), evaluatedAtMs, durationMs, error, output, dueMs } = earlier[i] ?? {};
      Object.assign(active, { alerts, evaluatedAtMs, durationMs, error, output, dueMs });
      const isArriving = !earlier[i] || earlier[i].removedAtMs !== undefined;
      // A checkpoint is saved when alerts change. So repeating the evaluations after it changes nothing twice.
      if (!isArriving)
        this.#resume(active, Math.max(handedOverMs, aliveAtMs - (evaluatedAtMs ? this.group.intervalMs : 0)));
      else if (this.#inherit(active, neighbours) || earlier[i]) this.#resume(active, handedOverMs);
      active.hasUnknownSeries = type === 'recording';
      active.written = labelsOf(seriesOfAlerts(active.alerts));
    }
    for (const [id, rule] of stored) {
      // The rule was removed while nobody evaluated the group. Its definition is unknown.
      const written = labelsOf(seriesOfAlerts(rule.alerts));
      const output = rule.output && openGap(rule.output, nowMs, nowMs + (this.options.removalGraceMs ?? 0));
      const active = { ...activeRuleOf(ruleOfHistory(nameOf(rule))), queryHash: undefined, ...rule, written, output };
      this.#remove(id, active, nowMs);
    }
    this.#endRemovedSeries();
  }

  /**
   * Makes the evaluations up to a time, as far as their data has arrived. A later call continues, also with the same
   * time. It doesn't reject: a rule that fails gets an `error`, and keeps its alerts.
   */
  async evaluate(timeMs: number, storage: RuleStorage, bounds: Bounds = {}): Promise<void> {
    const beganMs = performance.now();
    const { signal, now = () => this.#latestMs, seriesRoom = Infinity } = bounds;
    const neighbours = bounds.neighbours ?? neighboursIn([{ rules: this.group.rules, state: this.state }]);
    const rules = this.rules.slice(0, this.group.rules.length);
    const isNew = timeMs !== this.#latestMs;
    this.#latestMs = timeMs;
    if (isNew) for (const active of rules) dispatch(active, { type: 'tick', schedule: this.schedule });
    const ending = isNew ? this.#ending.splice(0) : [];
    let isOnTime = isNew;
    let present: Evaluation | undefined;
    for (const { dueMs, due } of dueRules(rules, () => this.schedule)) {
      const taken = seriesCountOf(rules) - seriesCountOf(due);
      const evaluation = new Evaluation(this, dueMs, storage, {
        ...bounds,
        neighbours,
        now,
        seriesRoom: seriesRoom - taken,
      });
      await evaluation.run(due, isOnTime ? timeMs : now());
      isOnTime = false;
      await evaluation.batch.flush();
      if (signal?.aborted) return;
      if (dueMs === timeMs) present = evaluation;
    }
    const { batch } = present ?? new Evaluation(this, timeMs, storage, { ...bounds, neighbours, now });
    for (const producer of ending) await batch.add(producer, { series: new Map() });
    if (!this.#isOvertaken(timeMs)) {
      for (const active of rules) this.#endStaleHeartbeat(active, now());
      for (const own of this.rules.filter(isOwnRule)) {
        this.#evaluateOwn(own, timeMs, { ...bounds, neighbours, now });
        if (isNew) await batch.add(own, { series: seriesOfAlerts(own.alerts) });
      }
      if (isNew) this.#last = { evaluatedAtMs: timeMs, durationMs: performance.now() - beganMs };
    }
    const context = { ...bounds, neighbours, owner: this, storage };
    await Promise.all([batch.flush(), ...rules.map((active) => runSecondCursor(active, context, now()))]);
    await this.#endAbandonedSeries(timeMs, storage, neighbours).catch(() => {});
  }

  /** Whether a later evaluation has ended before this one. */
  #isOvertaken(timeMs: number): boolean {
    const { evaluatedAtMs = -Infinity } = this.#last;
    return evaluatedAtMs > timeMs && evaluatedAtMs <= this.#latestMs;
  }

  #endStaleHeartbeat(active: ActiveRule, nowMs: number): void {
    if (!isHeartbeat(active.evaluator.rule)) return;
    const hasFailed = active.phase !== 'waiting' && active.hasFailed;
    if (!hasFailed && nowMs - (active.dueMs ?? nowMs) <= heartbeatLateMsMax) return;
    active.alerts = new Map(Array.from(active.alerts, ([key, alert]) => [key, ended(alert, nowMs) ?? alert]));
  }

  /** The group that has raised a signal's alert keeps it, so that a change of the groups doesn't repeat it. */
  *#waitingMatches(
    own: ActiveRule,
    { watermarks, reportsWaitFor, neighbours, now }: FullBounds,
  ): Iterable<[string, Match]> {
    for (const signal of signalNames) {
      const watermark = watermarks?.of(signal);
      if (!watermark || !isLongStall(watermark, now())) continue;
      const match = waitingMatch(signal, watermark.stall!);
      const key = keyOf(match.labels);
      const fires = ({ alerts }: Neighbour['state']): boolean =>
        alerts.has(key) && stateOf(alerts.get(key)!) === 'firing';
      const isRaised = neighbours(nameOf(own)).some(({ state }) => fires(state));
      if (fires(own) || (!isRaised && reportsWaitFor?.(signal))) yield [key, match];
    }
  }

  #evaluateOwn(own: ActiveRule, timeMs: number, bounds: FullBounds): void {
    const where = { namespace: this.options.namespace, group: this.group, timeMs };
    const matches =
      own.evaluator.rule.id === 'waiting'
        ? new Map(this.#waitingMatches(own, bounds))
        : failureMatches(this.rules, where);
    const isIncomplete = [...this.#removed.values()].some(({ active, isGone }) => active.error && !isGone);
    const receiverIds = this.options.receiverIds ?? [];
    own.alerts = nextAlerts(own.alerts, { ...own.evaluator.rule, timeMs, matches, isIncomplete, receiverIds });
  }

  /** Ends the series that no other group has continued within two intervals. If that fails, they end by their age. */
  async #endAbandonedSeries(timeMs: number, storage: RuleStorage, neighbours: Neighbours): Promise<void> {
    const { group } = this;
    if (!this.#abandoned || timeMs < this.#abandoned.atMs + 2 * group.intervalMs) return;
    const { metrics, atMs } = this.#abandoned;
    const isBehind = ({ rule, state }: Neighbour) => rule && state.dueMs !== undefined;
    if (metrics.some((metric) => neighbours(metric).some(isBehind))) return;
    this.#abandoned = undefined;
    for (const metric of metrics) {
      const series = (await ownSeries(group, metric, timeMs, storage)).filter((one) => one.evaluatedAtMs <= atMs);
      const markers = series.map(({ labels }) => ({ labels, value: 'stale' as const }));
      if (markers.length > 0) await storage.write(markers, timeMs - group.queryOffsetMs);
    }
  }

  /** Whether `expire` has work to do. */
  hasExpiredRules(nowMs: number): boolean {
    return [...this.#removed.values()].some(({ graceEndsAtMs }) => graceEndsAtMs <= nowMs);
  }

  /** Ends the alerts of the rules that are gone for good, and forgets these rules once their alerts are delivered. */
  expire(nowMs: number, neighbours = noNeighbours): void {
    for (const [id, removed] of this.#removed) {
      if (removed.graceEndsAtMs > nowMs) continue;
      expire(removed, { nowMs, neighbours, receiverIds: this.options.receiverIds ?? [] });
      if (removed.active.alerts.size === 0) this.#removed.delete(id);
    }
  }

  /** Whether nothing is left to evaluate, to write or to deliver. */
  isFinished(nowMs: number): boolean {
    const { receiverIds = [] } = this.options;
    const isOpen = (alert: Alert) => stateOf(alert) !== 'resolved' || isUndelivered(alert, receiverIds);
    const hasSeries = this.#abandoned !== undefined && nowMs < this.#abandoned.atMs + lookbackMs;
    return (
      this.group.rules.length === 0 &&
      this.#removed.size === 0 &&
      !hasSeries &&
      !this.rules.some(({ alerts }) => [...alerts.values()].some(isOpen))
    );
  }
}
