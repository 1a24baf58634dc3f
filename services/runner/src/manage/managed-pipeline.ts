import { createArrowMeter, type ExportedArrowMeter } from '@signaldb/cluster';
import {
  newRunState,
  type PipelineSpec,
  type RunState,
  runPipeline,
  type SavedProgress,
  StepError,
  StepMonitor,
} from '@signaldb/pipeline';
import type { PipelineChange, PipelineRecord } from '@signaldb/protocol';
import type { Logger, Metrics } from '@signaldb/runtime';
import { backoffMs, pause } from '@signaldb/runtime/async';
import type { Cache } from '@signaldb/runtime/cache';
import { YamlFileError } from '@signaldb/runtime/typed-yaml';
import type { Descriptions, RunnerHost } from '../host.ts';
import { stepTypes } from '../steps/step-types.ts';
import { Queries } from '../tables/query.ts';
import { backfillOf, nextSlice } from './backfill.ts';
import { type Place, readSpec, recordOf } from './changes.ts';
import { doubleCountProblems } from './double-counts.ts';
import { type OwnPipeline, permissionProblems } from './own-pipelines.ts';
import { rollupProblems } from './rollup-tables.ts';

export interface ManagedOptions {
  readonly host: RunnerHost;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly own: readonly OwnPipeline[];
  readonly stepBytesMax: () => number;
  /** The files that have just been applied, by `<tenant>/<name>`. Only the first start uses an entry. */
  readonly checked: Cache<{ readonly yaml: string; readonly descriptions: Descriptions }>;
  readonly onFailure: (pipeline: string) => void;
}

const restartPause = { firstMs: 250, maxMs: 10_000 };

/** The progress of a pipeline, unless it is from before a reset. */
export function progressOf({ id, checkpoint }: PipelineRecord): SavedProgress | undefined {
  const saved: SavedProgress | undefined = checkpoint === '' ? undefined : JSON.parse(checkpoint);
  return saved?.pipelineId === id ? saved : undefined;
}

/** Keeps one pipeline running in this runner, until it has ended or is stopped. */
export class ManagedPipeline {
  /** `<tenant>/<name>`. */
  readonly key: string;
  readonly ended: Promise<void>;
  monitors = new Map<string, StepMonitor>();
  /** When the monitors began to count. */
  countedSinceMs: number | undefined;
  state: RunState = newRunState();
  /** The epoch of the present attempt. */
  epoch = 0;
  /** Why the last attempt failed, and how far the pipeline was then. */
  #failure: { readonly message: string; readonly done: RunState['done'] } | undefined;
  #failures = 0;
  readonly #options: ManagedOptions;
  readonly #place: Place;
  readonly #logger: Logger;
  runId = '';
  #newestEpoch = 0;
  #isStopped = false;
  /** Aborted when the pipeline is changed or stopped. */
  #attempt = new AbortController();

  constructor({ tenant, name }: PipelineRecord, options: ManagedOptions) {
    this.key = `${tenant}/${name}`;
    this.#options = options;
    this.#place = { tenant, name };
    this.#logger = options.logger.child({ tenant, pipeline: name });
    this.ended = this.#keepRunning().finally(() => this.#closeMeters());
  }

