// Commits the rows of a pipeline's round in one snapshot, together with the round's number. These rows need no
// write-ahead log: until the commit, the pipeline's source can read them again. They are admitted as an acceptor admits a
// stream: as bulk work of their tenant, which waits while the encoder is behind.

import { quoteIdentifier } from '@signaldb/duckdb';
import type { CallContext, FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { appendFiles, columnByName, currentSchema, type TableMetadata, totalBytes, totalRows } from '@signaldb/iceberg';
import { producerMarkOf, producerProperty, type TransactionMessage, transactionMessage } from '@signaldb/protocol';
import { Task } from '@signaldb/runtime/scheduler';
import type { RecordBatch } from 'apache-arrow';
import { isUnstorable } from '../columns/table-layout.ts';
import { type ColdFile, discardColdFiles, storeSources } from '../commit/cold-files.ts';
import { encodedSource } from '../commit/sources.ts';
import type { Removal, RowRemover } from '../maintenance/rewrite/row-remover.ts';
import type { ReceivedRows } from '../rows/runs.ts';
import { commitTo } from '../table/maintained-table.ts';
import { commitRetry } from '../table/table-state.ts';
import type { TableWriter } from '../table/table-writer.ts';
import type { WriterContext } from '../writer-context.ts';
import { Deletion } from './deletion.ts';
import { withVersions } from './row-versions.ts';
import type { WriteStreams } from './write-stream.ts';

type Of<Kind> = Extract<TransactionMessage, { kind: Kind }>;

/** Rows are written to files when this many bytes wait, so a transaction may be larger than the memory. */
const waitingBytesMax = 8 << 20;

/** Serves one transaction. Its only answer means that the table has the round. */
export async function* serveTransaction(
  { context, tables, remover }: WriteStreams & { readonly remover: RowRemover },
  messages: AsyncIterable<FlightMessage>,
  call: CallContext,
): AsyncGenerator<Uint8Array> {
  let transaction: Transaction | Deletion | undefined;
  try {
    for await (const { appMetadata, batch } of messages) {
      const message = appMetadata?.length ? transactionMessage.parse(appMetadata) : undefined;
      if (message?.kind === 'opening')
        transaction ??= new Transaction(
          context,
          tables.get(message.tenant, message.tableName, message.tableUuid),
          message,
        );
      if (message?.kind === 'deletion') transaction ??= await Deletion.open(context, remover, message);
      if (!message && !batch) continue;
      if (!transaction) throw new GrpcError(Status.INVALID_ARGUMENT, 'transaction: it has to begin with its opening');
      if (batch) await transaction.add(batch, call.signal);
      if (message?.kind === 'replacement' && transaction instanceof Transaction) transaction.replace(message, remover);
      if (message?.kind !== 'commit') continue;
      await transaction.commit(message, call.signal);
      yield Buffer.from('{}');
      return;
    }
  } catch (error) {
    if (error instanceof GrpcError) throw error;
    const code = isUnstorable(error) ? Status.INVALID_ARGUMENT : Status.UNAVAILABLE;
    throw new GrpcError(code, `the rows were not committed: ${(error as Error).message}`);
  } finally {
    await transaction?.close();
  }
}

/** Selects the rows that a backfill replaces. */
function rowsInRange(
  metadata: TableMetadata,
  { column, fromMs, toMs }: Of<'replacement'>,
): Pick<Removal, 'where' | 'ranges'> {
  const field = columnByName(currentSchema(metadata), column);
  if (!field || !['timestamp', 'timestamptz', 'date'].includes(String(field.type)))
    throw new GrpcError(Status.INVALID_ARGUMENT, `the column "${column}" is neither a timestamp nor a date`);
  const [min, max] = [BigInt(fromMs) * 1000n, BigInt(toMs) * 1000n - 1n];
  const where = `epoch_us(${quoteIdentifier(field.name)}) BETWEEN ${min} AND ${max}`;
  return { where, ranges: field.type === 'date' ? [] : [{ column: field.name, min, max }] };
}

/** The table has the round already. */
class RepeatedRoundError extends Error {}

class Transaction {
  readonly #context: WriterContext;
  readonly #table: TableWriter;
  readonly #producer: string;
  readonly #task: Task;
  /** Files that no snapshot can list. */
  #unused: ColdFile[] = [];
  #waiting: RecordBatch[] = [];
  #waitingBytes = 0;
  #batches = 0;
  #columns = '';
  #versionMs = 0;
  #tableUuid: string | undefined;
  #replaced: { readonly range: Of<'replacement'>; readonly remover: RowRemover } | undefined;

  constructor(context: WriterContext, table: TableWriter, { tenant, producer }: Of<'opening'>) {
    this.#context = context;
    this.#table = table;
    this.#producer = producer;
    this.#task = new Task(['bulk', tenant, 'pipelines'], { isReady: () => !context.backPressure.isActive });
  }

  async add(batch: RecordBatch, signal: AbortSignal): Promise<void> {
    if (batch.numRows === 0) return;
    await this.#task.begin();
    const { state, catalogLock, drops } = this.#table;
    if (++this.#batches === 1) {
      this.#versionMs = Math.ceil(this.#context.now());
      await drops.discardIfDropped();
      await catalogLock.run(() => state.open(this.#received(batch)));
      this.#tableUuid = state.metadata['table-uuid'];
      // A later round has to replace the rows of an earlier one, whatever the clocks of the writers say.
      const before = producerMarkOf(state.metadata.properties, this.#producer);
      this.#versionMs = Math.max(this.#versionMs, (before?.versionMs ?? 0) + 1);
    } else if (String(batch.schema.fields) !== this.#columns) {
      // The producer has added or changed a column during the round.
      await catalogLock.run(() => state.refresh());
    }
    this.#columns = String(batch.schema.fields);
    this.#waiting.push(withVersions(this.#producer, this.#received(batch)).batch);
    this.#waitingBytes += batch.data.byteLength;
    if (this.#waitingBytes < waitingBytesMax) return;
    await this.#store();
    await this.#context.guard.room(signal);
  }

  replace(range: Of<'replacement'>, remover: RowRemover): void {
    this.#replaced = { range, remover };
  }

  async commit({ round, checkpoint }: Of<'commit'>, signal: AbortSignal): Promise<void> {
    if (this.#batches === 0) {
      if (!this.#replaced) return;
      await this.#table.catalogLock.run(() => this.#table.state.refresh());
      this.#tableUuid = this.#table.state.metadata['table-uuid'];
    }
    await this.#store();
    const { keys, metrics } = this.#context;
    const { state, name } = this.#table;
    await keys.prepare(state.metadata);
    const files = this.#unused.map(({ dataFile }) => dataFile);
    const property = producerProperty(this.#producer);
    const mark = JSON.stringify({ round, checkpoint, versionMs: this.#versionMs });
    // The commit succeeds only on the snapshot for which it was prepared, so no other commit of the round can slip in.
    const updates = async (base: TableMetadata) => {
      if (base['table-uuid'] !== this.#tableUuid) throw new Error(`the table ${name} was dropped`);
      if ((producerMarkOf(base.properties, this.#producer)?.round ?? 0) >= round) throw new RepeatedRoundError();
      return [{ action: 'set-properties' as const, updates: { [property]: mark } }];
    };
    // An attempt that fails may have succeeded. Otherwise, its files are deleted as orphans.
    this.#unused = [];
    const startedAt = performance.now();
    try {
      if (this.#replaced) {
        const { range, remover } = this.#replaced;
        await remover.remove(this.#table, { ...rowsInRange(state.metadata, range), add: files, updates, signal });
      } else
        await commitTo(this.#context, this.#table, (target) =>
          appendFiles({
            ...target,
            files,
            deletes: keys.deletesOf(state.metadata, files),
            updates,
            retry: commitRetry,
          }),
        );
    } catch (error) {
      if (error instanceof RepeatedRoundError) return;
      throw error;
    }
    metrics.committed(name, totalRows(files), totalBytes(files), (performance.now() - startedAt) / 1000);
  }

  close(): Promise<void> {
    return discardColdFiles(this.#context, this.#unused.splice(0));
  }

  #received(batch: RecordBatch): ReceivedRows {
    const lsn = this.#batches;
    const runs = [{ lsn, rows: batch.numRows, acceptedMs: this.#versionMs, repeatKeys: [] }];
    return { batch, firstLsn: lsn, lastLsn: lsn, runs };
  }

  async #store(): Promise<void> {
    const batches = this.#waiting.splice(0);
    const bytes = this.#waitingBytes;
    this.#waitingBytes = 0;
    if (batches.length === 0) return;
    await this.#task.nextSlice();
    const { encoder, backPressure } = this.#context;
    const { state, catalogLock } = this.#table;
    const fitted = batches.map((batch) => state.planned.fit(batch));
    backPressure.add(bytes);
    const { parts, schemas } = await state.layout.encode(encoder, fitted).finally(() => backPressure.add(-bytes));
    await catalogLock.run(async () => {
      for (const schema of schemas) await state.evolve(schema, this.#context.stopping);
    });
    this.#unused.push(...(await storeSources(this.#context, state.metadata, parts.map(encodedSource))));
  }
}
