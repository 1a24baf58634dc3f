import type { EvolutionMode } from '@signaldb/schema';
import type { RecordBatch, Schema } from 'apache-arrow';

/** Arrow rows. */
export interface BatchMessage {
  /** Default in output: `arrow_data.ArrowBatch`. */
  readonly eventType?: string;
  readonly batch: RecordBatch;
  readonly payload?: undefined;
}

/** Any other event, such as a protobuf message or a Parquet file. */
export interface EventMessage {
  readonly eventType: string;
  readonly payload: Uint8Array;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly batch?: undefined;
}

export type Message = BatchMessage | EventMessage;

/** Event types, each with its Arrow schema, or with null if it has none or may have any. */
export type EventTypes = Readonly<Record<string, Schema | null>>;

/** What the call that brought the work knows. */
export interface Call {
  /** Aborts when the answer is no longer needed. */
  readonly signal: AbortSignal;
}

interface Registered {
  /** Limits how the schemas may change from one registration to the next. Default: `none`. */
  readonly schemaEvolution?: EvolutionMode;
  /** Values to send with each heartbeat. */
  metrics?(): Record<string, number>;
}

export interface ReadRequest extends Call {
  /** The position after which to continue; empty at first. The same position is asked for again after a failure. */
  readonly position: string;
  /** Not empty if a range is read again. The result must not go past this position. */
  readonly until: string;
}

export interface ReadResult {
  /** Empty if there is nothing new. The source is then asked again after 200 ms. */
  readonly messages: readonly Message[];
  /** The position after these messages. It is stored with each checkpoint, so keep it short. */
  readonly position: string;
  /** True if nothing will follow. */
  readonly end?: boolean;
}

export interface SourceComponent extends Registered {
  readonly type: 'source';
  readonly outputs?: EventTypes;
  read(request: ReadRequest): ReadResult | Promise<ReadResult>;
}

export interface ProcessorComponent extends Registered {
  readonly type: 'processor';
  /** Other event types, and batches that the schema can't read, are refused. Default: everything is accepted. */
  readonly inputs?: EventTypes;
  readonly outputs?: EventTypes;
  /** Returns the output for one message. A message may come again, so keep no state between calls. */
  process(message: Message, call: Call): readonly Message[] | Promise<readonly Message[]>;
}

export interface SinkComponent extends Registered {
  readonly type: 'sink';
  readonly inputs?: EventTypes;
  /** Returns when the message is stored durably. A message may come again. */
  write(message: Message, call: Call): void | Promise<void>;
}

export type Component = SourceComponent | ProcessorComponent | SinkComponent;

/** Throw this for data that can never be processed. It becomes a dead letter. After any other error, it comes again. */
export class RejectedError extends Error {
  override readonly name = 'RejectedError';
}
