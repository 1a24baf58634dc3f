// One group on this runner: its clock, and after each evaluation the checkpoint and the notifications.
import { setMaxListeners } from 'node:events';
import type { RuleGroupRecord } from '@signaldb/protocol';
import {
  type DueAlert,
  decodeState,
  encodeState,
  GroupEvaluator,
  groupOf,
  type Interval,
  type Neighbours,
  observeEveryMs,
  parseDefinition,
  type RuleGroup,
  type RuleStorage,
  type StoredWatermarks,
  stateOf,
} from '@signaldb/rules';
import { type Logger, WakeUp } from '@signaldb/runtime';
import { Checkpoints } from './checkpoints.ts';
import { waitAtMost } from './clock.ts';
import { type AlertDelivery, Notifier } from './notifier.ts';
import { checkOwnLabels } from './owners.ts';
import type { Routing } from './routing.ts';
import { type RulesHost, siteOf } from './rules-host.ts';
import type { WatermarkPoller } from './watermark-poller.ts';

/** What the groups of one tenant share on this runner. */
export interface TenantShare {
  storage(options: {
    readonly owner: string | undefined;
    readonly retryUntilMs: number;
    readonly signal: AbortSignal;
  }): RuleStorage;
  /** How many series the other groups leave for this one. */
  seriesRoom(run: GroupRun): number;
  /** The rules whose results an owner's rules wait for. */
  neighboursOf(owner: string | undefined): Neighbours;
  readonly routing: Routing;
  readonly poller: WatermarkPoller;
  /** The watermarks, if this group has to store them. */
  watermarksFor(run: GroupRun): StoredWatermarks | undefined;
  /** Whether this group raises the tenant's alert about a stalled signal. */
  reportsWaitFor(signal: string): boolean;
  /** Reads the other groups from the control plane. Resolves to false if that fails. */
  refresh(): Promise<boolean>;
  /** Called when a run has other rules than before, or needs the supervisor's attention. */
  onChange(): void;
}

/** A group that this runner has claimed. */
export interface Claim {
  readonly record: RuleGroupRecord;
  /** The last time in which no runner ran. */
  readonly outage: Interval | undefined;
}

/** How often notifications and postponed evaluations are tried again, and removed rules expire. */
const upkeepEveryMs = 5000;
/** How often rules that wait for senders look at the watermark. */
const waitingEveryMs = 1000;
/** Rules wait at most this long for the rules before them, unless they read their results. */
const inOrderMsMax = 1000;
/** The state of a group has to fit into one message to the router. */
const stateCharsMax = 3 << 20;
const retryMsMax = 30_000;
/** Notifications wait this long for the checkpoint, which fails if another runner has the group. */
const checkpointMsMax = 3000;

export class GroupRun {
  readonly evaluator: GroupEvaluator;
  /** Resolves when the run has ended: it was stopped, or its group was deleted and nothing is left to deliver. */
  readonly ended: Promise<void>;
  record: RuleGroupRecord;
  /** Whether the control plane has rejected a checkpoint. The run then waits for `stop` or `detach`. */
  isFenced = false;
  readonly #rules: RulesHost;
  readonly #share: TenantShare;
  readonly #logger: Logger;
  readonly #notifier: Notifier;
  readonly #neighbours: Neighbours = (name) => this.#share.neighboursOf(this.evaluator.group.owner)(name);
  readonly #changed = new WakeUp();
  readonly #evaluations = new Set<Promise<void>>();
  /** Undefined if the control plane has no record of the group. */
  #checkpoints: Checkpoints | undefined;
  #evaluating = abortable();
  #isStopping = false;
  #isKeepingUp = false;
  #isPublishing = false;
  #hasNews = false;
  #next: RuleGroup | undefined;
  /** Evaluations up to this time have begun. */
  #lastMs: number;

