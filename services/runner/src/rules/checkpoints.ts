// Keeps the alerts of one group in the control plane, from where the next runner continues.
import { hash } from 'node:crypto';
import { type GrpcError, Status } from '@signaldb/grpc';
import { type RuleGroupRecord, type RuleStore, ruleLimits } from '@signaldb/protocol';
import {
  type Alert,
  aliveEveryMs,
  allRulesOf,
  encodeState,
  type GroupEvaluator,
  observeEveryMs,
  type StoredWatermarks,
  stateOf,
} from '@signaldb/rules';
import type { Logger } from '@signaldb/runtime';
import { Semaphore } from '@signaldb/runtime/async';

export interface CheckpointOptions {
  readonly store: RuleStore;
  readonly record: RuleGroupRecord;
  /** The receivers whose receipts have to survive a failover. Alertmanager doesn't mind repeats. */
  readonly webhookIds: () => readonly string[];
  /** The tenant's watermarks, if this group stores them. */
  readonly watermarks?: () => StoredWatermarks | undefined;
  readonly logger: Logger;
  readonly now: () => number;
  /** Called if another runner has the group, or if it was deleted. */
  readonly onFenced: () => void;
}

export class Checkpoints {
  readonly #evaluator: GroupEvaluator;
  readonly #options: CheckpointOptions;
  readonly #semaphore = new Semaphore();
  #saved = '';
  #aliveAtMs = 0;
  #problem: string | undefined;
  #isWaiting = false;
  #mustConfirm = false;

  constructor(evaluator: GroupEvaluator, options: CheckpointOptions) {
    this.#evaluator = evaluator;
    this.#options = options;
  }

  /**
   * Saves the alerts if they have changed. With `mustConfirm`, it stores in any case that the runner is alive.
   * Never rejects: after a failure, the next call tries again.
   */
  async save({ mustConfirm = false } = {}): Promise<void> {
    this.#mustConfirm ||= mustConfirm;
    // While the control plane is unavailable, calls don't pile up. The one that waits saves the newest state.
    if (this.#isWaiting) return this.#semaphore.run(async () => {});
    this.#isWaiting = true;
    await this.#semaphore.run(() => this.#save());
  }

  /** Values and annotations change with every evaluation, and don't count. */
  #digest(): string {
    const { state } = this.#evaluator;
    const webhookIds = this.#options.webhookIds();
    const factsOf = (alert: Alert | undefined): unknown =>
      alert && [
        [alert.activeAtMs, alert.firedAtMs, alert.resolvedAtMs, alert.keepFiringSinceMs, alert.unsent],
        webhookIds.map((id) => alert.receipts[id]),
        factsOf(alert.previous),
      ];
    // Other groups learn from the checkpoint which rules there were, and which recorded series are incomplete.
    const rules = allRulesOf(state).map(([id, rule]) => [
      [id, rule.queryHash, rule.output, rule.removedAtMs, rule.dueMs],
      Array.from(rule.alerts, ([key, alert]) => [key, factsOf(alert)]),
    ]);
    // Senders change all the time, so they count once for each period.
    const { atMs = 0, signals = {} } = this.#options.watermarks?.() ?? {};
    const stalls = Object.values(signals).map(({ stall }) => [stall?.sinceMs, stall?.returnedMs]);
    return hash('sha256', JSON.stringify([rules, state.ingestion, Math.floor(atMs / observeEveryMs), stalls]));
  }

  /** Lets the control plane remove a deleted group. Returns whether the run may end. */
  finish(): Promise<boolean> {
    const { store, record, now } = this.#options;
    const { tenant, source, namespace, name, epoch } = record;
    return this.#semaphore.run(() =>
      store.save({ tenant, source, namespace, name, epoch, checkpoint: '', aliveAtMs: now() }).then(
        () => true,
        (error: GrpcError) => error.code === Status.ABORTED,
      ),
    );
  }

  async #save(): Promise<void> {
    this.#isWaiting = false;
    const { store, record, logger, now, onFenced } = this.#options;
    const { tenant, source, namespace, name, epoch } = record;
    const digest = this.#digest();
    const aliveAtMs = now();
    const hasAlerts = allRulesOf(this.#evaluator.state).some(([, { alerts }]) =>
      [...alerts.values()].some((one) => stateOf(one) !== 'resolved'),
    );
    const mustConfirm = this.#mustConfirm || (hasAlerts && Math.abs(aliveAtMs - this.#aliveAtMs) >= aliveEveryMs);
    this.#mustConfirm = false;
    if (digest === this.#saved && !mustConfirm) return;
    const state = { ...this.#evaluator.state, watermarks: this.#options.watermarks?.() };
    const encoded = digest === this.#saved ? undefined : encodeState(state, ruleLimits.checkpointChars);
    let problem = encoded?.isComplete === false ? 'the group has too many alerts; aggregate its rules' : undefined;
    try {
      await store.save({ tenant, source, namespace, name, epoch, checkpoint: encoded?.text, aliveAtMs });
      [this.#saved, this.#aliveAtMs] = [digest, aliveAtMs];
    } catch (error) {
      if ((error as GrpcError).code === Status.ABORTED) return onFenced();
      problem = (error as Error).message;
    }
    if (problem && problem !== this.#problem)
      logger.warn({ reason: problem }, 'cannot store all alerts of a rule group; a failover would start them over');
    this.#problem = problem;
  }
}
