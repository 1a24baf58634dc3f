// Evaluates the rules of a group in order. The caller supplies the times and the storage.
import { hash } from 'node:crypto';
import { type Labels, labelValue, withLabel } from '@signaldb/promql';
import type { Rule, RuleGroup } from '../files/rule-group.ts';
import { type Alert, advance, copyOfAlerts, hasOpenReceipts, keyOf, stateOf } from './alerts.ts';
import { type Evaluated, readsFailedRecording } from './failed-inputs.ts';
import { failureMatches, failureRuleOf, ruleOfHistory } from './failure-alert.ts';
import { RuleEvaluator, type Site, seriesOfAlerts } from './rule-evaluator.ts';
import type { GroupState, RuleState } from './rule-state.ts';
import type { RuleStorage } from './storage.ts';
import { type Producer, WriteBatch } from './write-batch.ts';

export interface GroupOptions extends Site {
  /** The file or namespace that has the group. */
  readonly namespace: string;
  /** The most pending and firing alerts of one rule. */
  readonly alertsMax: number;
}

/** A rule with its state. */
export interface ActiveRule extends RuleState, Producer {
  readonly evaluator: RuleEvaluator;
  /** Whether an earlier evaluator may have written series that `written` lacks. */
  hasUnknownSeries?: boolean;
  /** The first of the evaluations that have failed in a row. */
  failsSinceMs?: number | undefined;
  /** Until this time, the recorded series that it reads may be missing because queries have failed. */
  doubtUntilMs?: number;
}

/** The limits of one evaluation. */
export interface Bounds {
  /** How many series the group may write. */
  readonly seriesRoom?: number;
  /** Aborts the storage's calls too. Their failures then aren't those of the rules. */
  readonly signal?: AbortSignal;
  /** The rules whose results this group may read, its own included. */
  readonly tenantRules?: () => readonly Evaluated[];
}

/** What one rule needs of the evaluation of its group. */
interface RuleStep extends Required<Omit<Bounds, 'signal'>> {
  readonly timeMs: number;
  readonly isDataInDoubt: boolean;
  /** Collects the changes that end alerts. */
  readonly endings: (() => void)[];
}

/** A running evaluator reports at least this often that it is alive, while it has alerts. */
export const aliveEveryMs = 15_000;
/** A longer interruption is an outage. After an outage beyond the second limit, pending alerts start over. */
const failoverMsMax = 60_000;
const outageMsMax = 3_600_000;
/** After an outage, senders get at most this long to deliver what they have queued. */
const catchUpMsMax = 120_000;
const errorCharsMax = 1000;

const labelsOf = (series: ReadonlyMap<string, { labels: Labels }>) =>
  new Map(Array.from(series, ([key, { labels }]) => [key, labels]));

/** The state of one group. `evaluate`, `update` and `end` must not overlap. */
export class GroupEvaluator {
  group!: RuleGroup;
  /** The rules in their order, followed by the alert about their failures. */
  rules: readonly ActiveRule[] = [];
  /** Firing alerts that have ended because their rule was removed or exceeded its limit. The caller takes them. */
  readonly abandoned: { readonly rule: Rule; readonly alerts: readonly Alert[] }[] = [];
  readonly #options: GroupOptions;
  /** Removed rules, whose series end at the next evaluation. */
  #removed: ActiveRule[] = [];
  #last: Omit<GroupState, 'rules'> = {};
  #writesFailSinceMs: number | undefined;
  /** Until this time, recent data may be missing because SignalDB couldn't take it. */
  #doubtUntilMs = -Infinity;

  constructor(group: RuleGroup, options: GroupOptions) {
    this.#options = options;
    this.update(group, 0);
  }

