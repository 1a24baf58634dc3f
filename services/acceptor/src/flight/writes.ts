import { setTimeout as sleep } from 'node:timers/promises';
import type { ArrowMeter } from '@signaldb/cluster';
import { fitRows, MisfitError } from '@signaldb/fit-rows';
import { type CallContext, decodingMsOf, type FlightDescriptor, type FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type DurabilityLevel, type WriteAck, writeRequest } from '@signaldb/protocol';
import { Task } from '@signaldb/runtime/scheduler';
import type { RecordBatch } from 'apache-arrow';
import type { AdmittedBatch, BatchKey } from '../batch-intake.ts';
import type { CopyGroup } from '../copies/copy-group.ts';
import type { Progress } from '../forward/progress.ts';
import type { Intake } from '../intake.ts';
import { Refusal, type RefusalReason, toGrpcError, toRefusal } from '../refusal.ts';
import { plainName, type UserTable, type UserTables } from '../user-tables/user-tables.ts';
import { batchFingerprint, formerFingerprint } from '../wal/batch-fingerprint.ts';
import { type AckQueue, createAckQueue } from './ack-queue.ts';
import { createBatchNumbers } from './batch-numbers.ts';
import { callTenant } from './call-tenant.ts';
import { StreamColumns } from './stream-columns.ts';

export interface WritesOptions {
  readonly intake: Intake;
  readonly tables: UserTables;
  readonly progress: Progress;
  /** Absent if there are no other acceptors. */
  readonly copies?: CopyGroup | undefined;
  /** Sends everything that was accepted to the writer, without waiting for more. */
  readonly flush: () => void;
  /** How long a batch waits while the WAL is full. */
  readonly waitMsMax: number;
  readonly retryAfterMs: number;
  readonly onRefused: (reason: RefusalReason) => void;
  readonly arrow: ArrowMeter;
}

/** The write protocol: batches come in, acknowledgements go out. DoPut and DoExchange both use it. */
export type WriteStream = (messages: AsyncIterable<FlightMessage>, context: CallContext) => AsyncIterable<WriteAck>;

/** What the client has said about the batches that follow. */
interface BatchTarget {
  readonly table?: string | undefined;
  readonly durability: DurabilityLevel;
  readonly idempotencyKey?: string | undefined;
  /** The version of the table's schema that the batches are written for. */
  readonly schemaId?: number | undefined;
}

/** A batch that was converted to its table's columns. */
interface FittedBatch {
  readonly table: UserTable;
  readonly rows: RecordBatch;
}

interface WrittenBatch extends AdmittedBatch {
  readonly tableUuid: string;
}

/**
 * A batch without rows isn't written. It reaches each level together with the batch before it, because an
 * acknowledgement applies to all batches up to its LSN. This stands for the batch before the first one.
 */
const nothingWritten: WrittenBatch = { lsn: 0, durable: Promise.resolve(), tableUuid: '' };

const pauseMs = 20;

const needsCluster =
  'requested_durability "replicated" needs copies of the write-ahead log on other acceptors: run SignalDB as a cluster with acceptor.copies above 0, or request "disk"';

