import type { PipelineRecord } from '@signaldb/protocol';
import { WakeUp } from '@signaldb/runtime';
import { aborted, orAfter } from '@signaldb/runtime/async';
import { Cache } from '@signaldb/runtime/cache';
import { type ManagedOptions, ManagedPipeline } from './managed-pipeline.ts';

export interface SupervisorOptions extends Omit<ManagedOptions, 'stepBytesMax' | 'checked'> {
  /** Memory for the rows that wait in all steps, in bytes. */
  readonly bytesMax: number;
  /** Called before each look at the pipelines, once the runner is registered. */
  readonly applySettings: () => Promise<void>;
}

/** Changes wake the supervisor. This is for what has failed, and for new tenants. */
const intervalMs = 5000;
const stepBytesMin = 256 << 10;

/** Runs the pipelines that fall to this runner by rendezvous hashing, and stops the others. */
export class Supervisor {
  readonly pipelines = new Map<string, ManagedPipeline>();
  /** Those that have run here until they ended, for their last figures. */
  readonly ended = new Map<string, ManagedPipeline>();
  /** If another runner starts a pipeline, its entry expires. */
  readonly checked: ManagedOptions['checked'] = new Cache({ entriesMax: 100, ageMsMax: 2000 });
  readonly #options: SupervisorOptions;
  readonly #closing = new AbortController();
  readonly #changed = new WakeUp();
  readonly #running: Promise<void>;

  constructor(options: SupervisorOptions) {
    this.#options = options;
    this.#running = this.#keepLooking();
  }

  isOwn({ tenant, name }: Pick<PipelineRecord, 'tenant' | 'name'>): boolean {
    const { membership } = this.#options.host;
    // A late heartbeat stops nothing if no other runner could take over.
    return (membership.pick('runner', `${tenant}/${name}`) ?? membership).serviceId === membership.serviceId;
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
    await Promise.all([...this.pipelines.values()].map((pipeline) => pipeline.stop()));
  }

  async #keepLooking(): Promise<void> {
    const { host, logger } = this.#options;
    const { signal } = this.#closing;
    const stopWatching = host.membership.onChange(() => this.#changed.wake());
    signal.addEventListener('abort', () => this.#changed.wake());
    await Promise.race([host.membership.ready, aborted(signal)]);
    while (!signal.aborted) {
      const { next } = this.#changed;
      await this.#look().catch((err) => logger.debug({ err }, 'the pipelines cannot be listed'));
      await orAfter(next, intervalMs);
    }
    stopWatching();
  }

  async #look(): Promise<void> {
    const { host, logger, applySettings } = this.#options;
    await applySettings().catch((err) => logger.warn({ err }, 'the pipelines of the settings cannot be stored yet'));
    const records = await host.controlPlane.pipelines.list();
    const wanted = new Map(
      records
        .filter((record) => record.state === 'running' && this.isOwn(record))
        .map((record) => [`${record.tenant}/${record.name}`, record]),
    );
    for (const [key, { runId }] of this.ended)
      if (!records.some((record) => record.runId === runId)) this.ended.delete(key);
    for (const [key, pipeline] of this.pipelines) if (!wanted.has(key)) void pipeline.stop();
    for (const [key, record] of wanted) (this.pipelines.get(key) ?? this.#start(record)).notice(record.epoch);
  }

  #start(record: PipelineRecord): ManagedPipeline {
    const stepBytesMax = () => {
      const steps = [...this.pipelines.values()].reduce((sum, { monitors }) => sum + monitors.size, 0);
      return Math.max(stepBytesMin, this.#options.bytesMax / steps);
    };
    const pipeline = new ManagedPipeline(record, { ...this.#options, stepBytesMax, checked: this.checked });
    this.pipelines.set(pipeline.key, pipeline);
    void pipeline.ended.then(() => {
      this.pipelines.delete(pipeline.key);
      this.ended.set(pipeline.key, pipeline);
      this.#changed.wake();
    });
    return pipeline;
  }
}
