// Delivers the alerts of one group. A slow or failing message delays neither the evaluation nor other messages.
import {
  type Alert,
  bodyOf,
  type DueAlert,
  dueAlerts,
  type GroupEvaluator,
  isAccepted,
  labelsOf,
  messagesOf,
  type Occasion,
  recordDelivery,
  sentLabelsOf,
  stateOf,
  withhold,
} from '@signaldb/rules';
import { WakeUp } from '@signaldb/runtime';
import type { Gate, Outcome, Queue } from './delivery/gate.ts';
import { deliverable, heartbeatName } from './heartbeat.ts';
import { RateLimitError, type Receiver, RejectedError } from './receivers.ts';
import type { Routing } from './routing.ts';

export interface NotifierOptions {
  readonly routing: Pick<Routing, 'receivers' | 'wants' | 'silencesOf' | 'gateOf'>;
  readonly tenant: string;
  readonly site: Omit<Occasion, 'nowMs' | 'intervalMs' | 'queryOffsetMs'>;
  readonly now: () => number;
  /** Whether any rule of the tenant has a firing alert with the same labels. Receivers can't tell the two apart. */
  readonly isFiring: (due: DueAlert) => boolean;
  /** Called after each message. */
  readonly onSent: (receiver: Receiver, error?: Error) => void;
  /** Called when a receiver has accepted messages, which the next runner shouldn't send again. */
  readonly onReceipts: () => void;
  readonly signal: AbortSignal;
}

/** A firing alert, with what each receiver has made of it. */
export interface AlertDelivery {
  readonly labels: Readonly<Record<string, string>>;
  readonly sentLabels: Readonly<Record<string, string>>;
  /** `failure` says why the last attempt has failed. */
  readonly outcomes: readonly {
    receiver: Receiver;
    isAccepted: boolean;
    failure: string | undefined;
    silencedBy: readonly string[];
  }[];
}

const retryAfterMs = 5000;

interface RuleQueue extends Queue {
  /** The next message is last. */
  messages: (readonly DueAlert[])[];
}

interface Failure {
  readonly atMs: number;
  /** How often the receiver has rejected a message with this alert. */
  readonly rejections: number;
  readonly firstAtMs: number;
  readonly reason: string;
}

const idOf = ({ key, alert, status }: DueAlert): string => `${status} ${alert.activeAtMs} ${key}`;

const isCritical = ({ alert, status }: DueAlert): boolean =>
  status === 'firing' && /^(?:critical|page)$/i.test(labelsOf(alert).severity ?? '');

/** A rule's new alerts go first, then ends and reminders, and then the alerts that have ended undelivered. */
function rankOf({ alert, status }: DueAlert, receiverId: string): number {
  if (status === 'resolved' || isAccepted(alert, receiverId)) return 1;
  return stateOf(alert) === 'firing' ? 0 : 2;
}

/** The messages to one receiver. They follow from the alerts' receipts, so nothing is lost with this object. */
class Outbox {
  /** It is replaced when its name or matchers change. */
  receiver: Receiver;
  readonly #evaluator: GroupEvaluator;
  readonly #options: NotifierOptions;
  readonly #drained = new WakeUp();
  /** The keys of the alerts that are on their way. Messages about one alert stay in order. */
  readonly #sending = new Set<string>();
  #failures = new Map<string, Failure>();
  readonly #gate: Gate;
  readonly #queues = new Map<string, RuleQueue>();
  #requests = 0;
  #hasDelivered = false;
  #isClosed = false;

  constructor(receiver: Receiver, evaluator: GroupEvaluator, options: NotifierOptions) {
    this.receiver = receiver;
    this.#gate = options.routing.gateOf(receiver);
    this.#evaluator = evaluator;
    this.#options = options;
  }

  #occasion(): Occasion {
    const { intervalMs, queryOffsetMs } = this.#evaluator.group;
    return { ...this.#options.site, nowMs: this.#options.now(), intervalMs, queryOffsetMs };
  }

