// Builds and merges segments of roll-ups on the writer's disk, and uploads them.

import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { columnRevisionOf, type TableMetadata } from '@signaldb/iceberg';
import { ifPresent } from '@signaldb/object-store';
import { ParquetError } from '@signaldb/parquet';
import { freeDiskBytes } from '@signaldb/runtime';
import { type BuildOutcome, hourMs, type RollUpSegment } from '@signaldb/side-files/day-index';
import { sideFileOf } from '@signaldb/tables';
import pMap from 'p-map';
import { openDataFile } from '../../files/foreign-files.ts';
import { ScratchFiles } from '../../files/scratch-files.ts';
import { isTransient } from '../../pacing/retry-budget.ts';
import type { FetchedFile } from '../../side-files/jobs.ts';
import type { BuiltRollUp } from '../../side-files/roll-up-kinds.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { withTableNames } from '../named-file.ts';
import { rangeOf } from './index-state.ts';
import type { LiveRollUp, WantedHours } from './plan-roll-ups.ts';
import type { SpanFile } from './span-files.ts';
import { isUnreadable, StoredIndex } from './stored-index.ts';

/** The writer's disk has no room for the inputs of a roll-up. */
export class NoRoomError extends Error {}

/** A segment on the writer's disk. */
interface LocalSegment {
  readonly file: string;
  readonly baseHour: number;
  /** The digest of each hour that is kept. */
  readonly digests: ReadonlyMap<number, number>;
}

const fetchesAtOnce = 4;

/** Writes one segment from new hours, or from other segments. Its methods throw errors that may be temporary. */
export class RollUpWriter implements AsyncDisposable {
  readonly stored: StoredIndex;
  readonly #context: MaintenanceContext;
  readonly #table: MaintainedTable;
  readonly #metadata: TableMetadata;
  readonly #kind: BuiltRollUp;
  readonly #scratch: ScratchFiles;
  readonly #parts: LocalSegment[] = [];

