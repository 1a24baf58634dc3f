// The writer's side of a WAL's DoExchange: it receives batches and sends acknowledgements.
import { type CallContext, decodingMsOf, type FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  type BatchHeader,
  type LogStreamOpening,
  logStreamAck,
  logStreamMessage,
  logStreamOpened,
} from '@signaldb/protocol';
import { Task } from '@signaldb/runtime/scheduler';
import { hasSeries, signalTableOf } from '@signaldb/tables';
import type { RecordBatch } from 'apache-arrow';
import type { Heads } from '../head/heads.ts';
import type { TableHead } from '../head/table-head.ts';
import type { Acknowledgement, LogStream } from '../rows/log-stream.ts';
import { type ReceivedRows, receivedRows } from '../rows/runs.ts';
import { learnSetAside } from '../set-aside/resume-set-aside.ts';
import type { TableSet } from '../table/table-set.ts';
import type { TableWriter } from '../table/table-writer.ts';
import type { WriterContext } from '../writer-context.ts';
import type { LogRegistry } from './log-registry.ts';
import { withVersions } from './row-versions.ts';

/** So many new series take some milliseconds. */
const seriesAtOnce = 512;

export interface WriteStreams {
  readonly context: WriterContext;
  readonly logs: LogRegistry;
  readonly tables: TableSet;
  /** Commits a table soon, because a client waits for its rows. */
  readonly commitEarly: (table: TableWriter) => void;
}

/**
 * Serves one stream until either side ends it. If the acceptor disappears, the received rows stay and are committed.
 */
export async function* serveWriteStream(
  streams: WriteStreams,
  messages: AsyncIterable<FlightMessage>,
  call: CallContext,
): AsyncGenerator<FlightMessage> {
  const input = messages[Symbol.asyncIterator]();
  const opening = await readOpening(input);
  await keepLostRows(streams, opening, call.signal);
  const log = streams.logs.open(opening);
  learnSetAside(streams.context, log, () => streams.tables.wereRowsRestored(log));
  const { logger, repeats } = streams.context;
  log.lostWrites = repeats.among(log.logId, log.lostLsns);
  logger.info({ logId: log.logId, epoch: log.epoch, acceptorId: log.acceptorId }, 'log stream opened');
  const signal = AbortSignal.any([log.ended, call.signal]);
  receive(streams, log, input, signal).then(
    () => log.endInput(),
    (error) => log.endInput(error),
  );
  try {
    const marks = streams.tables.committedLsnsOf(log.logId);
    yield { appMetadata: logStreamOpened.encode({ logId: log.logId, epoch: log.epoch, marks, series: true }) };
    using _ = streams.context.heads.pressure.watch((seriesMemory) => log.reportMemory({ seriesMemory }));
    using _backPressure = streams.context.backPressure.watch((isCrowded) => log.reportMemory({ isCrowded }));
    for await (const acknowledgement of log.acknowledgements()) yield { appMetadata: ackBytes(acknowledgement) };
  } finally {
    log.endInput();
    logger.info(
      { logId: log.logId, epoch: log.epoch, received: log.received, committed: log.committed },
      'log stream ended',
    );
  }
}

function ackBytes({ level, lsn, refused, table: single, ...memory }: Acknowledgement): Uint8Array {
  const ack = { lsn, durabilityLevel: level, timestampUs: Date.now() * 1000, ...memory };
  if (single) {
    const { table: tableName, ...about } = single;
    return logStreamAck.encode({ ...ack, ...about, tableName, error: '' });
  }
  if (!refused) return logStreamAck.encode({ ...ack, error: '' });
  const { reason, table, ...rows } = refused;
  return logStreamAck.encode({ ...ack, error: reason, tableName: table, ...rows });
}

/**
 * The previous stream ends when the new one begins, and its uncommitted rows are sent again. Rows that the acceptor no
 * longer has can't be sent again, so they are committed first.
 */
async function keepLostRows(
  { logs, context }: WriteStreams,
  opening: LogStreamOpening,
  signal: AbortSignal,
): Promise<void> {
  const before = logs.get(opening.logId);
  if (!before?.isLive || before.epoch > opening.epoch || opening.lostLsns.length === 0) return;
  // Nothing may happen between this check and the end of the stream. Otherwise, rows that arrive in between would be
  // acknowledged and then discarded.
  before.endInput(new GrpcError(Status.ABORTED, `log ${opening.logId} has a newer stream, of epoch ${opening.epoch}`));
  if (!before.holdsAnyOf(opening.lostLsns)) return;
  context.logger.warn({ ...opening }, 'the acceptor no longer has all rows of its log: they are committed first');
  await before.whenIdle(signal);
}