  /** The silences that keep an alert from the receiver. Undefined if the receiver doesn't want it. */
  #silencesOf({ alert }: DueAlert): readonly string[] | undefined {
    if (this.receiver.kind === 'alertmanager') return [];
    const { routing, site } = this.#options;
    const sentLabels = sentLabelsOf(alert, site);
    return routing.wants(this.receiver, labelsOf(alert), sentLabels) ? routing.silencesOf(sentLabels) : undefined;
  }

  notify(): void {
    if (this.#isClosed) return;
    const { id } = this.receiver;
    const occasion = this.#occasion();
    const rules = this.#evaluator.reported.map(({ evaluator, alerts }) => ({ rule: evaluator.rule, alerts }));
    const all = dueAlerts(this.receiver, rules, occasion);
    const failures = new Map<string, Failure>();
    const fresh: DueAlert[] = [];
    const failed: (Failure & { due: DueAlert })[] = [];
    for (const due of all) {
      // The end of a delivered alert is always sent, so that no incident stays open.
      if (due.status === 'firing' && this.#silencesOf(due)?.length !== 0) {
        withhold(due, id);
        continue;
      }
      const failure = this.#failures.get(idOf(due));
      if (failure) failures.set(idOf(due), failure);
      if (this.#sending.has(due.key) || (due.status === 'resolved' && this.#options.isFiring(due))) continue;
      if (!failure) fresh.push(due);
      else if (Math.abs(occasion.nowMs - failure.atMs) >= retryAfterMs) failed.push({ ...failure, due });
    }
    // The alert that has waited longest is first, so each gets its turn.
    const byRejections = Map.groupBy(
      failed.sort((a, b) => a.atMs - b.atMs),
      ({ rejections }) => rejections,
    );
    this.#failures = failures;
    this.#hasDelivered = false;
    for (const queue of this.#queues.values()) queue.messages = [];
    fresh.sort((a, b) => rankOf(a, id) - rankOf(b, id));
    this.#enqueue(fresh);
    for (const [rejections, some] of byRejections)
      this.#enqueue(
        some.map(({ due }) => due),
        rejections,
      );
    for (const { messages } of this.#queues.values()) messages.reverse();
    if (this.#queues.size > 0) this.#gate.update(this.#queues.values());
    if (all.length + this.#requests === 0) this.#queues.clear();
  }

  /** `rejections` is set for alerts whose last message has failed. */
  #enqueue(alerts: readonly DueAlert[], rejections?: number): void {
    for (const message of messagesOf(this.receiver, alerts, rejections)) {
      const traits = { isCritical: message.some(isCritical), isRetry: rejections !== undefined };
      const key = `${traits.isCritical} ${traits.isRetry} ${message[0]!.rule.id}`;
      const sendNext = (): void => void this.#send(queue);
      const queue: RuleQueue = this.#queues.get(key) ?? { ...traits, messages: [], sendNext, requests: 0, turn: 0 };
      this.#queues.set(key, queue);
      queue.messages.push(message);
    }
  }

  #hasOpenAlerts(name: string): boolean {
    const isOpen = (alert: Alert): boolean => stateOf(alert) === 'firing' && isAccepted(alert, this.receiver.id);
    return this.#evaluator.reported.some(
      ({ evaluator, alerts }) => evaluator.rule.name === name && [...alerts.values()].some(isOpen),
    );
  }

  async #send(queue: RuleQueue): Promise<void> {
    const message = queue.messages.pop()!;
    const { tenant, signal, onSent } = this.#options;
    const { receiver } = this;
    const occasion = this.#occasion();
    this.#requests++;
    for (const { key } of message) this.#sending.add(key);
    const hasOpenAlerts = (): boolean => this.#hasOpenAlerts(message[0]!.rule.name);
    async function send(): Promise<Outcome> {
      const sent = message.some(({ rule }) => rule.name === heartbeatName)
        ? await deliverable(
            receiver,
            message.map((due) => ({ ...due, labels: labelsOf(due.alert) })),
            { tenant, signal },
          )
        : message;
      if (sent.length === 0) return 'skipped';
      await receiver.send(bodyOf(receiver, sent, occasion, hasOpenAlerts), tenant, signal);
      return 'accepted';
    }
    const { firstAtMs } = this.#failures.get(idOf(message[0]!)) ?? {};
    const outcome = await send().catch((error: Error) => ({
      error,
      rejectedAtMs: error instanceof RejectedError ? firstAtMs : undefined,
    }));
    const error = typeof outcome === 'object' ? outcome.error : undefined;
    for (const due of message) {
      this.#sending.delete(due.key);
      if (!error) {
        this.#failures.delete(idOf(due));
        recordDelivery(due, receiver.id, occasion.nowMs);
      } else if (!(error instanceof RateLimitError)) this.#noteFailure(due, error, occasion.nowMs);
    }
    if (error instanceof RateLimitError && !this.#isClosed) queue.messages.push(message);
    this.#requests--;
    if (signal.aborted) this.close();
    else if (outcome !== 'skipped') onSent(receiver, error);
    // During a burst, the periodic checkpoint has the receipts.
    if (!error && queue.messages.length === 0) this.#options.onReceipts();
    this.#gate.finish(queue, outcome);
    // A delivery can make the next message due, such as the end of an alert that was delivered late.
    this.#hasDelivered ||= !error;
    if (this.#requests === 0 && this.#hasDelivered && queue.messages.length === 0) this.notify();
    if (this.#requests === 0) this.#drained.wake();
  }

  #noteFailure(due: DueAlert, error: Error, atMs: number): void {
    const { rejections = 0, firstAtMs = atMs } = this.#failures.get(idOf(due)) ?? {};
    this.#failures.set(idOf(due), {
      atMs,
      firstAtMs,
      rejections: rejections + Number(error instanceof RejectedError),
      reason: error.message,
    });
  }

  outcomeOf(due: DueAlert): AlertDelivery['outcomes'][number] | undefined {
    const { receiver } = this;
    const silencedBy = this.#silencesOf(due);
    const isWaiting = silencedBy?.length === 0 && !isAccepted(due.alert, receiver.id);
    return (
      silencedBy && {
        receiver,
        silencedBy,
        isAccepted: isAccepted(due.alert, receiver.id),
        failure: this.#failures.get(idOf(due))?.reason ?? (isWaiting ? this.#gate.reasonForPause : undefined),
      }
    );
  }

  close(): void {
    this.#isClosed = true;
    for (const queue of this.#queues.values()) queue.messages = [];
    this.#gate.update([]);
  }

  async idle(): Promise<void> {
    if (this.#requests > 0) await this.#drained.next;
  }
}

export class Notifier {
  readonly #evaluator: GroupEvaluator;
  readonly #options: NotifierOptions;
  #outboxes: readonly Outbox[] = [];
  #isClosed = false;

  constructor(evaluator: GroupEvaluator, options: NotifierOptions) {
    this.#evaluator = evaluator;
    this.#options = options;
  }

  /** Gives each of the present receivers an outbox. */
  #followReceivers(): void {
    if (this.#isClosed) return;
    const unused = new Map(this.#outboxes.map((outbox) => [outbox.receiver.id, outbox]));
    this.#outboxes = this.#options.routing.receivers.map((receiver) => {
      const outbox = unused.get(receiver.id) ?? new Outbox(receiver, this.#evaluator, this.#options);
      unused.delete(receiver.id);
      outbox.receiver = receiver;
      return outbox;
    });
    for (const outbox of unused.values()) outbox.close();
  }

  /** Starts to send each receiver what it lacks. */
  notify(): void {
    this.#followReceivers();
    for (const outbox of this.#outboxes) outbox.notify();
  }

  deliveries(): AlertDelivery[] {
    this.#followReceivers();
    return this.#evaluator.reported.flatMap(({ evaluator: { rule }, alerts }) =>
      [...alerts]
        .filter(([, alert]) => stateOf(alert) === 'firing')
        .map(([key, alert]) => ({
          labels: labelsOf(alert),
          sentLabels: sentLabelsOf(alert, this.#options.site),
          outcomes: this.#outboxes.flatMap((outbox) => outbox.outcomeOf({ rule, key, alert, status: 'firing' }) ?? []),
        })),
    );
  }

  /** Starts no more requests. */
  close(): void {
    this.#isClosed = true;
    for (const outbox of this.#outboxes) outbox.close();
  }

  /** Resolves when no request is running. */
  async idle(): Promise<void> {
    await Promise.all(this.#outboxes.map((outbox) => outbox.idle()));
  }
}
