// What a step has to do. A pipeline works in rounds:
//
//   1. Each source that has data reads a range of it. The batches flow through the processors to the sinks.
//   2. Each processor and sink is flushed, after its inputs. A flush that resolves is the step's acknowledgement.
//   3. The checkpoint, which has the round's number and the sources' ranges, is recorded in the control plane.
//   4. Each transactional sink commits its rows together with the checkpoint.
//   5. Each source is told that its range is done.
//
// If a step throws, all steps are closed and opened again, and continue from the last checkpoint. A round that was
// recorded but not committed everywhere is read again with the same bounds, for the sinks that lack it.
import type { ArrowMeter } from '@signaldb/cluster';
import type { Logger } from '@signaldb/runtime';
import type { RecordBatch, Schema } from 'apache-arrow';
import type { z } from 'zod';
import type { PipelineSpec, StepRole, StepSpec } from './spec.ts';

/** The event type of Arrow rows that have no other. */
export const arrowBatchType = 'arrow_data.ArrowBatch';

/**
 * What flows between steps. Nobody changes its buffers. Events that aren't Arrow data, such as protobuf messages, are
 * rows too: one for each event, with its bytes in the binary column `payload`.
 */
export interface Batch {
  readonly eventType: string;
  readonly rows: RecordBatch;
}

/** Passes a batch on. It resolves when the next steps have room, so await it: that is how a slow sink slows the source. */
export type Emit = (batch: Batch) => Promise<void>;

/** A place in a source's data. Only the source reads this text. It is stored with each round, so keep it short. */
export type Position = string;

export interface ReadRange {
  /** Undefined before the first round. */
  readonly from: Position | undefined;
  /** Set if a round is read again: the source has to emit exactly the rows up to here, in any order and any batches. */
  readonly to: Position | undefined;
  /** About how many rows a new round should have at most. */
  readonly rowsMax: number;
  /** Set if one processor gets all rows, and nothing checks or watches them on their way to it. */
  readonly shortcut?: Shortcut | undefined;
}

/** Lets a source do the work of the processor after it, where the data is, for a whole range. */
export interface Shortcut {
  readonly step: StepSpec;
  /** Passes on the processor's output. */
  readonly emit: Emit;
  readonly aggregation?: Aggregation | undefined;
  /** Records how many rows the source would have sent. */
  count(rows: number): void;
}

/** The two halves of `process` in a processor that begins with a query, so that a source can run this one. */
export interface Aggregation {
  /** The query for a table `input` with this schema. Its results for any parts of the input can be merged. */
  sqlOf(input: Schema): Promise<string>;
  /** Whether the query's result shows that its input had the types for which it was made. */
  fits(input: Schema, result: Schema): boolean;
  /** Takes rows of the query's result. */
  add(rows: RecordBatch): Promise<void>;
}

/** Unix times, without the end. */
export interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The part of a backfill that one round replaces. */
export interface BackfillSlice extends TimeRange {
  /** That of its backfill. */
  readonly id: string;
  /** The time column of each source, by its id. */
  readonly columns: Readonly<Record<string, string>>;
}

interface Closable {
  /** Releases everything, and discards what isn't flushed or committed. */
  close?(): Promise<void>;
}

export interface Source extends Closable {
  /** Whether there is data after a position. Returns at once. Called before each round, and every 200 ms while idle. */
  poll(from: Position | undefined): Promise<'ready' | 'idle' | 'ended'>;
  /** Emits data that is available now, without waiting long for more, and returns the position after it. */
  read(range: ReadRange, emit: Emit): Promise<Position>;
  /** For a backfill: emits again the rows up to a position whose time is in a range. */
  readSlice?(position: Position, slice: BackfillSlice, emit: Emit): Promise<void>;
  /** All sinks have everything up to this position, so the source may forget it. */
  acknowledge?(position: Position): Promise<void>;
  /** The age of the oldest data after a position, in seconds. 0 if there is none. */
  lagSeconds?(position: Position | undefined): number;
  /** The schema of its rows, if that is known before the start. */
  describe?(): Promise<Schema | undefined>;
}

export interface Processor extends Closable {
  /** It may keep `emit` and call it after it has returned, until the next `flush` resolves. */
  process(batch: Batch, emit: Emit): Promise<void>;
  /** Resolves when the results of all batches so far have been emitted. */
  flush?(emit: Emit): Promise<void>;
  /** Checks a schema of its input before the start, and returns that of its output, if known. */
  describe?(input: Schema): Promise<Schema | undefined>;
  readonly aggregation?: Aggregation;
  /** Only for a processor that keeps its state in a table. It commits after the steps that get its output. */
  readonly transaction?: SinkTransaction;
}

