// Keeps the alerts of one group in the control plane, from where the next runner continues.
import { hash } from 'node:crypto';
import { type GrpcError, Status } from '@signaldb/grpc';
import { type RuleGroupRecord, type RuleStore, ruleLimits } from '@signaldb/protocol';
import { aliveEveryMs, encodeState, type GroupEvaluator, stateOf } from '@signaldb/rules';
import type { Logger } from '@signaldb/runtime';
import { Turns } from '@signaldb/runtime/async';

export interface CheckpointOptions {
  readonly store: RuleStore;
  readonly record: RuleGroupRecord;
  /** The receivers whose receipts have to survive a failover. Alertmanager doesn't mind repeats. */
  readonly webhookIds: readonly string[];
  readonly logger: Logger;
  /** Called if another runner has the group, or if it was deleted. */
  readonly onFenced: () => void;
}

export class Checkpoints {
  readonly #evaluator: GroupEvaluator;
  readonly #options: CheckpointOptions;
  readonly #turns = new Turns();
  #saved: string;
  #aliveAtMs = 0;
  #problem: string | undefined;
  #isWaiting = false;

  constructor(evaluator: GroupEvaluator, options: CheckpointOptions) {
    this.#evaluator = evaluator;
    this.#options = options;
    this.#saved = options.record.checkpoint === '' ? this.#digest() : '';
  }

  /** Saves the alerts if they have changed. Never rejects: after a failure, the next call tries again. */
  async save(): Promise<void> {
    // While the control plane is unavailable, calls don't pile up. The one that waits saves the newest state.
    if (this.#isWaiting) return this.#turns.run(async () => {});
    this.#isWaiting = true;
    await this.#turns.run(() => this.#save());
  }

  /** Values and annotations change with every evaluation, and don't count. */
  #digest(): string {
    const facts = this.#evaluator.rules.flatMap(({ evaluator, alerts }) =>
      Array.from(alerts, ([key, alert]) => [
        [evaluator.rule.id, key, alert.activeAtMs, alert.firedAtMs, alert.resolvedAtMs, alert.keepFiringSinceMs],
        this.#options.webhookIds.map((id) => alert.receipts[id]),
      ]),
    );
    // Other runners learn from the checkpoint which recording rules fail.
    const failing = this.#evaluator.rules.filter(
      ({ evaluator, error }) => error && evaluator.rule.type === 'recording',
    );
    return hash('sha256', JSON.stringify([facts, failing.map(({ evaluator }) => evaluator.rule.id)]));
  }

  async #save(): Promise<void> {
    this.#isWaiting = false;
    const { store, record, logger, onFenced } = this.#options;
    const { tenant, source, namespace, name, epoch } = record;
    const [digest, aliveAtMs] = [this.#digest(), Date.now()];
    const hasAlerts = this.#evaluator.rules.some(({ alerts }) =>
      [...alerts.values()].some((one) => stateOf(one) !== 'resolved'),
    );
    if (digest === this.#saved && !(hasAlerts && aliveAtMs - this.#aliveAtMs >= aliveEveryMs)) return;
    const encoded = digest === this.#saved ? undefined : encodeState(this.#evaluator.state, ruleLimits.checkpointChars);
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