async function readOpening(input: AsyncIterator<FlightMessage>): Promise<LogStreamOpening> {
  for (let next = await input.next(); !next.done; next = await input.next()) {
    const { appMetadata, batch } = next.value;
    if (!appMetadata && !batch) continue; // The message has only a descriptor or a schema.
    const message = appMetadata && logStreamMessage.parse(appMetadata);
    if (message?.kind === 'opening' && !batch) return message;
    break;
  }
  throw new GrpcError(Status.INVALID_ARGUMENT, 'log stream: it has to begin with log_id, epoch and acceptor_id');
}

async function receive(
  streams: WriteStreams,
  log: LogStream,
  input: AsyncIterator<FlightMessage>,
  signal: AbortSignal,
): Promise<void> {
  const { memory, heads, disk, guard, hasAcceptor, metrics } = streams.context;
  const task = new Task(['commits', 'receive']);
  for (;;) {
    // Messages wait until there is room for their rows. This slows the acceptor down.
    await metrics.arrow.blockedBy(
      memory
        .room(signal)
        .then(() => heads.uncommitted.room(signal))
        .then(() => disk.room(signal)),
    );
    if (!hasAcceptor) await guard.room(signal);
    const next = await input.next();
    if (next.done) return;
    // Otherwise, a steady stream would leave the commits no time. An acceptor of this process has waited already.
    if (!hasAcceptor && next.value.batch) await task.begin();
    signal.throwIfAborted();
    if (log.isInputOver) return; // Others rely on this: a WAL whose acceptor has left may be drained by now.
    const { appMetadata, batch } = next.value;
    if (!appMetadata) {
      if (batch) throw new GrpcError(Status.INVALID_ARGUMENT, 'log stream: a batch without app_metadata');
      continue;
    }
    const beganMs = performance.now();
    const message = logStreamMessage.parse(appMetadata);
    if (batch) metrics.arrow.deserialized(performance.now() - beganMs + (decodingMsOf(batch) ?? 0));
    if (message.kind === 'through') {
      if (message.numberings) heads.keepNumberings(log.ended, message.numberings);
      if (message.isOverloaded) streams.context.overload.report();
      log.receivedThrough(message.throughLsn);
    } else if (message.kind === 'series' && batch) {
      let row = 0;
      do {
        const part =
          batch.numRows > seriesAtOnce ? batch.slice(row, Math.min(row + seriesAtOnce, batch.numRows)) : batch;
        await headOf(heads, message)!.define(log.ended, message.numbering, part);
        row += seriesAtOnce;
        if (row < batch.numRows) await task.pause();
        signal.throwIfAborted();
      } while (row < batch.numRows);
    } else if (message.kind === 'batch' && batch) {
      receiveBatch(streams, log, message, rowsOf(heads, log, message, batch));
    } else
      throw new GrpcError(Status.INVALID_ARGUMENT, `log stream: a message that does not belong here (${message.kind})`);
  }
}

/** Undefined unless the table has metrics. */
function headOf(
  heads: Heads,
  header: Pick<BatchHeader, 'tenant' | 'tableName' | 'tableUuid' | 'numbering'>,
): TableHead | undefined {
  const table = header.tableUuid === undefined ? signalTableOf(header.tableName) : undefined;
  if (table && hasSeries(table)) return heads.of(header.tenant, table);
  if (header.numbering === undefined) return undefined;
  throw new GrpcError(Status.INVALID_ARGUMENT, `log stream: the table ${header.tableName} has no series`);
}

function rowsOf(heads: Heads, log: LogStream, header: BatchHeader, batch: RecordBatch): ReceivedRows {
  const head = headOf(heads, header);
  if (!head) return withVersions(log.logId, receivedRows(header, batch));
  const { numbering } = header;
  if (numbering === undefined)
    throw new GrpcError(Status.INVALID_ARGUMENT, `log stream: a batch of ${header.tableName} has no numbering`);
  const points = head.pointsOf(log.ended, numbering, batch);
  return { ...receivedRows(header, points), head };
}

function receiveBatch(
  { context, tables, commitEarly }: WriteStreams,
  log: LogStream,
  header: BatchHeader,
  rows: ReceivedRows,
): void {
  const { batch } = rows;
  const { tenant, tableName, tableUuid, isAwaited, lastLsn } = header;
  context.metrics.received(tableName, batch.numRows);
  context.metrics.arrow.batch(batch);
  context.metrics.arrow.columns(tableUuid ?? `${tenant}/${tableName}`, batch.schema.fields);
  const table = tables.get(tenant, tableName, tableUuid);
  table.receive(log, rows);
  log.work += batch.numRows + batch.data.byteLength / 128;
  if (isAwaited && table.awaitStored(log, lastLsn)) commitEarly(table);
}