export interface Sink extends Closable {
  write(batch: Batch): Promise<void>;
  /** Resolves when all batches so far are durable or, in a transactional sink, ready to be committed. */
  flush?(): Promise<void>;
  /** Only for a sink that stores each row exactly once. */
  readonly transaction?: SinkTransaction;
  /** Checks a schema of its input before the start. */
  describe?(input: Schema): Promise<undefined>;
  /** Only for the sink of dead letters: reads the letters of some rounds, as it has got them. */
  readLetters?(rounds: { readonly after: number; readonly through: number }): AsyncIterable<RecordBatch>;
}

export interface SinkTransaction {
  /** The checkpoint of the last commit. */
  committed(): Promise<Checkpoint | undefined>;
  /** For a backfill, before its rows come: makes the next commit remove the stored rows of this time. */
  replace?(range: TimeRange): Promise<void>;
  /** Stores the flushed rows and the checkpoint in one step. Discards the rows if it has this round or a later one. */
  commit(checkpoint: Checkpoint): Promise<void>;
}

/** One round of a pipeline. */
export interface Checkpoint {
  /** Changes when the pipeline is reset, or deleted and created again. */
  readonly pipelineId: string;
  /** Counts from 1, for each `pipelineId`. */
  readonly round: number;
  /** The positions of the sources before and after the round, by `<id>/<type>`. */
  readonly from: Readonly<Record<string, Position>>;
  readonly to: Readonly<Record<string, Position>>;
  /** The ids of the transactional sinks that have rows of this round. */
  readonly sinks: readonly string[];
  /** The dead letters that haven't been replayed, after this round. */
  readonly deadLetters: number;
}

/** What the runtime gives to a step. */
export interface StepContext {
  readonly tenant: string;
  readonly pipeline: PipelineSpec;
  /** See `Checkpoint.pipelineId`. */
  readonly pipelineId: string;
  /** Rises whenever a runner takes the pipeline, and with each change by a user. */
  readonly epoch: number;
  /** The folder to which relative paths in the file refer. */
  readonly baseDir: string;
  readonly logger: Logger;
  /** The runtime counts batches and times. A step adds what it alone knows, such as the time for encoding. */
  readonly meter: ArrowMeter;
  /** The pipeline is only being checked, so the step must change nothing. Steps that need a permission aren't opened. */
  readonly isCheck?: boolean;
  /** Aborts when the run ends, for any reason. */
  readonly signal: AbortSignal;
  /** Sends rows of the step's input to the dead letters. They are committed with the round. */
  reject(batch: Batch, reason: string): Promise<void>;
  /** Ends the run for a failure outside of a call, such as the exit of a process. */
  fail(error: Error): void;
  /** A source has data now, so it is polled at once. */
  wake(): void;
}

/** What only an operator can allow: to run a command or an image, to touch files, to call an address. */
export const permissions = ['commands', 'images', 'files', 'network'] as const;
export type Permission = (typeof permissions)[number];

interface TypeOfRole<Role extends StepRole, Step, Config, Host> {
  readonly role: Role;
  /** The value of `type` in the file. Each role has its own names. */
  readonly name: string;
  /** One line for lists of types. */
  readonly description: string;
  /** The step's own keys of `config`, as they are in the file. Use `z.strictObject`, so that a misspelt key is an error. */
  readonly config: z.ZodType<Config>;
  needs?(step: StepSpec<Config>): readonly Permission[];
  /** The event types of its output, if the file names none. Default: unknown until batches flow. */
  outputEventTypes?(step: StepSpec<Config>): readonly string[];
  /** How large the batches that it gets may be, if the memory allows it. Default: about 3 MiB. */
  readonly batchBytesMax?: number | undefined;
  /** Starts the step. Steps that get its output are open already. Import heavy modules here, not at the top of the file. */
  open(step: StepSpec<Config>, context: StepContext, host: Host): Promise<Step>;
}

export interface SourceType<Config = unknown, Host = unknown> extends TypeOfRole<'source', Source, Config, Host> {
  /** Whether it can read a range again. Delivery is exactly once only from such sources. */
  canReplay(step: StepSpec<Config>): boolean;
}

export interface ProcessorType<Config = unknown, Host = unknown>
  extends TypeOfRole<'processor', Processor, Config, Host> {
  /** True if it may lose rows although its flush resolves. */
  isBestEffort?(step: StepSpec<Config>): boolean;
  /** Only for a processor that stores rows itself, and so needs no step after it. */
  delivery?(step: StepSpec<Config>): Delivery;
}

export interface SinkType<Config = unknown, Host = unknown> extends TypeOfRole<'sink', Sink, Config, Host> {
  /** `exactly once` needs `Sink.transaction`. */
  delivery(step: StepSpec<Config>): Delivery;
}

export type Delivery = 'exactly once' | 'at least once' | 'best effort';

/** A kind of step. `Host` is what the program that runs the pipeline gives to all of its steps. */
export type StepType<Host = unknown> =
  SourceType<unknown, Host> | ProcessorType<unknown, Host> | SinkType<unknown, Host>;

/** A failure that a restart can't mend, such as an invalid query. The pipeline stays failed until a user acts. */
export class PermanentError extends Error {
  override readonly name = 'PermanentError';
}
