// The open steps of a pipeline, and the way of batches between them.

import { ArrowMeter } from '@signaldb/cluster';
import type { Logger } from '@signaldb/runtime';
import { orAborted, orAfter } from '@signaldb/runtime/async';
import type { Schema } from 'apache-arrow';
import type { PipelineSpec, StepSpec } from '../spec/spec.ts';
import {
  type Aggregation,
  arrowBatchType,
  type Batch,
  type Emit,
  PermanentError,
  type Processor,
  type Shortcut,
  type Sink,
  type Source,
  type StepContext,
  type StepType,
} from '../spec/step.ts';
import {
  acceptedTypes,
  deadLettersType,
  declaredOutputs,
  defaultBatchSize,
  inOrder,
  permissionsOf,
  typeOf,
} from '../spec/wiring.ts';
import { batchesPerInbox, Inbox } from './inbox.ts';
import { lettersOf, type Rejection } from './letters.ts';
import { StepMonitor } from './monitor.ts';
import { sliceRows } from './rows.ts';
import { type SavedSchemas, SchemaGuard } from './schema-guard.ts';

export interface GraphOptions<Host>
  extends Pick<StepContext, 'tenant' | 'pipelineId' | 'epoch' | 'baseDir' | 'isCheck'> {
  readonly spec: PipelineSpec;
  readonly types: readonly StepType<Host>[];
  readonly host: Host;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  /** By the ids of the steps. A step that isn't listed gets one that nobody reads. */
  readonly monitors: ReadonlyMap<string, StepMonitor>;
  /** How many bytes may wait for one step. */
  readonly stepBytesMax: () => number;
}

/** The failure of a step. */
export class StepError extends Error {
  override readonly name = 'StepError';
  readonly step: StepSpec;
  /** The cause alone. */
  readonly reason: string;
  /** Whether the pipeline must not start again by itself. */
  readonly isPermanent: boolean;

  constructor(step: StepSpec, cause: unknown) {
    const reason = (cause as { details?: string })?.details ?? (cause as Error)?.message ?? String(cause);
    super(`step "${step.id}": ${reason}`, { cause });
    this.step = step;
    this.reason = reason;
    this.isPermanent = cause instanceof PermanentError || step.restartPolicy === 'never';
  }
}

export interface Node {
  readonly step: StepSpec;
  readonly monitor: StepMonitor;
  readonly guard: SchemaGuard;
  readonly inbox: Inbox;
  /** It has the methods of its role. Undefined until it is open. */
  open?: Partial<Source & Processor & Sink>;
  /** Whether it got rows in this round. */
  hasRows: boolean;
  /** The event type of the last batch that it got. */
  inputType?: string;
}

interface Output {
  readonly eventType: string;
  readonly schema: Schema;
  /** Whether it follows from what a step has sent before, which a check doesn't open. */
  readonly isAssumed?: boolean | undefined;
}

const parallelBatches = 4;
/** A component can receive this in one message, with gRPC's usual limit. */
const defaultBatchBytesMax = (8 << 20) / batchesPerInbox;
const closeMsMax = 15_000;

export class Graph<Host> {
  /** Each comes after its inputs, and the dead letters come last. */
  readonly nodes: readonly Node[];
  readonly letters: Node | undefined;
  /** Aborts when a step fails, with its `StepError`, and when the graph is closed. */
  readonly signal: AbortSignal;
  /** The number of the present round, and what it has rejected. */
  round = { number: 0, rejected: 0 };
  /** If it is set, only these sinks get rows. */
  onlySinks: readonly string[] | undefined;
  onWake = (): void => {};
  readonly #options: GraphOptions<Host>;
  readonly #ended = new AbortController();

