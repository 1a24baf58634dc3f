// Delivers the alerts of one group. A slow or failing message delays neither the evaluation nor other messages.
import {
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
import { deliverable, heartbeatName } from './heartbeat.ts';
import { type Receiver, RejectedError } from './receivers.ts';
import type { Routing } from './routing.ts';

export interface NotifierOptions {
  readonly routing: Pick<Routing, 'receivers' | 'wants' | 'silencesOf'>;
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

/** Retries get only half of a receiver's requests, so that those which hang leave room for new messages. */
const requestsMax = 8;
const retriesMax = requestsMax / 2;
const retryAfterMs = 5000;
/** After this many failed retries in a row, the receiver seems to be down, and the others wait for the next `notify`. */
const failedRetriesMax = 50;

interface Failure {
  readonly atMs: number;
  /** How often the receiver has rejected a message with this alert. */
  readonly rejections: number;
  readonly reason: string;
}

const idOf = ({ key, alert, status }: DueAlert): string => `${status} ${alert.activeAtMs} ${key}`;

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
  /** The next message is last. */
  #fresh: DueAlert[][] = [];
  #retries: DueAlert[][] = [];
  #requests = 0;
  #runningRetries = 0;
  #failedRetries = 0;
  #hasDelivered = false;
  #isClosed = false;

  constructor(receiver: Receiver, evaluator: GroupEvaluator, options: NotifierOptions) {
    this.receiver = receiver;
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
    const { kind } = this.receiver;
    const occasion = this.#occasion();
    const rules = this.#evaluator.reported.map(({ evaluator, alerts }) => ({ rule: evaluator.rule, alerts }));
    const all = dueAlerts(this.receiver, rules, occasion);
    const failures = new Map<string, Failure>();
    const fresh: DueAlert[] = [];
    const failed: (Failure & { due: DueAlert })[] = [];
    for (const due of all) {
      // The end of a delivered alert is always sent, so that no incident stays open.
      if (due.status === 'firing' && this.#silencesOf(due)?.length !== 0) {
        withhold(due, this.receiver.id);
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
    this.#fresh = messagesOf(kind, fresh).reverse();
    this.#retries = [...byRejections]
      .flatMap(([count, some]) =>
        messagesOf(
          kind,
          some.map(({ due }) => due),
          count,
        ),
      )
      .reverse();
    this.#failedRetries = 0;
    this.#hasDelivered = false;
    this.#startRequests();
  }

  #startRequests(): void {
    while (this.#requests < requestsMax && !this.#isClosed) {
      const mayRetry = this.#runningRetries < retriesMax && this.#failedRetries < failedRetriesMax;
      const isRetry = this.#fresh.length === 0;
      const message = isRetry ? mayRetry && this.#retries.pop() : this.#fresh.pop();
      if (!message) return;
      void this.#send(message, isRetry);
    }
  }

  async #send(message: readonly DueAlert[], isRetry: boolean): Promise<void> {
    const { tenant, signal, onSent } = this.#options;
    const { receiver } = this;
    const occasion = this.#occasion();
    this.#requests++;
    if (isRetry) this.#runningRetries++;
    for (const { key } of message) this.#sending.add(key);
    let isSkipped = false;
    async function send(): Promise<void> {
      const sent = message.some(({ rule }) => rule.name === heartbeatName)
        ? await deliverable(
            receiver,
            message.map((due) => ({ ...due, labels: labelsOf(due.alert) })),
            { tenant, signal },
          )
        : message;
      if (sent.length > 0) await receiver.send(bodyOf(receiver.kind, sent, occasion), tenant, signal);
      else isSkipped = true;
    }
    const error = (await send().catch((failure: Error) => failure)) ?? undefined;
    for (const due of message) {
      this.#sending.delete(due.key);
      if (error) this.#noteFailure(due, error, occasion.nowMs);
      else {
        this.#failures.delete(idOf(due));
        recordDelivery(due, receiver.id, occasion.nowMs);
      }
    }
    this.#requests--;
    if (isRetry) {
      this.#runningRetries--;
      this.#failedRetries = error ? this.#failedRetries + 1 : 0;
    }
    if (signal.aborted) this.close();
    else if (!isSkipped) onSent(receiver, error);
    // During a burst, the periodic checkpoint has the receipts.
    if (!error && this.#fresh.length === 0) this.#options.onReceipts();
    // A delivery can make the next message due, such as the end of an alert that was delivered late.
    this.#hasDelivered ||= !error;
    this.#startRequests();
    if (this.#requests === 0 && this.#hasDelivered) this.notify();
    if (this.#requests === 0) this.#drained.wake();
  }

  #noteFailure(due: DueAlert, error: Error, atMs: number): void {
    const { rejections = 0 } = this.#failures.get(idOf(due)) ?? {};
    this.#failures.set(idOf(due), {
      atMs,
      rejections: rejections + Number(error instanceof RejectedError),
      reason: error.message,
    });
  }

  outcomeOf(due: DueAlert): AlertDelivery['outcomes'][number] | undefined {
    const { receiver } = this;
    const silencedBy = this.#silencesOf(due);
    return (
      silencedBy && {
        receiver,
        silencedBy,
        isAccepted: isAccepted(due.alert, receiver.id),
        failure: this.#failures.get(idOf(due))?.reason,
      }
    );
  }

  close(): void {
    this.#isClosed = true;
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