  constructor(context: MaintenanceContext, table: MaintainedTable, kind: BuiltRollUp) {
    this.#context = context;
    this.#table = table;
    this.#metadata = table.state.metadata;
    this.stored = new StoredIndex(context, this.#metadata);
    this.#kind = kind;
    this.#scratch = new ScratchFiles(context);
  }

  /** Rolls up some hours. Returns false if that is impossible. @param all the table's files */
  async addHours({ hours, digest }: WantedHours, all: readonly SpanFile[]): Promise<boolean> {
    const file = this.#scratch.newPath();
    const outcome = await this.#build(hours, all, file, this.#kind.sideFile)
      // A damaged side file mustn't keep its hour raw.
      .catch((error) =>
        error instanceof ParquetError && this.#kind.sideFile ? this.#build(hours, all, file) : Promise.reject(error),
      )
      .catch((error) => this.#giveUp(error, 'an hour cannot be rolled up, so queries read its files'));
    if (outcome !== 'built') return false;
    this.#parts.push({ file, baseHour: hours[0]!, digests: new Map(hours.map((hour) => [hour, digest])) });
    return true;
  }

  /** Stores the hours that were added. Undefined if there are none, or they can't be joined. */
  async finish(): Promise<RollUpSegment | undefined> {
    if (this.#parts.length <= 1) return this.#parts[0] && this.#upload(this.#parts[0]);
    const joined = await this.#join().catch((error) => this.#giveUp(error, 'roll-ups cannot be merged'));
    return joined && this.#upload(joined);
  }

  /** Stores the matching hours of some segments as one. Undefined if one of them is missing or damaged. */
  async merge(inputs: readonly LiveRollUp[]): Promise<RollUpSegment | undefined> {
    const { store, stopping: signal } = this.#context;
    await this.#expectRoom(inputs.map(({ segment }) => 2 * segment.bytes));
    const fetchAndJoin = async (): Promise<LocalSegment> => {
      for (const { segment, hours } of inputs) {
        const [file, { baseHour, digests }] = [this.#scratch.newPath(), segment];
        await store.download(this.stored.keyOf(segment.name), file, { signal });
        this.#parts.push({ file, baseHour, digests: new Map(hours.map((hour) => [hour, digests[hour - baseHour]!])) });
      }
      return this.#join();
    };
    const joined = await fetchAndJoin().catch((error) =>
      this.#giveUp(error, 'roll-ups cannot be merged and will be rebuilt'),
    );
    return joined && this.#upload(joined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#scratch[Symbol.asyncDispose]();
  }

  /** @param sideName the side files to use, if any */
  async #build(
    hours: readonly number[],
    all: readonly SpanFile[],
    path: string,
    sideName?: string,
  ): Promise<BuildOutcome> {
    const { store, jobs, stopping: signal } = this.#context;
    const { name: kind, reachMs = 0 } = this.#kind;
    const [startMs, endMs] = [hours[0]! * hourMs, (hours.at(-1)! + 1) * hourMs];
    const near = all
      .filter((file) => file.minMs < endMs + reachMs && file.maxMs > startMs - reachMs && rangeOf(file)[1] !== 0)
      .sort((a, b) => a.minMs - b.minMs);
    const usesSideFiles = sideName !== undefined && columnRevisionOf(this.#metadata) === '';
    await this.#expectRoom(near.map(({ bytes }) => bytes));
    await using scratch = new ScratchFiles(this.#context);
    async function fetchSideFile(uri: string): Promise<string | undefined> {
      const local = scratch.newPath();
      return ifPresent(store.download(store.keyOf(sideFileOf(uri, sideName!)), local, { signal }).then(() => local));
    }
    const fetched = await fetchAll(near, async ({ uri, rows, minMs, maxMs, file, isOwn }): Promise<FetchedFile> => {
      const data = withTableNames(await openDataFile(await scratch.copyOf(file), this.#metadata, file), this.#metadata);
      return { uri, rows, minMs, maxMs, data, sideFile: usesSideFiles && isOwn ? await fetchSideFile(uri) : undefined };
    });
    const { files = [], neighbours = [] } = Object.groupBy(fetched, ({ minMs }) =>
      minMs >= startMs && minMs < endMs ? 'files' : 'neighbours',
    );
    const job = { kind, table: this.#table.name, baseHour: hours[0]!, hours, files, neighbours, path };
    return await jobs.run('buildRollUp', job, signal);
  }

  async #join(): Promise<LocalSegment> {
    const { jobs, stopping } = this.#context;
    const inputs = this.#parts
      .map(({ file, baseHour, digests }) => ({ file, baseHour, hours: [...digests.keys()] }))
      .sort((a, b) => a.hours[0]! - b.hours[0]!);
    const [path, baseHour] = [this.#scratch.newPath(), inputs[0]!.hours[0]!];
    await jobs.run(
      'mergeRollUps',
      { kind: this.#kind.name, table: this.#table.name, inputs, baseHour, path },
      stopping,
    );
    return { file: path, baseHour, digests: new Map(this.#parts.flatMap(({ digests }) => [...digests])) };
  }

  async #upload({ file: path, baseHour, digests }: LocalSegment): Promise<RollUpSegment> {
    const { size } = await stat(path);
    const name = await this.stored.put({ path });
    const length = Math.max(...digests.keys()) - baseHour + 1;
    return {
      name,
      kind: this.#kind.name,
      bytes: size,
      baseHour,
      digests: Array.from({ length }, (_, i) => digests.get(baseHour + i) ?? null),
      revision: columnRevisionOf(this.#metadata),
      builtMs: this.#context.now(),
    };
  }

  /** Half of the free space stays for ingest. */
  async #expectRoom(sizes: readonly number[]): Promise<void> {
    const needed = 2 * sizes.reduce((sum, bytes) => sum + bytes, 0);
    const free = await freeDiskBytes(dirname(this.#scratch.newPath()));
    if (needed > free)
      throw new NoRoomError(`the writer's disk has ${free} bytes free, and ${needed} are needed; enlarge the disk`);
  }

  #giveUp(err: unknown, warning: string): undefined {
    const { stopping, logger } = this.#context;
    if (stopping.aborted || err instanceof NoRoomError || (isTransient(err) && !isUnreadable(err))) throw err;
    logger.warn({ err, tenant: this.#table.tenant, table: this.#table.name, kind: this.#kind.name }, warning);
  }
}

/** After a failure, it waits for the running downloads, so that their files are deleted with the others. */
async function fetchAll<T>(files: readonly SpanFile[], fetch: (file: SpanFile) => Promise<T>): Promise<T[]> {
  const started: Promise<T>[] = [];
  const start = (file: SpanFile, i: number): Promise<T> => (started[i] = fetch(file));
  return pMap(files, start, { concurrency: fetchesAtOnce }).finally(() => Promise.allSettled(started));
}
