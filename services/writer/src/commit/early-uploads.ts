// Gives waiting clients the level `object_storage` between commits. Their hot files are uploaded as they are. The next
// commit stores the same rows in one file, and then these copies are deleted. After a crash, they are orphans.
import { randomUUID } from 'node:crypto';
import { pause } from '@signaldb/runtime/async';
import { type Chunk, chunkBytes } from '../rows/chunk.ts';
import type { TableWriter } from '../table/table-writer.ts';
import type { WriterContext } from '../writer-context.ts';
import { discardColdFiles } from './cold-files.ts';
import { acknowledge } from './commit.ts';

/** A table's uploads begin at most this often. */
const intervalMs = 80;
/** More rows than this wait for their commit, so that a load isn't uploaded twice. */
const [bytesMax, filesMax] = [4 << 20, 16];

export class EarlyUploads {
  readonly #context: WriterContext;
  readonly #running = new Set<TableWriter>();
  /** For each table, the chunks that were uploaded, with their keys. */
  readonly #uploaded = new Map<TableWriter, Map<Chunk, string[]>>();

  constructor(context: WriterContext) {
    this.#context = context;
  }

  /** Uploads a table's rows, for as long as a client waits for new ones. A failure leaves them to the commit. */
  async request(table: TableWriter): Promise<void> {
    if (this.#running.has(table)) return;
    const { stopping, logger } = this.#context;
    this.#running.add(table);
    try {
      while (!stopping.aborted && this.#isWanted(table)) {
        const nextMs = performance.now() + intervalMs;
        await this.#upload(table);
        await pause(Math.max(0, nextMs - performance.now()), stopping);
      }
    } catch (err) {
      logger.debug({ err, tenant: table.tenant, table: table.name }, 'rows could not be uploaded before their commit');
    } finally {
      this.#running.delete(table);
    }
  }

  /** Deletes the copies of committed rows, and of dropped tables. Those of rows that are sent again stay, as orphans. */
  async sweep(): Promise<void> {
    const unused: { keys: string[] }[] = [];
    for (const [table, chunks] of this.#uploaded) {
      for (const [chunk, keys] of chunks) {
        if (chunk.state === 'committed' || table.drops.isGone) unused.push({ keys });
        if (chunk.state !== 'hot' || table.drops.isGone) chunks.delete(chunk);
      }
      if (chunks.size === 0) this.#uploaded.delete(table);
    }
    await discardColdFiles(this.#context, unused);
  }

  #isWanted(table: TableWriter): boolean {
    const parts = table.parts.filter(({ state, log }) => state === 'open' && !log.unconfirmed);
    const chunks = this.#newAmong(
      table,
      parts.flatMap((part) => part.chunks),
    );
    const bytes =
      parts.reduce((sum, part) => sum + part.waitingBytes, 0) + chunks.reduce((sum, c) => sum + chunkBytes(c), 0);
    const firstLsns = parts.map(
      (part) => this.#newAmong(table, part.chunks)[0]?.firstLsn ?? part.firstWaiting?.firstLsn,
    );
    const isAwaited = parts.some(({ awaitedLsn }, i) => (firstLsns[i] ?? Infinity) <= awaitedLsn);
    return (
      isAwaited && parts.length === table.parts.length && bytes <= bytesMax && !chunks.some((chunk) => chunk.spareOf)
    );
  }

  #newAmong(table: TableWriter, chunks: readonly Chunk[]): Chunk[] {
    return chunks.filter((chunk) => !this.#uploaded.get(table)?.has(chunk));
  }

  async #upload(table: TableWriter): Promise<void> {
    const { store, stopping: signal } = this.#context;
    await table.cutter.cutNow();
    const contributions = table.commits.committable(table.parts, Infinity);
    const chunks = this.#newAmong(
      table,
      contributions.flatMap((contribution) => contribution.chunks),
    );
    if (chunks.flatMap(({ files }) => files).length > filesMax) throw new Error('the rows are in too many files');
    const folder = `${store.keyOf(table.state.metadata.location)}/data`;
    const upload = async (chunk: Chunk): Promise<void> => {
      const keys = chunk.files.map(() => `${folder}/uncommitted-${randomUUID()}.parquet`);
      await Promise.all(chunk.files.map(({ path }, i) => store.put(keys[i]!, { path }, { signal })));
      this.#uploaded.set(table, (this.#uploaded.get(table) ?? new Map()).set(chunk, keys));
    };
    await Promise.all(chunks.map(upload));
    // Rows that were set aside or dropped meanwhile get their error, or are sent again.
    if (chunks.every(({ state }) => state !== 'dropped')) acknowledge({ table, contributions }, 'object_storage');
  }
}