export function createWriteStream(options: WritesOptions): WriteStream {
  const { intake, tables, progress, copies, flush, waitMsMax, retryAfterMs, onRefused, arrow } = options;

  /** While the WAL or the memory is full, or the tenant has sent too much, this waits, and so nothing more is read from the stream. */
  async function admit(attempt: () => AdmittedBatch, signal: AbortSignal): Promise<AdmittedBatch> {
    const until = performance.now() + waitMsMax;
    for (;;) {
      signal.throwIfAborted();
      try {
        return attempt();
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        const isTransient = ['queue_full', 'log_full', 'no_memory', 'rate_limited'].includes(error.reason);
        if (!isTransient || performance.now() > until) {
          onRefused(error.reason);
          throw error;
        }
        await sleep(Math.max(pauseMs, error.retryAfterMs), undefined, { signal });
      }
    }
  }

  /** Converts a batch to its table's columns. @throws MisfitError */
  async function fit(
    columns: StreamColumns,
    batch: RecordBatch,
    tenant: string,
    { table, schemaId }: { readonly table: string; readonly schemaId: number | undefined },
  ): Promise<FittedBatch> {
    const fitted = async (sinceMs: number): Promise<FittedBatch> => {
      let opened = await tables.open(tenant, table, sinceMs);
      if (columns.namesNewer(batch.schema, opened, schemaId))
        opened = await tables.open(tenant, table, performance.now());
      return { table: opened, rows: fitRows(columns.withCurrentNames(batch, opened, schemaId), opened) };
    };
    try {
      return await fitted(columns.sinceMs(batch.schema));
    } catch (error) {
      if (!(error instanceof MisfitError)) throw error;
      return fitted(performance.now()); // the table may have changed since it was opened
    }
  }

  async function take(messages: AsyncIterable<FlightMessage>, tenant: string, acks: AckQueue): Promise<void> {
    let target: BatchTarget = { durability: 'disk' };
    let last = nothingWritten;
    const numbers = createBatchNumbers();
    const columns = new StreamColumns();
    const task = new Task(['surges', tenant, 'tables']);
    for await (const { descriptor, appMetadata, schema, batch } of messages) {
      await task.pause();
      if (descriptor) {
        const table = tableOf(descriptor, tenant);
        target = { ...target, table: target.table ?? table };
      }
      if (appMetadata && appMetadata.length > 0) target = nextTarget(appMetadata, target, tenant);
      if (target.durability === 'replicated') {
        if (!copies) throw new GrpcError(Status.INVALID_ARGUMENT, needsCluster);
        copies.check();
      }
      if (schema && target.table) {
        // The column names are resolved now, although the first batch may come much later. If the table doesn't exist,
        // the first batch reports it.
        const table = await tables.open(tenant, target.table, columns.sinceMs(schema)).catch(() => undefined);
        if (table) columns.bind(schema, table, target.schemaId);
      }
      if (!batch) continue;
      const { table, durability, idempotencyKey, schemaId } = target;
      if (!table) throw new GrpcError(Status.INVALID_ARGUMENT, 'neither a write request nor the path names the table');
      if (batch.numRows === 0) {
        await tables.open(tenant, table, columns.sinceMs(batch.schema));
        acks.track(last.lsn, last.durable, durability, last.tableUuid);
        continue;
      }
      const beganMs = performance.now();
      const decodingMs = decodingMsOf(batch);
      if (decodingMs !== undefined) arrow.deserialized(decodingMs);
      const fitted = await fit(columns, batch, tenant, { table, schemaId }).catch(async (error) => {
        if (!(error instanceof MisfitError)) throw error;
        arrow.validationFailed();
        // If even a batch without rows doesn't fit, the cause is its schema and not a value.
        await fit(columns, batch.slice(0, 0), tenant, { table, schemaId }).catch(() => arrow.compatibilityFailed());
        throw new GrpcError(Status.INVALID_ARGUMENT, `table "${table}": ${error.message}`, undefined, { cause: error });
      });
      const { uuid, name } = fitted.table;
      const key =
        idempotencyKey === undefined
          ? undefined
          : batchKey(idempotencyKey, numbers.next(`${uuid}/${idempotencyKey}`), fitted);
      const admitted = await admit(
        () => intake.batch({ tenant, table: name, tableUuid: uuid }, fitted.rows, durability, key),
        acks.failed,
      );
      arrow.processed(performance.now() - beganMs);
      last = { ...admitted, tableUuid: uuid };
      acks.track(admitted.lsn, admitted.durable, durability, uuid);
      if (progress.isAwaited(uuid, admitted.lsn)) flush();
      await acks.room();
    }
  }

  return async function* write(messages, context) {
    const tenant = callTenant(context);
    const acks = createAckQueue({ progress, copies });
    take(messages, tenant, acks).then(acks.end, acks.fail);
    const abort = () => acks.abort(context.signal.reason);
    context.signal.addEventListener('abort', abort, { once: true });
    try {
      yield* acks;
    } catch (error) {
      throw toGrpcError(toRefusal(error), retryAfterMs);
    } finally {
      context.signal.removeEventListener('abort', abort);
    }
  };
}

function batchKey(name: string, number: number, { rows, table }: { rows: RecordBatch; table: UserTable }): BatchKey {
  const fingerprint = batchFingerprint(rows);
  return {
    name,
    number,
    fingerprint,
    formerFingerprint: formerFingerprint(rows, fingerprint),
    formerTable: table.hasKeysByName ? table.name : undefined,
  };
}

/**
 * Reads a write request. Values that it omits stay as they were, except for the idempotency key, and except for the
 * version of the schema if the table is another one.
 * @throws INVALID_ARGUMENT
 */
function nextTarget(bytes: Uint8Array, before: BatchTarget, tenant: string): BatchTarget {
  const { tableName, requestedDurability, idempotencyKey, schemaId } = writeRequest.parse(bytes);
  const table = tableName === undefined ? before.table : plainName(tenant, tableName);
  const isOther = before.table !== undefined && table !== before.table;
  return {
    table,
    durability: requestedDurability ?? before.durability,
    idempotencyKey: idempotencyKey || undefined,
    schemaId: schemaId ?? (isOther ? undefined : before.schemaId),
  };
}

/** Undefined for a command: then a write request has to name the table. */
function tableOf({ path }: FlightDescriptor, tenant: string): string | undefined {
  if (path === undefined) return undefined;
  if (path.length === 1 || (path.length === 2 && path[0] === tenant)) return plainName(tenant, path.at(-1)!);
  const shown = JSON.stringify(path).slice(0, 200);
  throw new GrpcError(Status.INVALID_ARGUMENT, `a write's path is the name of a table, this one has the path ${shown}`);
}
