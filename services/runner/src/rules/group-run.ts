// One group on this runner: its clock, and after each evaluation the checkpoint and the notifications.
import { defaultTenant } from '@signaldb/access';
import { labelsFrom } from '@signaldb/promql';
import type { RuleGroupRecord } from '@signaldb/protocol';
import {
  copyOfState,
  decodeState,
  encodeState,
  GroupEvaluator,
  type GroupState,
  groupOf,
  parseDefinition,
  type RuleGroup,
  traceLink,
} from '@signaldb/rules';
import { type Logger, WakeUp } from '@signaldb/runtime';
import { orAfter, pause, type Turns } from '@signaldb/runtime/async';
import type { RunnerHost } from '../host.ts';
import { Checkpoints } from './checkpoints.ts';
import { ClusterStorage } from './cluster-storage.ts';
import type { RulesConfig } from './config.ts';
import type { RuleMetrics } from './metrics.ts';
import { Notifier } from './notifier.ts';
import type { Receiver } from './receivers.ts';
import type { RecordingsElsewhere } from './recordings-elsewhere.ts';

/** What all groups of a runner share. */
export interface RulesHost {
  readonly host: Pick<RunnerHost, 'membership' | 'clients' | 'access' | 'controlPlane'>;
  readonly config: RulesConfig & { readonly externalUrl: string };
  readonly logger: Logger;
  readonly metrics: RuleMetrics;
  readonly receivers: readonly Receiver[];
  readonly onSent: (receiver: Receiver, error?: Error) => void;
}

/** What the groups of one tenant share on this runner. */
export interface TenantShare {
  readonly turns: Turns;
  evaluators(): readonly GroupEvaluator[];
  readonly elsewhere: RecordingsElsewhere;
}

/** What templates, links and notifications know about the installation. */
export function siteOf({ externalUrl, externalLabels }: RulesHost['config'], tenant: string) {
  const site = { externalUrl: externalUrl.replace(/\/+$/, ''), tenant: tenant === defaultTenant ? undefined : tenant };
  const traceUrl = (traceId: string) => traceLink(site, traceId);
  return { ...site, traceUrl, externalLabels: labelsFrom(Object.entries(externalLabels)) };
}

/** How often notifications are tried again, and are sent during a long evaluation. */
const notifyEveryMs = 10_000;
/** The state of a group has to fit into one message to the router. */
const stateCharsMax = 3 << 20;
const retryMsMax = 30_000;
/** Notifications wait this long for the checkpoint, which fails if another runner has the group. */
const checkpointMsMax = 3000;

export class GroupRun {
  readonly evaluator: GroupEvaluator;
  /** Resolves when the run has ended: it was stopped, deleted or fenced off. */
  readonly ended: Promise<void>;
  record: RuleGroupRecord;
  readonly #rules: RulesHost;
  readonly #share: TenantShare;
  readonly #logger: Logger;
  readonly #notifier: Notifier;
  readonly #checkpoints: Checkpoints;
  readonly #stopping = new AbortController();
  readonly #closing: AbortSignal;
  readonly #changed = new WakeUp();
  #next: RuleGroup | undefined;
  /** A copy of the state from before the evaluation that is running. */
  #before: GroupState | undefined;

