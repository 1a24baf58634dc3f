// The part of the intake that takes Arrow batches for user tables.
import type { DurabilityLevel, LogTable } from '@signaldb/protocol';
import type { Append, Appended, KnownWrite, Log } from '@signaldb/wal';
import type { RecordBatch } from 'apache-arrow';
import type { WrittenRows } from './forward/coverage.ts';
import type { LiveBuffer } from './forward/live-buffer.ts';
import type { TenantLimits } from './limits/tenant-limits.ts';
import type { AcceptorMetrics } from './metrics.ts';
import { Refusal, toRefusal } from './refusal.ts';
import { arrowKind, encodeArrowPayload, repeatKeys } from './wal/log-record.ts';

/** A user table. The UUID distinguishes it from earlier and later tables with the same name. */
interface TableRef {
  readonly tenant: string;
  readonly table: string;
  readonly tableUuid: string;
}

/** Identifies a batch, so that it is stored only once even if it is sent again. */
export interface BatchKey {
  /** The client's idempotency key. */
  readonly name: string;
  /** The batch's number among those that the client has sent to the table under this key. */
  readonly number: number;
  /** A checksum of the rows. */
  readonly fingerprint: string;
  /** The checksum that an acceptor of the previous version computes for the same rows. */
  readonly formerFingerprint: string;
  /** The table's name, if the first release may have recorded the key under it in place of the UUID. */
  readonly formerTable?: string | undefined;
}

/** A batch that is in the WAL or on its way to the disk. A repeated batch has the LSN of the first write. */
export interface AdmittedBatch {
  readonly lsn: number;
  readonly durable: Promise<void>;
}

/**
 * Accepts a batch that has its table's schema. If it throws a Refusal, nothing was accepted. It also refuses a key
 * that was used for other rows.
 * @param durability the level that the client waits for
 */
export type BatchIntake = (
  table: TableRef,
  batch: RecordBatch,
  durability: DurabilityLevel,
  key?: BatchKey,
) => AdmittedBatch;

interface BatchIntakeOptions {
  readonly log: Pick<Log, 'findWrite'>;
  readonly live: Pick<LiveBuffer, 'add'>;
  readonly limits?: Pick<TenantLimits, 'takeBytes'> | undefined;
  readonly metrics: AcceptorMetrics;
}

/** The steps that batches share with the requests of signals. */
interface WriteSteps {
  checkMemory(bytes: number): void;
  append(record: Append, written: () => WrittenRows): Appended;
  /** Resolves when the write is on disk, and queries can find it without this acceptor. */
  safe(write: Appended, tables: () => readonly LogTable[]): Promise<void>;
  /** Called before a new batch's LSN is returned to its client. */
  onAdded(lsn: number): void;
}

type RecordName = Omit<Append, 'payload'>;

/** Returns the function that appends a batch to the WAL and passes it on to the writer. */
export function createBatchIntake(
  { log, live, limits, metrics }: BatchIntakeOptions,
  { checkMemory, append, safe, onAdded }: WriteSteps,
): BatchIntake {
  /** What was written under this key before. Throws a Refusal if that was something else. */
  function firstWrite(name: RecordName, key: BatchKey): KnownWrite | undefined {
    const byName = key.formerTable && { ...name, idempotencyKey: `${key.formerTable}/${key.name}/${key.number}` };
    const known = log.findWrite(name) ?? (byName ? log.findWrite(byName) : undefined);
    if (known?.fingerprint === undefined || known.fingerprint === key.fingerprint) return known;
    if (known.fingerprint === key.formerFingerprint) return known;
    throw new Refusal(
      'key_reused',
      `batch ${key.number + 1} under the idempotency key ${JSON.stringify(key.name)} has other rows than the first time ` +
        `(LSN ${known.lsn}): to repeat a write, send the same batches in the same order; for a new write use a new key`,
    );
  }

  return (table, batch, durability, key) => {
    const { tenant, tableUuid } = table;
    const name: RecordName = {
      kind: arrowKind,
      tenant,
      ...(key && { idempotencyKey: `${tableUuid}/${key.name}/${key.number}`, fingerprint: key.fingerprint }),
    };
    const known = key && firstWrite(name, key);
    if (known) {
      metrics.duplicates.inc();
      return { lsn: known.lsn, durable: orRefusal(safe(known, () => [table])) };
    }
    try {
      const plainBytes = batch.data.byteLength;
      checkMemory(plainBytes);
      limits?.takeBytes(tenant, plainBytes);
      const beganMs = performance.now();
      const payload = encodeArrowPayload(table, batch);
      const bytes = payload.reduce((sum, part) => sum + part.length, 0);
      metrics.arrow.serialized(performance.now() - beganMs);
      const isAwaited = durability !== 'memory';
      const write = append({ ...name, payload, isAwaited }, () => ({ tables: [table], rows: batch.numRows, bytes }));
      const { lsn } = write;
      live.add(table, batch, write, repeatKeys(name, key?.formerFingerprint));
      onAdded(lsn);
      metrics.acceptedRequests.inc({ signal: 'arrow' });
      metrics.acceptedRows.inc({ table: 'user' }, batch.numRows);
      metrics.arrow.batch(batch, plainBytes);
      metrics.arrow.compressed({ encodedBytes: bytes, plainBytes });
      metrics.arrow.columns(tableUuid, batch.schema.fields);
      return { lsn, durable: orRefusal(safe(write, () => [table])) };
    } catch (error) {
      throw toRefusal(error);
    }
  };
}

/** Converts a failure to a Refusal. Nobody has to wait for the promise. */
function orRefusal(durable: Promise<void>): Promise<void> {
  const refused = durable.catch((error) => Promise.reject(toRefusal(error)));
  refused.catch(() => {}); // Prevents an unhandled rejection. A caller that waits still gets the error.
  return refused;
}