  /** `closing` aborts when the runner stops. */
  constructor({ record, outage }: Claim, share: TenantShare, rules: RulesHost, closing: AbortSignal) {
    const { config, onSent, host, clock } = rules;
    const { routing } = share;
    const { tenant, namespace, name } = record;
    const { now } = clock;
    const logger = rules.logger.child({ tenant, namespace, group: name });
    this.record = record;
    this.#share = share;
    this.#rules = rules;
    this.#logger = logger;
    const site = { ...siteOf(config, tenant), repeatMs: config.repeatIntervalMs };
    const group = groupOf(parseDefinition(record.definition), config);
    const { alertsMax, removalGraceMs } = config;
    const evaluator: GroupEvaluator = new GroupEvaluator(group, {
      ...site,
      namespace,
      alertsMax,
      removalGraceMs,
      checkLabels: (rule, labels) =>
        checkOwnLabels(host.access, { tenant, owner: evaluator.group.owner }, rule, labels),
      get receiverIds() {
        return routing.receivers.map(({ id }) => id);
      },
    });
    this.evaluator = evaluator;
    const webhookIds = () => routing.receivers.filter(({ kind }) => kind !== 'alertmanager').map(({ id }) => id);
    const onFenced = () => this.#onFenced();
    const store = host.controlPlane.rules;
    const watermarks = () => share.watermarksFor(this);
    this.#checkpoints = new Checkpoints(evaluator, { store, watermarks, record, webhookIds, logger, now, onFenced });

    const nowMs = now();
    const aliveAtMs = record.aliveAtMs || nowMs;
    evaluator.restore(decodeState(record.checkpoint), { nowMs, aliveAtMs, outage, neighbours: this.#neighbours });
    this.#lastMs = nowMs;

    const onReceipts = () => void this.#checkpoints?.save();
    const isFiring = ({ rule, key }: DueAlert) =>
      this.#neighbours(rule.name).some((other) => {
        const alert = other.rule && other.state.alerts.get(key);
        return alert !== undefined && stateOf(alert) === 'firing';
      });
    const signal = closing;
    this.#notifier = new Notifier(evaluator, { routing, tenant, site, now, isFiring, onSent, onReceipts, signal });
    this.ended = this.#run().catch((err: unknown) =>
      logger.error({ err }, 'a rule group has failed, and starts again'),
    );
  }

  get isDetached(): boolean {
    return this.#checkpoints === undefined;
  }

  get encodedState(): string {
    const { removed, ...state } = this.evaluator.state;
    return encodeState(state, stateCharsMax).text;
  }

  get deliveries(): AlertDelivery[] {
    return this.#notifier.deliveries();
  }

  /** The new definition applies at once. Evaluations that are running start again. */
  update({ version, definition, deletedAtMs }: RuleGroupRecord): void {
    const isDeleted = deletedAtMs !== undefined;
    this.#next = isDeleted
      ? { ...this.evaluator.group, rules: [] }
      : groupOf(parseDefinition(definition), this.#rules.config);
    this.record = { ...this.record, version, definition, deletedAtMs };
    this.#changed.wake();
  }

  /** The control plane has dropped the group without a tombstone. Its alerts end from this runner's memory. */
  detach(): void {
    this.#checkpoints = undefined;
    this.isFenced = false;
    this.update({ ...this.record, deletedAtMs: this.#rules.clock.now() });
  }

  /** Stops evaluating. The alerts and series stay, for the next runner. */
  stop(): void {
    this.#isStopping = true;
    this.#evaluating.abort();
    this.#notifier.close();
    this.#changed.wake();
  }

  /** Stores that this runner is alive. From that time, the next one knows the length of an outage. */
  async confirmAlive(): Promise<void> {
    await this.#checkpoints?.save({ mustConfirm: true });
  }

  /** Whether a rule waits for its data. Failed queries and writes are repeated less often. */
  get #isWaiting(): boolean {
    return this.evaluator.rules.some(({ phase, hasFailed }) => phase === 'waiting' && !hasFailed);
  }

  #onFenced(): void {
    if (this.isFenced || !this.#checkpoints) return;
    this.isFenced = true;
    this.#share.onChange();
  }

  async #run(): Promise<void> {
    const { clock } = this.#rules;
    let upkeepAtMs = clock.now();
    while (!this.#isStopping) {
      const changed = this.#changed.next;
      if (this.#next) {
        await this.#applyUpdate();
        upkeepAtMs = clock.now();
      }
      const nowMs = clock.now();
      const dueMs = this.isFenced ? Infinity : this.#evaluateIfDue(nowMs);
      if (nowMs >= upkeepAtMs || upkeepAtMs > nowMs + upkeepEveryMs) {
        upkeepAtMs = nowMs + upkeepEveryMs;
        this.#catchUp();
        void this.#keepUp();
      } else if (this.#isWaiting && this.#evaluations.size === 0) this.#catchUp();
      const wakeAtMs = Math.min(dueMs, upkeepAtMs, this.#isWaiting ? nowMs + waitingEveryMs : Infinity);
      await waitAtMost(clock, wakeAtMs - nowMs, changed);
    }
    // The next runner shouldn't repeat what receivers are accepting right now.
    const saved = Promise.all([this.#notifier.idle(), ...this.#evaluations]).then(() => this.#checkpoints?.save());
    await waitAtMost(clock, checkpointMsMax, saved);
  }

  async #applyUpdate(): Promise<void> {
    const { evaluator } = this;
    this.#evaluating.abort();
    await Promise.all(this.#evaluations);
    if (this.#isStopping) return;
    this.#evaluating = abortable();
    const nowMs = this.#rules.clock.now();
    const { intervalMs, owner } = evaluator.group;
    if (owner !== this.#next!.owner)
      this.#logger.warn(
        { before: owner, owner: this.#next!.owner },
        'a rule group has another owner, and reads with its selectors',
      );
    evaluator.update(this.#next!, nowMs, this.#neighbours);
    this.#next = undefined;
    if (intervalMs !== evaluator.group.intervalMs) this.#lastMs = nowMs;
    this.#share.onChange();
    void this.#publish();
  }

  /** Starts the latest evaluation that is due, without waiting for earlier ones. Returns the time of the next. */
  #evaluateIfDue(nowMs: number): number {
    const { evaluator } = this;
    const { intervalMs } = evaluator.group;
    // If the clock was set back by much, waiting for it would leave the rules unevaluated.
    if (this.#lastMs > nowMs + intervalMs) this.#lastMs = nowMs;
    const dueMs = evaluator.nextTimeMs(this.#lastMs);
    if (nowMs < dueMs || this.#isStopping) return dueMs;
    const skipped = Math.floor((nowMs - dueMs) / intervalMs);
    const missed = skipped + Number(evaluator.rules.some(({ running }) => running));
    if (missed > 0) this.#rules.metrics.missed.inc({ tenant: this.record.tenant }, missed);
    this.#lastMs = dueMs + skipped * intervalMs;
    this.#start(this.#lastMs);
    return this.#lastMs + intervalMs;
  }

  #catchUp(): void {
    const { evaluator } = this;
    const latestMs = evaluator.nextTimeMs(this.#lastMs) - evaluator.group.intervalMs;
    if (!this.isFenced && !this.#isStopping && evaluator.hasBacklog(latestMs)) this.#start(latestMs);
  }

  #start(timeMs: number): void {
    const evaluation = this.#evaluate(timeMs)
      .catch((err: unknown) => this.#logger.error({ err }, 'the evaluation of a rule group has failed'))
      .finally(() => this.#evaluations.delete(evaluation));
    this.#evaluations.add(evaluation);
  }

  async #evaluate(timeMs: number): Promise<void> {
    const { evaluator } = this;
    const { clock, metrics } = this.#rules;
    const { signal } = this.#evaluating;
    const { intervalMs, owner } = evaluator.group;
    const { poller } = this.#share;
    await poller.refresh(waitingEveryMs);
    const wasWaiting = this.#isWaiting;
    const beganMs = clock.now();
    const isRepeated = timeMs === evaluator.schedule.latestMs;
    const errorsBefore = evaluator.rules.map(({ error }) => error);
    const storage = this.#share.storage({ owner, retryUntilMs: beganMs + Math.min(intervalMs, retryMsMax), signal });
    const overdue = Promise.withResolvers<void>();
    const cancelTimer = clock.after(Math.min(intervalMs / 2, inOrderMsMax), overdue.resolve);
    await evaluator.evaluate(timeMs, storage, {
      seriesRoom: this.#share.seriesRoom(this),
      signal,
      neighbours: this.#neighbours,
      watermarks: poller.watermarks,
      reportsWaitFor: this.#share.reportsWaitFor,
      now: clock.now,
      overdue: overdue.promise,
      onResults: () => void this.#publish(),
    });
    cancelTimer();
    if (signal.aborted) return;
    if (this.#isWaiting && !wasWaiting) this.#changed.wake();
    if (!isRepeated) metrics.evaluated(this.record.tenant, evaluator, clock.now() - beganMs);
    const failed = evaluator.rules.filter(({ error }, i) => error && !errorsBefore[i]);
    if (failed[0])
      this.#logger.warn(
        { rule: failed[0].evaluator.rule.name, reason: failed[0].error, rules: failed.length },
        'rules have failed',
      );
    void this.#publish();
  }

  /** Saves before it notifies, so that a runner that was replaced finds out first. */
  async #publish(): Promise<void> {
    if (this.#isPublishing) {
      this.#hasNews = true;
      return;
    }
    this.#isPublishing = true;
    do {
      this.#hasNews = false;
      if (this.#checkpoints) await waitAtMost(this.#rules.clock, checkpointMsMax, this.#checkpoints.save());
      if (!this.isFenced) this.#notifier.notify();
    } while (this.#hasNews && !this.#isStopping);
    this.#isPublishing = false;
  }

  async #keepUp(): Promise<void> {
    const { evaluator } = this;
    const { now } = this.#rules.clock;
    await this.#share.poller.refresh(observeEveryMs / 2);
    void this.#publish();
    if (this.#isKeepingUp) return;
    this.#isKeepingUp = true;
    // Without the other groups, it is unknown whether a removed rule has moved to one of them.
    if (evaluator.hasExpiredRules(now()) && (await this.#share.refresh()) && !this.#next) {
      evaluator.expire(now(), this.#neighbours);
      void this.#publish();
    }
    const isOver = () => this.record.deletedAtMs !== undefined && !this.#next && evaluator.isFinished(now());
    if (isOver() && ((await this.#checkpoints?.finish()) ?? true)) {
      this.#checkpoints = undefined;
      this.stop();
    }
    this.#isKeepingUp = false;
  }
}

/** Each query of a group listens to its signal. */
function abortable(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}
