import type { FlightMessage, FlightService } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  type BatchHeader,
  type LogStreamLevel,
  type LogStreamMessage,
  logStreamAck,
  logStreamMessage,
  logStreamOpened,
  type SeriesHeader,
} from '@signaldb/protocol';
import { seriesColumn } from '@signaldb/tables';
import type { RecordBatch } from 'apache-arrow';

/** A row that the stand-in has committed. */
export interface CommittedRow {
  readonly tenant: string;
  readonly table: string;
  readonly lsn: number;
  /** The value of the column `name` (of logs: `time`), or of the first column. */
  readonly name: unknown;
}

export interface StandInWriter {
  readonly service: Partial<FlightService>;
  /** The committed rows, each once, in the order of the commits. */
  readonly rows: readonly CommittedRow[];
  readonly streams: number;
  /** The messages of all streams. */
  readonly messages: readonly LogStreamMessage[];
  /** The last LSN that was received. */
  readonly throughLsn: number;
  /** While true, commits and their acknowledgements wait. */
  holdCommits: boolean;
  /** Stops reading. */
  stall(): void;
  resume(): void;
  /** Ends all streams with an error. Uncommitted rows are lost. */
  breakStreams(): void;
  /** Ends each stream after this many messages. 0 means never. */
  breakEvery: number;
}

/**
 * A writer that keeps its tables in memory and follows the protocol: it accepts each WAL under one epoch, checks the
 * order of the LSNs, keeps a watermark for each table, and skips rows up to the watermark.
 */
export function createStandInWriter(): StandInWriter {
  const rows: CommittedRow[] = [];
  const messages: LogStreamMessage[] = [];
  const logs = new Map<string, { epoch: number; readonly committedLsns: Map<string, number> }>();
  const breakers = new Set<(error: Error) => void>();
  let streams = 0;
  let throughLsn = 0;
  let gate: PromiseWithResolvers<void> | undefined;
  let held = Promise.withResolvers<void>();
  let hold = false;

  async function* doExchange(incoming: AsyncIterable<FlightMessage>): AsyncGenerator<FlightMessage> {
    streams++;
    const broken = Promise.withResolvers<never>();
    broken.promise.catch(() => {});
    breakers.add(broken.reject);
    const iterator = incoming[Symbol.asyncIterator]();
    let pending: { readonly header: BatchHeader; readonly names: readonly unknown[] }[] = [];
    const defined = new DefinedNames();
    let count = 0;
    let lastSeen = 0;
    let committedLsns = new Map<string, number>();
    try {
      for (;;) {
        if (gate) await Promise.race([gate.promise, broken.promise]);
        const { value: message, done } = await Promise.race([iterator.next(), broken.promise]);
        if (done) return;
        if (!message.appMetadata) continue;
        const received = logStreamMessage.parse(message.appMetadata);
        messages.push(received);
        if (writer.breakEvery > 0 && ++count > writer.breakEvery) throw new GrpcError(Status.UNAVAILABLE, 'broken');
        if (received.kind === 'opening') {
          const { logId, epoch } = received;
          const log = logs.get(logId) ?? { epoch, committedLsns };
          if (epoch < log.epoch) throw new GrpcError(Status.FAILED_PRECONDITION, `epoch ${log.epoch} is newer`);
          log.epoch = epoch;
          logs.set(logId, log);
          committedLsns = log.committedLsns;
          lastSeen = 0;
          yield {
            appMetadata: logStreamOpened.encode({
              logId,
              epoch,
              marks: Object.fromEntries(committedLsns),
              series: true,
            }),
          };
        } else if (received.kind === 'series') {
          defined.add(received, message.batch!);
        } else if (received.kind === 'batch') {
          checkOrder(received, message.batch!, lastSeen);
          pending.push({ header: received, names: defined.namesOf(received, message.batch!) });
        } else {
          if (received.throughLsn < lastSeen) throw new Error(`through_lsn ${received.throughLsn} after ${lastSeen}`);
          lastSeen = received.throughLsn;
          throughLsn = Math.max(throughLsn, lastSeen);
          yield ack(lastSeen, 'memory');
          while (hold) await Promise.race([held.promise, broken.promise]);
          yield ack(lastSeen, 'object_storage');
          for (const { header, names } of pending) commit(committedLsns, header, names);
          pending = [];
          yield ack(lastSeen, 'iceberg_committed');
        }
      }
    } finally {
      breakers.delete(broken.reject);
    }
  }

  function commit(committedLsns: Map<string, number>, header: BatchHeader, names: readonly unknown[]): void {
    const { tenant, tableName: table, runs } = header;
    const name = `${tenant}/${table}`;
    const committedLsn = committedLsns.get(name) ?? 0;
    let row = 0;
    for (const [lsn, count] of runs) {
      for (let i = 0; i < count; i++, row++)
        if (lsn > committedLsn) rows.push({ tenant, table, lsn, name: names[row] });
    }
    committedLsns.set(name, Math.max(committedLsn, runs.at(-1)![0]));
  }

  const writer: StandInWriter = {
    service: { doExchange },
    rows,
    messages,
    breakEvery: 0,
    get streams() {
      return streams;
    },
    get throughLsn() {
      return throughLsn;
    },
    get holdCommits() {
      return hold;
    },
    set holdCommits(value) {
      hold = value;
      if (!value) held.resolve();
      held = Promise.withResolvers<void>();
    },
    stall: () => {
      gate ??= Promise.withResolvers<void>();
    },
    resume: () => {
      gate?.resolve();
      gate = undefined;
    },
    breakStreams: () => {
      for (const reject of [...breakers]) reject(new GrpcError(Status.UNAVAILABLE, 'broken by the test'));
    },
  };
  return writer;
}

/** The names of the series that a stream has defined. */
export class DefinedNames {
  readonly #tables = new Map<string, { readonly numbering: number; readonly names: Map<number, unknown> }>();

  add({ tenant, tableName, numbering }: SeriesHeader, definitions: RecordBatch): void {
    const known = this.#tables.get(`${tenant}/${tableName}`);
    const names = known?.numbering === numbering ? known.names : new Map();
    this.#tables.set(`${tenant}/${tableName}`, { numbering, names });
    const numbers = [...definitions.getChild(seriesColumn)!];
    for (const [row, name] of [...definitions.getChild('name')!].entries()) names.set(numbers[row], name);
  }

  /** The name of each row. */
  namesOf(
    { tenant, tableName, numbering }: Pick<BatchHeader, 'tenant' | 'tableName' | 'numbering'>,
    batch: RecordBatch,
  ): unknown[] {
    if (numbering === undefined)
      return [...(batch.getChild(tableName === 'logs' ? 'time' : 'name') ?? batch.getChildAt(0)!)];
    const known = this.#tables.get(`${tenant}/${tableName}`);
    return [...batch.getChild(seriesColumn)!].map((number) => {
      if (known?.numbering === numbering && known.names.has(number)) return known.names.get(number);
      throw new Error(`series ${number} of numbering ${numbering} is not defined`);
    });
  }
}

function checkOrder({ runs }: BatchHeader, batch: RecordBatch, after: number): void {
  const total = runs.reduce((sum, [, count]) => sum + count, 0);
  if (total !== batch.numRows) throw new Error(`runs of ${total} rows for a batch of ${batch.numRows}`);
  if (runs[0]![0] <= after) throw new Error(`LSN ${runs[0]![0]} came after ${after}`);
}

function ack(lsn: number, durabilityLevel: LogStreamLevel): FlightMessage {
  return { appMetadata: logStreamAck.encode({ lsn, durabilityLevel, error: '' }) };
}