  /** Starts a group that this runner has claimed. `closing` aborts when the runner stops. */
  constructor(
    claim: { record: RuleGroupRecord; isNew: boolean },
    share: TenantShare,
    rules: RulesHost,
    closing: AbortSignal,
  ) {
    const { record } = claim;
    const { config, receivers, onSent, host } = rules;
    const { tenant, namespace, name } = record;
    [this.record, this.#share, this.#rules, this.#closing] = [record, share, rules, closing];
    const logger = rules.logger.child({ tenant, namespace, group: name });
    this.#logger = logger;
    const site = { ...siteOf(config, tenant), repeatMs: config.repeatIntervalMs };
    const group = groupOf(parseDefinition(record.definition), config);
    this.evaluator = new GroupEvaluator(group, { ...site, namespace, alertsMax: config.alertsMax });
    if (!claim.isNew) this.evaluator.restore(decodeState(record.checkpoint), { ...record, nowMs: Date.now() });
    const webhookIds = receivers.filter(({ kind }) => kind !== 'alertmanager').map(({ id }) => id);
    const store = host.controlPlane.rules;
    this.#checkpoints = new Checkpoints(this.evaluator, {
      store,
      record,
      webhookIds,
      logger,
      onFenced: () => this.stop(),
    });
    const onReceipts = () => void this.#checkpoints.save();
    this.#notifier = new Notifier(this.evaluator, { receivers, tenant, site, onSent, onReceipts, signal: closing });
    this.ended = this.#run().catch((err: unknown) =>
      logger.error({ err }, 'a rule group has failed, and starts again'),
    );
  }

  /** The state after the last whole evaluation, in which all rules and their series agree. */
  get encodedState(): string {
    return encodeState(this.#before ?? this.evaluator.state, stateCharsMax).text;
  }

  /** The new definition applies from the next evaluation. */
  update({ version, definition }: RuleGroupRecord): void {
    this.#next = groupOf(parseDefinition(definition), this.#rules.config);
    this.record = { ...this.record, version, definition };
    this.#changed.wake();
  }

  /** Stops evaluating. The alerts and series stay, for the next runner. */
  stop(): void {
    this.#stopping.abort();
    this.#changed.wake();
  }

  /** After the run of a deleted group has ended: ends its alerts and series. Never rejects. */
  async retire(): Promise<void> {
    const deletedAtMs = Date.now();
    const storage = () => this.#storage(Date.now() + retryMsMax, this.#closing);
    await this.evaluator.endAlerts(deletedAtMs, storage());
    await this.#notifier.notify(deletedAtMs);
    // If the group was only renamed or moved, its successor has continued the series by then.
    await pause(Math.min(2 * this.evaluator.group.intervalMs, 300_000), this.#closing);
    await this.#notifier.notify(Date.now());
    await this.evaluator
      .endSeries({ deletedAtMs, nowMs: Date.now() }, storage())
      .catch((err: unknown) => this.#logger.debug({ err }, 'the series of a deleted rule group end by their age'));
  }

  #storage(retryUntilMs: number, signal: AbortSignal): ClusterStorage {
    return new ClusterStorage({
      ...this.#rules,
      tenant: this.record.tenant,
      turns: this.#share.turns,
      retryUntilMs,
      signal,
    });
  }

  async #run(): Promise<void> {
    const { evaluator } = this;
    const { signal } = this.#stopping;
    const timer = setInterval(() => {
      if (this.#before || this.#notifier.isBehind) void this.#notifier.notify(Date.now());
    }, notifyEveryMs);
    void this.#notifier.notify(Date.now());
    try {
      for (let lastMs = Date.now(); !signal.aborted; ) {
        const nowMs = Date.now();
        if (this.#next && this.#next.intervalMs !== evaluator.group.intervalMs) lastMs = nowMs;
        if (this.#next) evaluator.update(this.#next, nowMs);
        this.#next = undefined;
        const { intervalMs } = evaluator.group;
        // If the clock was set back by much, waiting for it would leave the rules unevaluated.
        if (lastMs > nowMs + intervalMs) lastMs = nowMs;
        const dueMs = evaluator.nextTimeMs(lastMs);
        if (nowMs < dueMs) {
          await orAfter(this.#changed.next, Math.min(dueMs - nowMs, notifyEveryMs));
          continue;
        }
        const missed = Math.floor((nowMs - dueMs) / intervalMs);
        if (missed > 0) this.#rules.metrics.missed.inc({ tenant: this.record.tenant }, missed);
        lastMs = dueMs + missed * intervalMs;
        await this.#evaluate(lastMs);
      }
    } finally {
      clearInterval(timer);
    }
    // The next runner shouldn't repeat what webhooks are accepting right now.
    await orAfter(
      this.#notifier.idle().then(() => this.#checkpoints.save()),
      checkpointMsMax,
    );
  }

  async #evaluate(timeMs: number): Promise<void> {
    const { evaluator } = this;
    const { config, metrics } = this.#rules;
    const { signal } = this.#stopping;
    const errorsBefore = evaluator.rules.map(({ error }) => error);
    const storage = this.#storage(timeMs + Math.min(evaluator.group.intervalMs, retryMsMax), signal);
    const others = this.#share.evaluators().filter((one) => one !== evaluator);
    const seriesRoom = others.reduce((room, { seriesCount }) => room - seriesCount, config.seriesMax);
    const tenantRules = () => [...this.#share.evaluators(), this.#share.elsewhere].flatMap(({ rules }) => rules);
    this.#before = copyOfState(evaluator.state);
    await evaluator.evaluate(timeMs, storage, { seriesRoom, signal, tenantRules });
    this.#before = undefined;
    if (signal.aborted) return;
    metrics.evaluated(this.record.tenant, evaluator);
    const failed = evaluator.rules.filter(({ error }, i) => error && !errorsBefore[i]);
    if (failed[0])
      this.#logger.warn(
        { rule: failed[0].evaluator.rule.name, reason: failed[0].error, rules: failed.length },
        'rules have failed',
      );
    await orAfter(this.#checkpoints.save(), checkpointMsMax);
    // An alert expires some minutes after the time of its message, so a slow evaluation can't use its own time.
    if (!signal.aborted) void this.#notifier.notify(Date.now() - timeMs > notifyEveryMs ? Date.now() : timeMs);
  }
}
