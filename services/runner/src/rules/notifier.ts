// Delivers the alerts of one group. A slow receiver delays neither the evaluation nor the other receivers.
import { type GroupEvaluator, notificationsFor, type Occasion, type RuleAlerts } from '@signaldb/rules';
import { type Receiver, RejectedError } from './receivers.ts';

export interface NotifierOptions {
  readonly receivers: readonly Receiver[];
  readonly tenant: string;
  readonly site: Omit<Occasion, 'nowMs' | 'intervalMs' | 'queryOffsetMs'>;
  /** Called after each message. */
  readonly onSent: (receiver: Receiver, error?: Error) => void;
  /** Called when a webhook has accepted messages, which the next runner shouldn't send again. */
  readonly onReceipts: () => void;
  readonly signal: AbortSignal;
}

/** How long webhooks are tried with the end of an abandoned alert. */
const abandonedKeptMs = 15 * 60_000;

export class Notifier {
  readonly #evaluator: GroupEvaluator;
  readonly #options: NotifierOptions;
  readonly #sending = new Map<Receiver, Promise<void>>();
  /** The receivers that may lack something: the last attempt has failed, or alerts have changed during it. */
  readonly #behind = new Set<Receiver>();
  #abandoned: RuleAlerts[] = [];

  constructor(evaluator: GroupEvaluator, options: NotifierOptions) {
    this.#evaluator = evaluator;
    this.#options = options;
  }

  get isBehind(): boolean {
    return this.#behind.size > 0;
  }

  /** Sends each receiver what it lacks. Resolves when all attempts have ended, and never rejects. */
  async notify(nowMs: number): Promise<void> {
    this.#abandoned = [...this.#abandoned, ...this.#evaluator.abandoned.splice(0)].filter(({ alerts }) =>
      alerts.some(({ resolvedAtMs }) => nowMs - resolvedAtMs! < abandonedKeptMs),
    );
    for (const receiver of this.#options.receivers) {
      if (this.#sending.has(receiver)) this.#behind.add(receiver);
      else
        this.#sending.set(
          receiver,
          this.#send(receiver, nowMs).finally(() => this.#sending.delete(receiver)),
        );
    }
    await this.idle();
  }

  async idle(): Promise<void> {
    await Promise.all(this.#sending.values());
  }

  async #send(receiver: Receiver, nowMs: number): Promise<void> {
    const { tenant, site, onSent, onReceipts, signal } = this.#options;
    const { rules, group } = this.#evaluator;
    const isWebhook = receiver.kind !== 'alertmanager';
    // Alertmanager lets an abandoned alert expire. Until then, a rule that was only moved or renamed can continue it.
    const all = [
      ...(isWebhook ? this.#abandoned : []),
      ...rules.map(({ evaluator, alerts }) => ({ rule: evaluator.rule, alerts: [...alerts.values()] })),
    ];
    const occasion = { ...site, nowMs, intervalMs: group.intervalMs, queryOffsetMs: group.queryOffsetMs };
    // The alerts may change while the messages are on their way.
    const messages = notificationsFor(receiver, all, occasion).map(({ body, alerts }) => ({
      body,
      told: alerts.map((alert) => ({ alert, isResolved: alert.resolvedAtMs !== undefined })),
    }));
    this.#behind.delete(receiver);
    for (const { body, told } of messages) {
      const error = await receiver.send(body, tenant, signal).catch((failure: Error) => failure);
      if (signal.aborted) return;
      onSent(receiver, error ?? undefined);
      if (!error) for (const { alert, isResolved } of told) alert.receipts[receiver.id] = { atMs: nowMs, isResolved };
      if (!error || error instanceof RejectedError) continue;
      this.#behind.add(receiver);
      break;
    }
    if (isWebhook && messages.length > 0) onReceipts();
  }
}