  constructor(options: GraphOptions<Host>, schemas: Readonly<Record<string, SavedSchemas | undefined>> = {}) {
    this.#options = options;
    this.signal = AbortSignal.any([options.signal, this.#ended.signal]);
    const isLetters = ({ type }: StepSpec) => Number(type === deadLettersType);
    const steps = options.spec.steps.toSorted((a, b) => isLetters(a) - isLetters(b));
    const saved = new Map(Object.entries(schemas));
    this.nodes = steps.map((step) => this.#createNode(step, saved.get(step.id)));
    this.letters = this.nodes.find(({ step }) => isLetters(step));
  }

  /** Opens the steps, receivers first, and checks the schemas that are known by then. @throws StepError */
  async open(): Promise<void> {
    const { spec, types, host, baseDir, isCheck } = this.#options;
    for (const step of inOrder(spec.steps.toReversed(), ({ dependsOn }) => dependsOn)) {
      if (isCheck && permissionsOf(step, types).length > 0) continue;
      const node = this.nodes.find((one) => one.step === step)!;
      await this.call(node, async () => {
        await node.guard.load(baseDir);
        const opened = await typeOf(step, types).open(step, this.#contextOf(node), host);
        if (this.signal.aborted) await opened.close?.();
        else node.open = opened as NonNullable<Node['open']>;
      });
    }
    const sent = new Map<string, Output[]>();
    for (const node of this.nodes) {
      const inputs = node.step.inputs
        .flatMap((input) => sent.get(input)!)
        .filter(({ eventType }) => takes(node.step, eventType));
      // A sink's rule applies to each of its inputs.
      for (const from of isCheck && node.step.role === 'sink' ? node.step.inputs : [])
        for (const { eventType, schema } of sent.get(from)!.filter((one) => inputs.includes(one)))
          await this.call(node, () => node.guard.checkSchema(eventType, schema, from));
      sent.set(node.step.id, await this.call(node, () => this.#describe(node, inputs)));
    }
  }

  /** Runs a method of a step. Its failure ends the graph, and the end of the graph ends the wait. @throws StepError */
  async call<T>(node: Node, work: () => Promise<T> | T): Promise<T> {
    try {
      this.signal.throwIfAborted();
      return await orAborted(Promise.resolve(work()), this.signal);
    } catch (error) {
      this.#fail(node, error);
      throw this.signal.reason;
    }
  }

  /** The function by which a source or processor passes batches on. */
  emitOf(node: Node, inputType?: string): Emit {
    const { step, monitor, guard } = node;
    const receivers = this.nodes.filter((other) => other.step.inputs.includes(step.id));
    const send = async ({ eventType: given, rows }: Batch) => {
      const eventType = outputType(step, given, inputType ?? node.inputType);
      if (rows.numRows === 0) return;
      guard.checkBatch({ eventType, rows });
      const takers = receivers.filter((receiver) => takes(receiver.step, eventType));
      // Rows are left out only if the file says so.
      if (takers.length === 0 && receivers.length > 0 && !declaredOutputs(step).includes(eventType))
        throw new PermanentError(
          `it has sent ${eventType}, which no step takes. Add it to the input_event_types of one, or to this step's output_event_types to leave it out`,
        );
      const size = step.role === 'source' ? step.arrow.batchSize : rows.numRows;
      const rowBytes = rows.data.byteLength / rows.numRows;
      for (let first = 0; first < rows.numRows; first += size) {
        const batch = { eventType, rows: sliceRows(rows, first, size) };
        const bytes = rowBytes * batch.rows.numRows;
        monitor.rowsOut += batch.rows.numRows;
        if (step.role === 'source') monitor.meter.batch(batch.rows, bytes);
        for (const tap of monitor.taps) tap(batch);
        await monitor.meter.blockedBy(Promise.all(takers.map((taker) => this.put(taker, batch, step.id, bytes))));
      }
    };
    return (batch) => this.call(node, () => send(batch));
  }

  shortcutOf({ step, monitor }: Node): Shortcut | undefined {
    const [next, other] = this.nodes.filter((node) => node.step.inputs.includes(step.id));
    if (!next || other || next.step.role !== 'processor' || next.step.inputs.length > 1) return undefined;
    const isChecked =
      step.arrow.schemaEvolution !== 'none' || declaredOutputs(step).length + acceptedTypes(next.step).length > 0;
    if (isChecked || monitor.taps.size > 0 || next.step.arrow.batchSize !== defaultBatchSize) return undefined;
    const count = (rows: number) => {
      monitor.rowsOut += rows;
      next.monitor.rowsIn += rows;
      next.hasRows ||= rows > 0;
      next.inputType = arrowBatchType;
      for (const { meter } of [monitor, next.monitor]) meter.rows(rows, 0);
    };
    const own = next.open?.aggregation;
    const aggregation: Aggregation | undefined = own && {
      sqlOf: (input) => this.call(next, () => own.sqlOf(input)),
      fits: own.fits,
      add: (rows) => {
        // `count` comes from another query, for which a filter such as `random() < 0.01` may pass no row.
        next.hasRows = true;
        return this.call(next, () => own.add(rows));
      },
    };
    return { step: next.step, emit: this.emitOf(next, arrowBatchType), aggregation, count };
  }

  /** Gives a batch to a processor or sink. Resolves when it has room for more. */
  async put(node: Node, batch: Batch, from: string | undefined, bytes = batch.rows.data.byteLength): Promise<void> {
    const { id, role } = node.step;
    if (role === 'sink' && this.onlySinks?.includes(id) === false) return;
    node.hasRows = true;
    await this.call(node, () => {
      if (role === 'sink' && from !== undefined) node.guard.checkBatch(batch, from);
      return node.inbox.put(batch, bytes);
    });
  }

  /** Sends rows to the dead letters. Without such a sink, they end the run. */
  async reject(rejection: Rejection): Promise<void> {
    if (!this.letters) throw new PermanentError(rejection.reason);
    const { spec, pipelineId } = this.#options;
    this.round.rejected += rejection.batch.rows.numRows;
    for (const rows of lettersOf(rejection, { pipeline: spec.name, pipelineId, round: this.round.number }))
      await this.put(this.letters, { eventType: arrowBatchType, rows }, undefined);
  }

  /** Resolves when every step has acknowledged all batches so far. A step waits only for those that can send it rows. */
  async flush(): Promise<void> {
    const flushed = new Map<string, Promise<void>>();
    for (const node of this.nodes) {
      if (node.step.role === 'source') continue;
      const senders = node === this.letters ? [...flushed.values()] : node.step.inputs.map((id) => flushed.get(id));
      const flush = async () => {
        await node.inbox.drain();
        await this.call(node, () => (node.open as Processor).flush?.(this.emitOf(node)));
      };
      flushed.set(node.step.id, Promise.all(senders).then(flush));
    }
    await Promise.all(flushed.values());
  }

  async close(): Promise<void> {
    this.#ended.abort(new Error('the pipeline was stopped'));
    for (const { step, open, monitor } of this.nodes) {
      monitor.bytes = () => 0;
      const failed = (err: unknown) => this.#options.logger.warn({ err, step: step.id }, 'a step could not be closed');
      await orAfter(open?.close?.().catch(failed), closeMsMax);
    }
  }

  #createNode(step: StepSpec, saved: SavedSchemas | undefined): Node {
    const { monitors, stepBytesMax, types } = this.#options;
    const batchBytesMax = typeOf(step, types).batchBytesMax ?? defaultBatchBytesMax;
    const monitor = monitors.get(step.id) ?? new StepMonitor(() => new ArrowMeter());
    const inbox = new Inbox({
      batchSize: step.arrow.batchSize || Number.POSITIVE_INFINITY,
      waitMs: step.performance.batchAccumulationTimeout,
      atOnce: step.role === 'processor' && step.performance.parallelConversion ? parallelBatches : 1,
      bytesMax: () =>
        Math.min(stepBytesMax(), batchesPerInbox * batchBytesMax) / (step.arrow.memoryOptimization ? 4 : 1),
      handle: (batch, earlier) => this.#handle(node, batch, earlier),
      fail: (error) => this.#fail(node, error),
      signal: this.signal,
    });
    monitor.bytes = () => inbox.bytes;
    const node: Node = { step, monitor, inbox, guard: new SchemaGuard(step, monitor.meter, saved), hasRows: false };
    return node;
  }

  async #handle(node: Node, batch: Batch, earlier: Promise<void>): Promise<void> {
    const { step, monitor, open } = node;
    const startedAt = performance.now();
    node.inputType = batch.eventType;
    monitor.rowsIn += batch.rows.numRows;
    monitor.meter.batch(batch.rows);
    if (step.role === 'sink') {
      for (const tap of monitor.taps) tap(batch);
      await open!.write!(batch);
    } else {
      const emit = this.emitOf(node, batch.eventType);
      await open!.process!(batch, (result) => earlier.then(() => emit(result)));
    }
    monitor.meter.processed(performance.now() - startedAt);
  }

  /** The schemas that a step will send, as far as they are known. */
  async #describe({ step, open, guard }: Node, inputs: readonly Output[]): Promise<Output[]> {
    if (!open) return [...guard.last].map(([eventType, schema]) => ({ eventType, schema, isAssumed: true }));
    const found: Output[] = [];
    for (const input of step.role === 'source' ? [undefined] : inputs) {
      const isAssumed = input?.isAssumed;
      // A query may name a column that its input has got since.
      const describe = async () => (open as Processor).describe?.(input?.schema as Schema);
      const schema = await (isAssumed ? describe().catch(() => undefined) : describe());
      const declared = declaredOutputs(step);
      if (!schema || (declared.length > 1 && !step.schemaMapping.has(input?.eventType ?? ''))) continue;
      const own = typeOf(step, this.#options.types).outputEventTypes?.(step)[0];
      const eventType = outputType(step, own ?? input?.eventType ?? arrowBatchType, input?.eventType);
      if (inputs.length <= 1) guard.checkSchema(eventType, schema);
      found.push({ eventType, schema, isAssumed });
    }
    if (found.length > 0) return found;
    return step.outputSchemas.flatMap(({ eventType }) => {
      const schema = guard.declared(eventType);
      return schema ? [{ eventType, schema }] : [];
    });
  }

  #contextOf(node: Node): StepContext {
    const { tenant, spec, pipelineId, epoch, baseDir, logger, isCheck = false } = this.#options;
    const { step, monitor } = node;
    return {
      ...{ tenant, pipeline: spec, pipelineId, epoch, baseDir, isCheck },
      logger: logger.child({ step: step.id }),
      meter: monitor.meter,
      signal: this.signal,
      reject: (batch, reason) => {
        monitor.rowsRejected += batch.rows.numRows;
        monitor.meter.validationFailed();
        return this.reject({ batch, step: step.id, reason });
      },
      fail: (error) => this.#fail(node, error),
      wake: () => this.onWake(),
    };
  }

  #fail({ step, monitor }: Node, error: unknown): void {
    if (this.signal.aborted) return;
    monitor.meter.processingFailed();
    this.#ended.abort(new StepError(step, error));
  }
}

function takes(step: StepSpec, eventType: string): boolean {
  const accepted = acceptedTypes(step);
  return accepted.length === 0 || accepted.includes(eventType);
}

/** A batch that has no type of its own, or that of the step's input, gets the type that the file says. */
function outputType(step: StepSpec, given: string, inputType: string | undefined): string {
  const declared = declaredOutputs(step);
  const isUnnamed = given === arrowBatchType || given === inputType;
  const mapped = isUnnamed && inputType !== undefined ? step.schemaMapping.get(inputType) : undefined;
  const eventType = mapped ?? (isUnnamed && declared.length === 1 ? declared[0]! : given);
  if (step.outputEventTypes.length === 0 || step.outputEventTypes.includes(eventType)) return eventType;
  throw new PermanentError(`it has sent ${eventType}, which isn't among its output_event_types. Add it there`);
}
