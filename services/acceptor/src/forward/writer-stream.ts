import { type FlightClient, type FlightMessage, pathDescriptor } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  type LogStreamAck,
  type LogStreamMessage,
  type LsnRange,
  logStreamAck,
  logStreamMessage,
  logStreamOpened,
} from '@signaldb/protocol';
import type { Chunk } from './live-buffer.ts';

export interface WriterStreamOptions {
  readonly client: FlightClient;
  readonly logId: string;
  readonly epoch: number;
  readonly acceptorId: string;
  /** LSNs that the writer may have received from this WAL, but whose records the WAL no longer has. */
  readonly lostLsns: readonly LsnRange[];
  /** Everything up to this LSN is committed and doesn't have to be sent. Called when the writer has taken the WAL. */
  readonly committedLsn: () => number;
  /** Yields the rows after an LSN. */
  readonly chunksAfter: (lsn: number, signal: AbortSignal) => AsyncIterable<Chunk>;
  /** Whether a client waits for rows that were written to a table at this LSN or later. */
  readonly isAwaited: (tableUuid: string, sinceLsn: number) => boolean;
  /** Whether the acceptor has just rejected a request for lack of time. */
  readonly isOverloaded?: () => boolean;
  /** Ends the stream. */
  readonly signal: AbortSignal;
  readonly openMsMax: number;
  onOpen(committedLsns: Readonly<Record<string, number>>): void;
  /** Called before the first message of a chunk is sent. */
  onSending(chunk: Chunk): void;
  /** Called when the last message of a chunk was taken. */
  onSent(chunk: Chunk): void;
  onAck(ack: LogStreamAck): void;
}

/** Sends a WAL to a writer until the stream fails or is ended. Rejects with the cause. */
export async function streamToWriter(o: WriterStreamOptions): Promise<void> {
  const ended = new AbortController();
  const signal = AbortSignal.any([o.signal, ended.signal]);
  const opened = Promise.withResolvers<void>();
  opened.promise.catch(() => {});
  const failure = Promise.withResolvers<never>();
  failure.promise.catch(() => {});
  const timer = setTimeout(() => {
    failure.reject(new GrpcError(Status.DEADLINE_EXCEEDED, `the writer didn't take the log within ${o.openMsMax} ms`));
    ended.abort();
  }, o.openMsMax);

  const isLocal = o.client.location.startsWith('inproc:');
  const bytesOf = (message: LogStreamMessage) =>
    (isLocal && logStreamMessage.refer?.(message)) || logStreamMessage.encode(message);

  async function* outgoing(): AsyncGenerator<FlightMessage> {
    yield {
      descriptor: pathDescriptor('log', o.logId),
      appMetadata: logStreamMessage.encode({
        kind: 'opening',
        logId: o.logId,
        epoch: o.epoch,
        acceptorId: o.acceptorId,
        lostLsns: o.lostLsns,
        tableAcks: true,
      }),
    };
    try {
      await opened.promise;
      const committedLsn = o.committedLsn();
      // A reader's barrier waits at the writer until it has received everything up to the WAL's end. So the writer has
      // to know which records won't be sent.
      if (committedLsn > 0) yield through({ throughLsn: committedLsn });
      for await (const chunk of o.chunksAfter(committedLsn, signal)) {
        o.onSending(chunk);
        yield* messagesOf(chunk, o.isAwaited, bytesOf);
        yield through({
          throughLsn: chunk.throughLsn,
          numberings: chunk.numberings,
          isOverloaded: o.isOverloaded?.() || undefined,
        });
        o.onSent(chunk);
      }
    } catch (error) {
      if (signal.aborted) return;
      failure.reject(error);
      ended.abort();
    }
  }

  async function receive(): Promise<void> {
    let isFirst = true;
    for await (const { appMetadata } of o.client.doExchange(outgoing(), { signal })) {
      signal.throwIfAborted(); // what the writer of an old stream has received doesn't apply to the next stream
      if (!appMetadata?.length) continue;
      if (isFirst) {
        isFirst = false;
        clearTimeout(timer);
        o.onOpen(openedOf(appMetadata, o).marks);
        opened.resolve();
        continue;
      }
      o.onAck(logStreamAck.parse(appMetadata));
    }
    throw new GrpcError(Status.UNAVAILABLE, 'the writer ended the stream');
  }

  try {
    await Promise.race([receive(), failure.promise]);
  } catch (error) {
    if (ended.signal.aborted && !o.signal.aborted) await failure.promise; // throws the original cause instead of the resulting abort
    throw error;
  } finally {
    clearTimeout(timer);
    ended.abort();
    opened.reject(new Error('the stream has ended'));
  }
}

function* messagesOf(
  chunk: Chunk,
  areAwaited: WriterStreamOptions['isAwaited'],
  bytesOf: (message: LogStreamMessage) => Uint8Array,
): Generator<FlightMessage> {
  for (const rows of chunk.batches) {
    const {
      tenant,
      table: tableName,
      tableUuid,
      batch,
      firstLsn,
      lastLsn,
      runs,
      acceptedMs,
      numbering,
      definitions,
    } = rows;
    if (definitions)
      yield { batch: definitions, appMetadata: bytesOf({ kind: 'series', tenant, tableName, numbering: numbering! }) };
    const repeatKeys = runs.flatMap(([lsn]) =>
      (rows.repeatKeys.get(lsn) ?? []).map((key): [number, string] => [lsn, key]),
    );
    const isAwaited = tableUuid !== undefined && areAwaited(tableUuid, firstLsn);
    const header = { tenant, tableName, tableUuid, firstLsn, lastLsn, runs, acceptedMs, repeatKeys, isAwaited };
    yield { batch, appMetadata: bytesOf({ kind: 'batch', ...header, numbering }) };
  }
}

/** Everything up to an LSN has been sent. */
function through(content: Omit<Extract<LogStreamMessage, { kind: 'through' }>, 'kind'>): FlightMessage {
  return { appMetadata: logStreamMessage.encode({ kind: 'through', ...content }) };
}

/** Reads the writer's first answer, which repeats which WAL the writer took, and under which epoch. */
function openedOf(answer: Uint8Array, { logId, epoch }: WriterStreamOptions): ReturnType<typeof logStreamOpened.parse> {
  const opened = logStreamOpened.parse(answer);
  if (opened.logId === logId && opened.epoch === epoch) return opened;
  const got = `log ${opened.logId} with epoch ${opened.epoch}`;
  throw new GrpcError(Status.INTERNAL, `the writer took ${got}, not ${logId} with ${epoch}`);
}
