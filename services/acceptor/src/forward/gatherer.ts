import {
  type AppendResult,
  createSignalAppender,
  type RequestEncoding,
  type SealedBatch,
  type SeriesSession,
  type SignalAppender,
} from '@signaldb/otlp-rows';
import { Cache } from '@signaldb/runtime/cache';
import type { SignalName } from '@signaldb/tables';
import type { LogRecord } from '@signaldb/wal';
import type { RecordBatch } from 'apache-arrow';

/** Rows for one table of one tenant, with the LSNs that they belong to. */
export interface TableBatch {
  readonly tenant: string;
  readonly table: string;
  /** Only for user tables: distinguishes the table from earlier and later ones with the same name. */
  readonly tableUuid?: string | undefined;
  readonly batch: RecordBatch;
  readonly firstLsn: number;
  readonly lastLsn: number;
  readonly runs: SealedBatch['runs'];
  /** Only for metrics, whose batches have points in place of complete rows. */
  readonly numbering?: SealedBatch['numbering'];
  /** They have to be sent before the points. */
  readonly definitions?: SealedBatch['definitions'];
  /** By LSN: keys by which writers recognise the rows of a repeated write. */
  readonly repeatKeys: ReadonlyMap<number, readonly string[]>;
  /** When the rows of each run were accepted, in milliseconds since 1970 according to the cluster's clock. */
  readonly acceptedMs: readonly number[];
}

export type TableName = Pick<TableBatch, 'tenant' | 'table' | 'tableUuid'>;

/** The WAL record that has the rows. Its time tells whether they were accepted before their table was dropped. */
export type LoggedRecord = Pick<LogRecord, 'lsn' | 'timeMs'>;

/** Decoded rows that don't have an LSN yet. Either `commit` or `rollback` has to be called immediately. */
export interface StagedRows {
  readonly result: AppendResult;
  earliestMs: SignalAppender['earliestMs'];
  newestMs: SignalAppender['newestMs'];
  commit(record: LoggedRecord, repeatKeys?: readonly string[]): void;
  rollback: SignalAppender['rollback'];
}

/** Combines the rows of many requests into larger batches. It has one appender for each tenant and signal. */
export interface Gatherer {
  /** Decodes a request. If it throws an OtlpDecodeError, nothing has changed. */
  stage(tenant: string, signal: SignalName, body: Uint8Array, encoding: RequestEncoding): StagedRows;
  /** Adds a batch unchanged. */
  add(table: TableName, batch: RecordBatch, record: LoggedRecord, repeatKeys?: readonly string[]): void;
  readonly rows: number;
  readonly bytes: number;
  /** Removes and returns everything. */
  seal(): TableBatch[];
}

export interface GathererOptions {
  readonly attributeColumnsMax: number;
}

/** How many appenders are kept for tenants that send nothing at the moment. */
const idleAppendersMax = 64;

interface Slot {
  readonly tenant: string;
  readonly appender: SignalAppender;
}

/**
 * The approximate memory that an appender needs besides its rows. This matters if many tenants send a few rows each.
 */
const appenderBytes = 80 * 1024;

/**
 * A replay may have to define series that were known when their request was accepted, which takes more memory. So its
 * limit is twice the usual one.
 */
const replayedRequestBytesMax = 2 ** 31;

/** Metrics become points and definitions, so all chunks of a session must reach one stream, in order. */
export function createGatherer(options: GathererOptions, session: SeriesSession): Gatherer {
  const { attributeColumnsMax } = options;
  const idle = new Cache<Slot>({ entriesMax: idleAppendersMax }); // kept because they know their tenants' columns
  const active = new Map<string, Slot>();
  let batches: TableBatch[] = [];
  let batchRows = 0;
  let batchBytes = 0;
  let keysByLsn = new Map<number, readonly string[]>();
  /** By LSN: when the record was accepted, since the last chunk. */
  const accepted = new Map<number, number>();

  const appenderOptions = {
    columns: { attributeColumnsMax },
    isNumbered: true,
    ...(session.purpose === 'replay' && { requestBytesMax: replayedRequestBytesMax }),
  };

  function slotOf(tenant: string, signal: SignalName): Slot {
    // Rows that are only checked never stay, so all tenants can share an appender.
    const name = session.purpose === 'check' ? signal : `${signal}/${tenant}`;
    const found = active.get(name) ?? idle.get(name);
    const slot = found ?? {
      tenant,
      appender: createSignalAppender({ signal, ...appenderOptions }),
    };
    idle.delete(name);
    active.set(name, slot);
    return slot;
  }

  function note(lsn: number, repeatKeys: readonly string[]): void {
    if (repeatKeys.length > 0) keysByLsn.set(lsn, repeatKeys);
  }

  function staged(appender: SignalAppender, result: AppendResult): StagedRows {
    const commit = ({ lsn, timeMs }: LoggedRecord, repeatKeys: readonly string[] = []) => {
      appender.commit(lsn, timeMs);
      accepted.set(lsn, timeMs);
      note(lsn, repeatKeys);
    };
    return {
      result,
      commit,
      earliestMs: () => appender.earliestMs(),
      newestMs: () => appender.newestMs(),
      rollback: (how) => appender.rollback(how),
    };
  }

  return {
    stage: (tenant, signal, body, encoding) => {
      const { appender } = slotOf(tenant, signal);
      return staged(appender, appender.append(body, encoding, { session, tenant }));
    },
    add: (table, batch, { lsn, timeMs }, repeatKeys = []) => {
      const { tenant, table: name, tableUuid } = table;
      const rows = batch.numRows;
      const about = { tenant, table: name, tableUuid, firstLsn: lsn, lastLsn: lsn, runs: [[lsn, rows]] as const };
      batches.push({ ...about, batch, repeatKeys: keysByLsn, acceptedMs: [timeMs] });
      note(lsn, repeatKeys);
      batchRows += rows;
      batchBytes += batch.data.byteLength;
    },
    get rows() {
      let rows = batchRows;
      for (const { appender } of active.values()) rows += appender.rows;
      return rows;
    },
    get bytes() {
      let bytes = batchBytes + active.size * appenderBytes;
      for (const { appender } of active.values()) bytes += appender.bytes;
      return bytes;
    },
    seal: () => {
      const taken = batches;
      batches = [];
      batchRows = 0;
      batchBytes = 0;
      for (const [name, slot] of active) {
        for (const sealed of slot.appender.seal()) {
          const acceptedMs = sealed.runs.map(([lsn]) => accepted.get(lsn)!);
          taken.push({ tenant: slot.tenant, ...sealed, repeatKeys: keysByLsn, acceptedMs });
        }
        active.delete(name);
        idle.set(name, slot);
      }
      keysByLsn = new Map();
      accepted.clear();

      return taken;
    },
  };
}
