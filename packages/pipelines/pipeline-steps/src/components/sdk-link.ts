// The adapter for components of flowctl's Go SDK. They handle the events of a stream concurrently and acknowledge none.
// Closing a stream cancels the handlers that still run, so each stream stays open as long as the connection.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { Status } from '@signaldb/grpc';
import type { StepSpec } from '@signaldb/pipeline';
import { Event } from '@signaldb/proto/flowctl/arrow';
import type { Delivery, DeliveryAck } from '@signaldb/proto/flowctl/component';
import * as sdk from '@signaldb/proto/flowctl/v1/components';
import { pause, within } from '@signaldb/runtime/async';
import { type Channel, ClientError, createClient } from 'nice-grpc';
import type { Link } from './link.ts';

/** How long a processor may be silent before the rest of its input counts as filtered out. */
const quietMs = 1000;
/** How long a consumer gets for the events that wait in its connection, when the pipeline stops. */
const drainMsMax = 8000;
const receivedBytesMax = 8 << 20;
const services = {
  source: sdk.SourceServiceService,
  processor: sdk.ProcessorServiceService,
  sink: sdk.ConsumerServiceService,
};

/** @throws ClientError UNIMPLEMENTED if the component doesn't serve the SDK's service for the step's role */
export async function connectSdk(
  step: StepSpec,
  address: string,
  channel: Channel,
  signal: AbortSignal,
): Promise<Link> {
  const { getInfo } = createClient({ getInfo: services[step.role].getInfo }, channel);
  const info = await getInfo({}, { signal });
  const streams = new SdkStreams(step, channel);
  const typesOf = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, null]));
  return {
    address,
    // The SDK's consumers may name any input, or none.
    inputs: step.role === 'processor' ? typesOf(info.inputEventTypes) : {},
    outputs: typesOf(info.outputEventTypes),
    isSdk: true,
    probe: (signal) => getInfo({}, { signal }),
    deliver: (delivery, signal) => streams.deliver(delivery, signal),
    finish: () => streams.finish(),
    close() {
      streams.close();
      channel.close();
    },
  };
}

class SdkStreams {
  readonly #step: StepSpec;
  readonly #channel: Channel;
  readonly #stop = new AbortController();
  readonly #requests = new PassThrough({ objectMode: true });
  #received: sdk.Event[] = [];
  #receivedBytes = 0;
  #lastSentMs = 0;
  /** Settles when the stream has ended. Undefined until it is opened. */
  #stream: Promise<unknown> | undefined;
  #hasEnded = false;
  #failure: ClientError | undefined;
  #turn: Promise<unknown> = Promise.resolve();

  constructor(step: StepSpec, channel: Channel) {
    this.#step = step;
    this.#channel = channel;
  }

  /** Deliveries take turns, since nothing says which input an output belongs to. */
  deliver(delivery: Delivery, signal: AbortSignal): Promise<DeliveryAck> {
    const result = this.#turn.then(() => this.#deliver(delivery, AbortSignal.any([signal, this.#stop.signal])));
    this.#turn = result.catch(() => {});
    return result;
  }