  /** The last failure, until the pipeline has made progress or has nothing to do. */
  get error(): string | undefined {
    const { done, isStarted, lagSeconds } = this.state;
    const isOver = (done?.round ?? 0) > (this.#failure?.done?.round ?? 0) || (isStarted && !lagSeconds());
    return isOver ? undefined : this.#failure?.message;
  }

  /** Takes note of the pipeline's present epoch. After a change by somebody else, it starts again. */
  notice(epoch: number): void {
    this.#newestEpoch = Math.max(this.#newestEpoch, epoch);
    if (this.epoch > 0 && this.#newestEpoch > this.epoch) this.#attempt.abort();
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    this.#attempt.abort();
    return this.ended;
  }

  async #keepRunning(): Promise<void> {
    while (!this.#isStopped) {
      this.#attempt = new AbortController();
      const { signal } = this.#attempt;
      try {
        const record = await this.#claim();
        if (record) await this.#run(record, signal);
        return;
      } catch (error) {
        if (signal.aborted) continue;
        const { details, message: whole } = error as Error & { details?: string };
        const message = details ?? whole;
        const { done } = this.state;
        if (done?.round !== this.#failure?.done?.round) this.#failures = 0;
        if (this.#failures === 0 || message !== this.#failure?.message)
          this.#logger.warn({ reason: message }, 'a pipeline has failed, and starts again');
        this.#failure = { message, done };
        this.#options.onFailure(this.key);
        await pause(backoffMs(this.#failures++, restartPause), signal);
      }
    }
  }

  /** Each attempt has a new epoch, so that nothing that an earlier one has sent can change the checkpoint any more. */
  async #claim(): Promise<PipelineRecord | undefined> {
    const { host } = this.#options;
    this.epoch = 0;
    const before = await recordOf(host, this.#place);
    if (before?.state !== 'running') return undefined;
    this.epoch = await this.#change(before.epoch, { runnerId: host.membership.serviceId });
    // The former runner may have recorded a round between the first read and the change.
    const record = await recordOf(host, this.#place);
    this.notice(record?.epoch ?? Number.POSITIVE_INFINITY);
    this.#attempt.signal.throwIfAborted();
    return record;
  }

  async #run(record: PipelineRecord, signal: AbortSignal): Promise<void> {
    const { own, stepBytesMax, checked } = this.#options;
    const { tenant, name, yaml, epoch, id: pipelineId, replayThrough } = record;
    const check = checked.get(this.key);
    checked.delete(this.key);
    const host = { ...this.#options.host, descriptions: check?.yaml === yaml ? check.descriptions : new Map() };
    const backfill = backfillOf(record);
    const queries = new Queries(host, { tenant, signal });
    try {
      // The components of a run find each other by this object, so it is the run's own.
      const spec = { ...readSpec(record) };
      // Trust comes from this runner's own files, and not from the state, which others can write.
      const trusted = own.find((one) => one.tenant === tenant && one.name === name && one.yaml === yaml);
      const [refusal] = trusted ? [] : permissionProblems(spec, host.config);
      if (refusal) throw new Error(refusal.message);
      const { baseDir } = trusted ?? record;
      const progress = progressOf(record);
      const problems = [
        ...(await rollupProblems(host, record, spec)),
        ...(await doubleCountProblems(host, { ...record, spec, baseDir, progress, mayReadFiles: true, signal })),
      ];
      if (problems.length > 0) throw new YamlFileError(problems);
      if (record.runId !== this.runId) this.#beginRun(record, spec);
      await runPipeline({
        ...{ spec, types: stepTypes, host, tenant, pipelineId, epoch, signal, stepBytesMax, replayThrough },
        baseDir,
        logger: this.#logger,
        monitors: this.monitors,
        state: this.state,
        saved: progress,
        nextSlice: async (last, rowsMax) => backfill && nextSlice(queries, spec, backfill, last, rowsMax),
        save: async (progress) => void (await this.#change(epoch, { checkpoint: JSON.stringify(progress) })),
      });
      await this.#change(epoch, { state: 'completed' });
      this.#logger.info('a pipeline has completed');
    } catch (error) {
      const isPermanent = error instanceof YamlFileError || (error instanceof StepError && error.isPermanent);
      if (!isPermanent) throw error;
      if (this.state.isBackfilling) {
        this.state.isBackfilling = false;
        // Only the backfill ends. The new epoch starts the pipeline again.
        this.notice(
          await this.#change(epoch, { backfill: JSON.stringify({ ...backfill, error: error.message.slice(0, 4000) }) }),
        );
        throw error;
      }
      await this.#change(epoch, { state: 'failed', error: error.message.slice(0, 4000) });
      this.#options.onFailure(this.key);
      this.#logger.error({ reason: error.message }, 'a pipeline has failed');
    }
  }

  #beginRun({ runId }: PipelineRecord, { steps }: PipelineSpec): void {
    const { metrics } = this.#options;
    this.#closeMeters();
    this.runId = runId;
    this.#failure = undefined;
    this.state = newRunState();
    const monitorOf = (step: string) =>
      new StepMonitor((memoryBytes) =>
        createArrowMeter(metrics, { service: 'pipeline', pipeline: this.key, step }, { memoryBytes }),
      );
    this.monitors = new Map(steps.map(({ id }) => [id, monitorOf(id)]));
    this.countedSinceMs = Date.now();
    this.#logger.info({ runId }, 'a pipeline starts');
  }

  #change(epoch: number, change: PipelineChange['change']): Promise<number> {
    return this.#options.host.controlPlane.pipelines.change({ ...this.#place, epoch, change });
  }

  #closeMeters(): void {
    for (const { meter } of this.monitors.values()) (meter as ExportedArrowMeter).close();
  }
}
