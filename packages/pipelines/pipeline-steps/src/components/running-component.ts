import { randomBytes } from 'node:crypto';
import { inputProblem } from '@signaldb/component/wire';
import { type Emit, PermanentError, type PipelineSpec, type StepContext, type StepSpec } from '@signaldb/pipeline';
import type { Event } from '@signaldb/proto/flowctl/arrow';
import type { DeliveryAck } from '@signaldb/proto/flowctl/component';
import { readingProblem } from '@signaldb/schema';
import { FileEngine } from '../files/file-engine.ts';
import type { StepHost } from '../host.ts';
import type { ComponentConfig } from './component-config.ts';
import { EventCodec } from './event-codec.ts';
import { launch } from './launch.ts';
import type { Link } from './link.ts';
import { Replicas } from './replicas.ts';

/** The components of a pipeline share a token, so that they can call each other. */
const runs = new WeakMap<
  PipelineSpec,
  { readonly token: string; readonly components: Map<string, RunningComponent> }
>();
const inboxBytesMax = 16 << 20;

/**
 * A step that is a user's component. If the next step is one too, a delivery has its address as the route, and the data
 * goes there directly. What comes back is that step's output, and waits in its inbox until the runtime calls it.
 */
export class RunningComponent {
  readonly replicas: Replicas;
  readonly codec: EventCodec;
  /** The first connection. Its event types and schemas are checked before the start. */
  readonly described: Link;
  readonly #step: StepSpec<ComponentConfig>;
  readonly close: () => Promise<void>;
  #next: RunningComponent | undefined;
  #inbox: Event[] = [];
  #inboxBytes = 0;
  /** Set while input of this round comes through the runner, which a direct delivery would overtake. */
  #isRelayed = false;

  /** Starts the component, and resolves when an instance is healthy and fits the components after it. */
  static async open(step: StepSpec<ComponentConfig>, context: StepContext, host: StepHost): Promise<RunningComponent> {
    const run = runs.get(context.pipeline) ?? { token: randomBytes(24).toString('base64url'), components: new Map() };
    runs.set(context.pipeline, run);
    const { endpoint, endpoint_token } = step.config;
    const launched = await launch(step, context, host, run.token);
    const replicas = new Replicas(step, context, launched, endpoint ? endpoint_token : run.token);
    const engine = new FileEngine(host.fileMemory);
    const close = async () => {
      run.components.delete(step.id);
      await replicas.close();
    };
    try {
      const codec = new EventCodec(step.arrow, engine, context.meter);
      const component = new RunningComponent(step, { replicas, codec, described: await replicas.healthy(), close });
      const readers = context.pipeline.steps.filter(({ inputs }) => inputs.includes(step.id));
      for (const { id } of readers) component.#connectTo(run.components.get(id), readers.length === 1);
      run.components.set(step.id, component);
      return component;
    } catch (error) {
      await close();
      throw error;
    }
  }

  private constructor(
    step: StepSpec<ComponentConfig>,
    parts: Pick<RunningComponent, 'replicas' | 'codec' | 'described' | 'close'>,
  ) {
    this.#step = step;
    ({ replicas: this.replicas, codec: this.codec, described: this.described, close: this.close } = parts);
  }

  /** The addresses of the components that get this one's output directly. */
  route(): string[] {
    const next = this.#next;
    const link = next && !next.#isRelayed && next.#inboxBytes < inboxBytesMax ? next.replicas.pick() : undefined;
    return next && link && !link.isSdk ? [link.address, ...next.route()] : [];
  }

  /** Emits the events of an acknowledgement, or hands them to the step whose output they are. */
  async accept({ events, hops }: Pick<DeliveryAck, 'events' | 'hops'>, emit: Emit): Promise<void> {
    if (hops === 0) return this.#emit(events, emit);
    let last: RunningComponent | undefined = this;
    for (let hop = 0; hop < hops && last; hop++) last = last.#next;
    if (!last) throw new PermanentError(`the component reports ${hops} hops, more than its route has`);
    for (const event of events) {
      last.#inbox.push(event);
      last.#inboxBytes += event.payload.length + 200;
    }
  }

  /** Emits the output for the input that came directly. */
  async emitInbox(emit: Emit): Promise<void> {
    const events = this.#inbox;
    [this.#inbox, this.#inboxBytes] = [[], 0];
    await this.#emit(events, emit);
  }

  endRound(): void {
    this.#isRelayed = false;
  }

  async #emit(events: readonly Event[], emit: Emit): Promise<void> {
    if (events.length === 0 || this.#step.role === 'sink') return;
    if (this.#next) this.#next.#isRelayed = true;
    await this.codec.decode(events, async (batch) => {
      const announced = this.described.outputs[batch.eventType];
      const problem = announced && readingProblem({ sent: batch.rows.schema, read: announced });
      if (problem)
        throw new PermanentError(`its ${batch.eventType} doesn't fit the schema that it has registered: ${problem}`);
      await emit(batch);
    });
  }

  #connectTo(reader: RunningComponent | undefined, isOnlyReader: boolean): void {
    if (!reader) return;
    const [from, to] = [this.#step, reader.#step];
    const sent = Object.entries(this.described.outputs);
    const isSelected = (eventType: string) => to.inputEventTypes.length === 0 || to.inputEventTypes.includes(eventType);
    for (const [eventType, schema] of from.schemaMapping.size > 0 ? [] : sent) {
      const problem = isSelected(eventType) && inputProblem(reader.described.inputs, eventType, schema);
      if (problem) throw new PermanentError(`the step "${to.id}" refuses the connection: ${problem}`);
    }
    // The runner stays in between if it has to see the data: to select, check, convert, split or order it.
    const allOf = (named: readonly string[]) =>
      named.length === 0 || (sent.length > 0 && sent.every(([eventType]) => named.includes(eventType)));
    const isPlain = (step: StepSpec<ComponentConfig>) =>
      !step.config.endpoint && step.arrow.schemaEvolution === 'none' && !step.performance.parallelConversion;
    const isChecked = from.outputSchemas.length > 0 || from.schemaMapping.size > 0 || to.schemaMapping.size > 0;
    const isConverted =
      to.arrow.inputFormat !== from.arrow.outputFormat ||
      to.arrow.format !== 'ipc' ||
      to.arrow.batchSize < from.arrow.batchSize;
    const isAlone = isOnlyReader && to.inputs.length === 1 && allOf(to.inputEventTypes) && allOf(from.outputEventTypes);
    if (isAlone && isPlain(from) && isPlain(to) && !isChecked && !isConverted && !this.described.isSdk)
      this.#next = reader;
  }
}
