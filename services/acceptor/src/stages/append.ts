// The fourth stage of a write, and the only way into the WAL. It finds the first attempt of a retry, appends the record,
// passes the rows on to the writer, and counts them as the writer's backlog.
import type { AppendResult } from '@signaldb/otlp-rows';
import type { LogTable } from '@signaldb/protocol';
import type { Append, Appended, KnownWrite, Log } from '@signaldb/wal';
import type { Coverage, WrittenRows } from '../forward/coverage.ts';
import type { EarliestTimes } from '../forward/earliest-times.ts';
import type { StagedRows } from '../forward/gatherer.ts';
import type { LiveBuffer } from '../forward/live-buffer.ts';
import type { WriterBacklog } from '../forward/writer-backlog.ts';
import type { AcceptorMetrics } from '../metrics.ts';
import { Refusal } from '../refusal.ts';
import type { DiskReserve } from '../wal/disk-reserve.ts';
import type { KnownWrites } from '../wal/known-writes.ts';
import { arrowKind, encodeArrowPayload, repeatKeys, withAliases } from '../wal/log-record.ts';
import type { KeptRows } from './filter.ts';
import type { SignalWrite, TableRows } from './write.ts';

export interface AppendOptions {
  readonly log: Pick<Log, 'append'>;
  readonly known: KnownWrites;
  readonly live: Pick<LiveBuffer, 'add' | 'close'>;
  readonly backlog: Pick<WriterBacklog, 'add'>;
  readonly reserve: Pick<DiskReserve, 'take'>;
  /** Whether a retry of a request is stored once, for as long as the WAL remembers its first attempt. */
  readonly recognisesRepeats: boolean;
  /** Absent if acceptor and writer share one process, because they fail and restart together. */
  readonly coverage: Pick<Coverage, 'check' | 'logged'> | undefined;
  /** Absent in the same case. */
  readonly earliest: Pick<EarliestTimes, 'add'> | undefined;
  readonly metrics: Pick<AcceptorMetrics, 'arrow'>;
}

/** What the WAL knows a record by. */
type RecordName = Omit<Append, 'payload'>;

/** The tables that have rows of a request. */
export const tablesOf = (tenant: string, { tables }: AppendResult): LogTable[] =>
  tables.map(({ table }) => ({ tenant, table }));

const nameOfBatch = ({ table: { tenant, tableUuid }, key }: TableRows): RecordName => ({
  kind: arrowKind,
  tenant,
  ...(key && { idempotencyKey: `${tableUuid}/${key.name}/${key.number}`, fingerprint: key.fingerprint }),
});

export class AppendStage {
  readonly #options: AppendOptions;
  #state: 'starting' | 'open' | 'closing' = 'starting';

  constructor(options: AppendOptions) {
    this.#options = options;
  }

  /** Starts accepting writes. Until then, they are refused. */
  open(): void {
    if (this.#state === 'starting') this.#state = 'open';
  }

  /** Refuses everything from now on. */
  close(): void {
    this.#state = 'closing';
  }

  /** The name of a request's record, whatever part of it is stored. */
  nameOf(write: SignalWrite, whole: AppendResult): RecordName {
    const { kind, tenant } = write;
    return this.#options.recognisesRepeats ? { kind, tenant, idempotencyKey: write.identity(whole) } : { kind, tenant };
  }

  /** The first attempt of a request, if the WAL has one. */
  findRequest({ keys }: SignalWrite, name: RecordName): KnownWrite | undefined {
    return this.#options.known.find(name, keys);
  }

  /**
   * Appends a request, unless it has no rows. Its staged rows are committed or rolled back.
   * @param isAwaited whether the WAL should write it at once
   */
  request(write: SignalWrite, name: RecordName, kept: KeptRows, isAwaited: boolean): Appended | undefined {
    const { staged, payload, part } = kept;
    const { keys, tenant, bytes } = write;
    const { result } = staged;
    if (result.rows === 0) return void staged.rollback();
    const content = name.idempotencyKey === undefined ? undefined : part?.fingerprint;
    const record = { ...name, payload, isAwaited, fingerprint: keys ? withAliases(content, keys.aliases) : content };
    const written = (): WrittenRows => ({ tables: tablesOf(tenant, result), rows: result.rows, bytes: payload.length });
    let appended: Appended;
    try {
      appended = this.#append(record, bytes, written, staged);
    } catch (error) {
      staged.rollback();
      throw error;
    }
    if (keys) this.#options.known.add(keys);
    staged.commit(appended, repeatKeys(record));
    return appended;
  }

  /** The first attempt of a batch, if the WAL has one. @throws Refusal if its key was used for other rows */
  findBatch(rows: TableRows): KnownWrite | undefined {
    const { key } = rows;
    if (!key) return undefined;
    const { known } = this.#options;
    const name = nameOfBatch(rows);
    const former = key.formerTable && { ...name, idempotencyKey: `${key.formerTable}/${key.name}/${key.number}` };
    const first = known.find(name) ?? (former ? known.find(former) : undefined);
    if (!first || [undefined, key.fingerprint].includes(first.fingerprint)) return first;
    throw new Refusal(
      'key_reused',
      `batch ${key.number + 1} under the idempotency key ${JSON.stringify(key.name)} has other rows than the first time ` +
        `(LSN ${first.lsn}): to repeat a write, send the same batches in the same order; for a new write use a new key`,
    );
  }

  /** Appends a batch. @param isAwaited whether the WAL should write it at once */
  batch(rows: TableRows, isAwaited: boolean): Appended {
    const { live, metrics } = this.#options;
    const { table, batch } = rows;
    const beganMs = performance.now();
    const payload = encodeArrowPayload(table, batch);
    const [bytes, plainBytes] = [payload.reduce((sum, part) => sum + part.length, 0), batch.data.byteLength];
    metrics.arrow.serialized(performance.now() - beganMs);
    const record = { ...nameOfBatch(rows), payload, isAwaited };
    const appended = this.#append(record, bytes, () => ({ tables: [table], rows: batch.numRows, bytes }));
    live.add(table, batch, appended, repeatKeys(record));
    metrics.arrow.batch(batch, plainBytes);
    metrics.arrow.compressed({ encodedBytes: bytes, plainBytes });
    metrics.arrow.columns(table.tableUuid, batch.schema.fields);
    return appended;
  }

  #append(record: Append, backlogBytes: number, written: () => WrittenRows, staged?: StagedRows): Appended {
    const { log, live, backlog, reserve, coverage, earliest } = this.#options;
    if (this.#state === 'closing') throw new Refusal('closing', 'the acceptor is stopping');
    if (this.#state === 'starting')
      throw new Refusal('starting', 'the acceptor is starting, and is not registered with the control plane yet');
    reserve.take([record.payload].flat().reduce((sum, { length }) => sum + length, 0));
    const rows = coverage && written();
    if (rows) coverage.check(rows.tables);
    const appended = log.append(record);
    appended.durable.catch(() => live.close()); // Its rows may be on their way to the writer, and must not arrive there.
    if (rows) coverage.logged(appended.lsn, rows);
    earliest?.add(record.tenant, appended.lsn, staged?.earliestMs() ?? Number.NEGATIVE_INFINITY);
    backlog.add(appended.lsn, backlogBytes);
    return appended;
  }
}