  /** A consumer answers the end of its stream when it has taken all events. Cancelling would discard those that wait. */
  async finish(): Promise<void> {
    const stream = this.#stream;
    if (this.#step.role !== 'sink' || !stream) return;
    await pause(this.#lastSentMs + quietMs - performance.now());
    this.#requests.end();
    await within(drainMsMax, 'the consumer', () => stream);
  }

  close(): void {
    this.#stop.abort();
    this.#requests.end();
  }

  async #deliver({ events, position }: Delivery, signal: AbortSignal): Promise<DeliveryAck> {
    if (!this.#stream) this.#open(position);
    for (const event of events) {
      if (this.#failure) break;
      if (!this.#requests.write(toSdk(event))) await once(this.#requests, 'drain', { signal }).catch(() => {});
      if (signal.aborted) break;
    }
    this.#lastSentMs = performance.now();
    if (this.#step.role === 'processor') await this.#settle(events.length, signal);
    const isDrained = this.#step.role !== 'source' || this.#received.length === 0;
    if (this.#failure && isDrained) throw this.#failure;
    if (isDrained) signal.throwIfAborted();
    const received = this.#received;
    [this.#received, this.#receivedBytes] = [[], 0];
    const last = received.at(-1);
    const next = last
      ? JSON.stringify([last.id.slice(0, 200), last.stellarCursor?.ledgerSequence.toString()])
      : position;
    return { events: received.map(fromSdk), position: next, end: this.#hasEnded, hops: 0 };
  }

  /** Waits until each event has had an answer, or the processor is quiet. Later answers go with the next delivery. */
  async #settle(expected: number, signal: AbortSignal): Promise<void> {
    for (let seen = -1, sinceMs = 0; this.#received.length < expected && !signal.aborted; await pause(5, signal)) {
      if (this.#received.length > seen) [seen, sinceMs] = [this.#received.length, performance.now()];
      else if (performance.now() - sinceMs >= quietMs) return;
    }
  }

  #open(position: string): void {
    this.#stream = this.#run(position);
    this.#stream.then(
      () => {
        if (this.#step.role === 'source') this.#hasEnded = true;
        else this.#fail('the component has ended its stream');
      },
      (error: Error) => this.#fail(error.message),
    );
  }

  #fail(reason: string): void {
    this.#failure = new ClientError('', Status.UNAVAILABLE, reason);
    this.close();
  }

  async #run(position: string): Promise<unknown> {
    const options = { signal: this.#stop.signal };
    const { role, config } = this.#step;
    if (role === 'sink') return createClient(services.sink, this.#channel).consume(this.#requests, options);
    const [resumeToken = '', ledger] = position ? JSON.parse(position) : [];
    const given = Object.entries((config as { params?: object }).params ?? {}).map(([key, value]) => [
      key,
      String(value),
    ]);
    // The last ledger is read again, since it may have had more events.
    const params = { ...Object.fromEntries(given), ...(ledger && { start_ledger: ledger }) };
    const events =
      role === 'source'
        ? createClient(services.source, this.#channel).streamEvents(
            { params, resume: !!position, resumeToken },
            options,
          )
        : createClient(services.processor, this.#channel).process(this.#requests, options);
    for await (const event of events) {
      this.#received.push(event);
      this.#receivedBytes += event.payload.length + 200;
      // A processor's output is bounded by its input. Not reading it could block the input.
      while (role === 'source' && this.#receivedBytes > receivedBytesMax && !options.signal.aborted) await pause(20);
    }
    return undefined;
  }
}

/** Fields that the plan's event lacks travel in its metadata. */
function fromSdk({ id, type, payload, metadata, timestamp, contentType, stellarCursor: cursor }: sdk.Event): Event {
  const more = {
    ...(id && { 'flowctl.id': id }),
    ...(contentType && { 'flowctl.content_type': contentType }),
    ...(cursor && { 'flowctl.stellar_cursor': `${cursor.ledgerSequence}/${cursor.indexInLedger}` }),
  };
  return Event.fromPartial({ eventType: type, payload, timestamp, metadata: { ...metadata, ...more } });
}

function toSdk({ eventType, payload, metadata: all, timestamp }: Event): sdk.Event {
  const {
    'flowctl.id': id,
    'flowctl.content_type': contentType = '',
    'flowctl.stellar_cursor': cursor = '',
    ...metadata
  } = all;
  const [, ledger, index] = /^(\d{1,19})\/(\d{1,9})$/.exec(cursor) ?? [];
  const stellarCursor = ledger ? { ledgerSequence: BigInt(ledger), indexInLedger: Number(index) } : undefined;
  return {
    id: id ?? randomUUID(),
    type: eventType,
    payload,
    metadata,
    timestamp,
    contentType,
    stellarCursor,
    sourceComponentId: '',
  };
}