  get state(): GroupState {
    return { ...this.#last, rules: new Map(this.rules.map((active) => [active.evaluator.rule.id, active])) };
  }

  /** The number of series that the group writes. */
  get seriesCount(): number {
    return this.rules.reduce((sum, { written }) => sum + written.size, 0);
  }

  /** The first time of an evaluation after `timeMs`. A hash spreads the groups over their interval. */
  nextTimeMs(timeMs: number): number {
    const { name, intervalMs } = this.group;
    const phaseMs =
      Number.parseInt(hash('sha256', `${this.#options.namespace}\0${name}`).slice(0, 12), 16) % intervalMs;
    return (Math.floor((timeMs - phaseMs) / intervalMs) + 1) * intervalMs + phaseMs;
  }

  /** Replaces the rules. Those that keep their name and labels keep their alerts. */
  update(group: RuleGroup, nowMs: number): void {
    const before = new Map(this.rules.map((active) => [active.evaluator.rule.id, active]));
    this.rules = [...group.rules, failureRuleOf(group)].map((rule) => ({
      ...(before.get(rule.id) ?? { alerts: new Map(), written: new Map() }),
      evaluator: new RuleEvaluator(rule),
    }));
    this.group = group;
    for (const { evaluator } of this.rules) before.delete(evaluator.rule.id);
    for (const active of before.values()) this.#abandon(active, nowMs);
    this.#removed.push(...before.values());
  }

  /**
   * Continues from the state of an earlier evaluator, which was last known to run at `aliveAtMs`. The time of a
   * failover counts for pending alerts. The time of a longer outage doesn't, because nobody has seen their condition.
   */
  restore(state: GroupState, { aliveAtMs, nowMs }: { readonly aliveAtMs: number; readonly nowMs: number }): void {
    const gapMs = nowMs - aliveAtMs;
    const downMs = gapMs - aliveEveryMs - this.group.intervalMs;
    for (const [id, { alerts }] of state.rules) {
      const [first] = alerts.values();
      if (!first || this.rules.some(({ evaluator }) => evaluator.rule.id === id)) continue;
      // The rule was removed while nobody evaluated the group. Only its alerts are known.
      const evaluator = new RuleEvaluator(ruleOfHistory(labelValue(first.labels, 'alertname')));
      this.#removed.push({ evaluator, alerts, written: labelsOf(seriesOfAlerts(alerts)) });
      this.#abandon(this.#removed.at(-1)!, nowMs);
    }
    for (const active of this.rules) {
      const { id, type } = active.evaluator.rule;
      active.hasUnknownSeries = type === 'recording';
      if (type === 'recording') active.error = state.rules.get(id)?.error;
      const alerts = state.rules.get(id)?.alerts ?? new Map<string, Alert>();
      active.written = labelsOf(seriesOfAlerts(alerts));
      for (const [key, alert] of alerts) {
        const isInterrupted = downMs > failoverMsMax && stateOf(alert) === 'pending';
        if (isInterrupted && downMs > outageMsMax) continue;
        if (stateOf(alert) !== 'resolved') this.#doubtUntilMs = nowMs + Math.min(downMs, catchUpMsMax);
        active.alerts.set(key, isInterrupted ? { ...alert, activeAtMs: alert.activeAtMs + gapMs } : alert);
      }
    }
  }

  /** Evaluates all rules at one time. It doesn't reject: a rule that fails gets an `error`, and keeps its alerts. */
  async evaluate(timeMs: number, storage: RuleStorage, bounds: Bounds = {}): Promise<void> {
    const { signal, tenantRules = () => this.rules } = bounds;
    let { seriesRoom = Infinity } = bounds;
    const endings: RuleStep['endings'] = [];
    const beganMs = performance.now();
    const batch = new WriteBatch(storage, timeMs - this.group.queryOffsetMs);
    const [rules, own] = [this.rules.slice(0, -1), this.rules.at(-1)!];
    const failedRecords = new Set<string>();
    const noteFailures = (done: readonly ActiveRule[]) => {
      for (const { error, evaluator } of done)
        if (error && evaluator.rule.type === 'recording') failedRecords.add(evaluator.rule.name);
    };
    for (const [i, active] of rules.entries()) {
      const { evaluator } = active;
      if (evaluator.readsAnyOf(batch.metrics)) await batch.flush();
      if (batch.hasFailed) noteFailures(rules.slice(0, i));
      const isDataInDoubt =
        timeMs <= Math.max(this.#doubtUntilMs, active.doubtUntilMs ?? -Infinity) || evaluator.readsAnyOf(failedRecords);
      const ruleBeganMs = performance.now();
      try {
        const step = { timeMs, isDataInDoubt, seriesRoom, tenantRules, endings };
        const series = await this.#evaluateRule(active, step, storage);
        seriesRoom -= series.size;
        active.error = active.failsSinceMs = undefined;
        await batch.add(active, series, evaluator.outputs);
      } catch (error) {
        if (signal?.aborted) return;
        active.error = (error as Error).message.slice(0, errorCharsMax);
        noteFailures([active]);
        this.#noteFailure(active, timeMs);
      }
      active.evaluatedAtMs = timeMs;
      active.durationMs = performance.now() - ruleBeganMs;
    }
    for (const removed of this.#removed.splice(0)) await batch.add(removed, new Map(), []);
    await batch.flush();
    if (signal?.aborted) return;
    if (!batch.hasFailed) for (const end of endings) end();

    const failures = rules.flatMap(({ evaluator, error }) => (error ? [{ rule: evaluator.rule.name, error }] : []));
    const matches = failureMatches({ namespace: this.#options.namespace, group: this.group.name }, failures);
    advance(own.alerts, { ...own.evaluator.rule, timeMs, matches });
    own.error = undefined;
    await batch.add(own, seriesOfAlerts(own.alerts), []);
    // If all queries fail, only this write shows whether senders can deliver.
    if (!batch.hasFailed) await batch.flush();
    this.#noteWrites(batch.hasFailed, timeMs);
    this.#last = { evaluatedAtMs: timeMs, durationMs: performance.now() - beganMs };
  }

  /** If SignalDB can't take the results of rules, it can't take the samples of senders either. */
  #noteWrites(hasFailed: boolean | undefined, timeMs: number): void {
    this.#writesFailSinceMs = hasFailed ? (this.#writesFailSinceMs ?? timeMs) : undefined;
    if (!hasFailed) return;
    const catchUpMs = Math.min(timeMs - this.#writesFailSinceMs!, catchUpMsMax);
    this.#doubtUntilMs = Math.max(this.#doubtUntilMs, timeMs + this.group.intervalMs + catchUpMs);
  }

  /**
   * While a rule's queries fail, those of recording rules on other runners may fail too, and recover a little later.
   * By Prometheus' convention, only recorded metrics have a colon in their name.
   */
  #noteFailure(active: ActiveRule, timeMs: number): void {
    active.failsSinceMs ??= timeMs;
    const readsRecordings = active.evaluator.inputs.some((metric) => metric.includes(':'));
    if (readsRecordings && timeMs - active.failsSinceMs >= failoverMsMax) active.doubtUntilMs = timeMs + catchUpMsMax;
  }

  async #evaluateRule(active: ActiveRule, step: RuleStep, storage: RuleStorage) {
    const { evaluator, alerts } = active;
    const { rule } = evaluator;
    const { limit, queryOffsetMs } = this.group;
    const { timeMs } = step;
    const samples = await storage.query({ ...rule, timeMs: timeMs - queryOffsetMs });
    if (samples.length > Math.max(0, step.seriesRoom))
      throw new Error(
        `with these ${samples.length} series, the tenant's rules exceed rules.seriesMax; aggregate the query`,
      );
    if (rule.type === 'recording') {
      if (limit > 0 && samples.length > limit)
        throw new Error(`exceeded limit of ${limit} with ${samples.length} series`);
      // If this fails, the earlier series end by their age.
      if (active.hasUnknownSeries) await this.#adoptSeries(active, timeMs, storage).catch(() => {});
      return evaluator.record(samples);
    }
    const { alertsMax } = this.#options;
    if (samples.length > alertsMax)
      throw new Error(
        `${samples.length} alerts exceed the limit of ${alertsMax} (rules.alertsMax); aggregate the query`,
      );
    const language = rule.language === 'logql' ? 'logql' : 'promql';
    const query = (expr: string) => storage.query({ language, expr, rangeMs: 0, timeMs });
    const matches = await evaluator.match(samples, { ...this.#options, timeMs, query }, storage.pause);
    // Alerts begin at once, but end only after the write has succeeded: a failed write may be why data is missing.
    const change = { ...rule, timeMs, matches };
    advance(alerts, { ...change, isDataInDoubt: true });
    const mayEnd =
      !step.isDataInDoubt &&
      [...alerts].some(([key, alert]) => !matches.has(key) && stateOf(alert) !== 'resolved') &&
      !readsFailedRecording(evaluator, step.tenantRules());
    const after = mayEnd ? copyOfAlerts(alerts) : alerts;
    if (mayEnd) advance(after, change);
    const count = [...after.values()].filter((alert) => stateOf(alert) !== 'resolved').length;
    if (limit === 0 || count <= limit) {
      if (mayEnd) step.endings.push(() => advance(alerts, change));
      return seriesOfAlerts(after);
    }
    this.#abandon(active, timeMs);
    throw new Error(`exceeded limit of ${limit} with ${count} alerts`);
  }

  #abandon({ evaluator, alerts }: ActiveRule, nowMs: number): void {
    const notified = [...alerts.values()].filter(hasOpenReceipts);
    for (const alert of notified) alert.resolvedAtMs ??= nowMs;
    if (notified.length > 0) this.abandoned.push({ rule: evaluator.rule, alerts: notified });
    alerts.clear();
  }

  /** Learns which series an earlier evaluator has left, so that those which the rule no longer returns can end. */
  async #adoptSeries(active: ActiveRule, timeMs: number, storage: RuleStorage): Promise<void> {
    active.hasUnknownSeries = false;
    const { rule } = active.evaluator;
    const later = this.group.rules.slice(this.group.rules.indexOf(rule) + 1).filter(({ name }) => name === rule.name);
    const fits = ({ labels }: Rule, series: Labels) =>
      Object.entries(labels).every(([name, value]) => labelValue(series, name) === value);
    // Of several rules that fit, the last one gets the series. By then it is known whether another has written it.
    for (const labels of await this.#ownSeries(rule.name, { timeMs, writtenUntilMs: timeMs }, storage))
      if (fits(rule, labels) && !later.some((other) => fits(other, labels))) active.written.set(keyOf(labels), labels);
  }

  /** The series whose last sample this group has written. Its times of evaluation tell them from those of others. */
  async #ownSeries(metric: string, times: { timeMs: number; writtenUntilMs: number }, storage: RuleStorage) {
    const { queryOffsetMs } = this.group;
    const expr = `timestamp({__name__=${JSON.stringify(metric)}})`;
    const samples = await storage.query({ language: 'promql', expr, rangeMs: 0, timeMs: times.timeMs - queryOffsetMs });
    return samples.flatMap(({ labels, value }) => {
      const evaluatedAtMs = Math.round((value as number) * 1000) + queryOffsetMs;
      const isOwn = evaluatedAtMs <= times.writtenUntilMs && this.nextTimeMs(evaluatedAtMs - 1) === evaluatedAtMs;
      return isOwn ? [withLabel(labels, '__name__', metric)] : [];
    });
  }

  /** Ends the alerts of a group that was deleted, and their series. */
  async endAlerts(nowMs: number, storage: RuleStorage): Promise<void> {
    const batch = new WriteBatch(storage, nowMs - this.group.queryOffsetMs);
    for (const active of [...this.rules, ...this.#removed].filter(
      ({ evaluator }) => evaluator.rule.type === 'alerting',
    )) {
      this.#abandon(active, nowMs);
      await batch.add(active, new Map(), []);
    }
    await batch.flush();
  }

  /** Ends the recorded series of a group that was deleted at `deletedAtMs`, unless another group has continued them. */
  async endSeries({ deletedAtMs, nowMs }: { deletedAtMs: number; nowMs: number }, storage: RuleStorage): Promise<void> {
    const metrics = new Set(this.group.rules.filter(({ type }) => type === 'recording').map(({ name }) => name));
    for (const metric of metrics) {
      const series = await this.#ownSeries(metric, { timeMs: nowMs, writtenUntilMs: deletedAtMs }, storage);
      const markers = series.map((labels) => ({ labels, value: 'stale' as const }));
      if (markers.length > 0) await storage.write(markers, nowMs - this.group.queryOffsetMs);
    }
  }
}
