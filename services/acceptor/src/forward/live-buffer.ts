import { addAbortListener } from 'node:events';
import type { ArrowMeter } from '@signaldb/cluster';
import { SeriesRegistry, type SeriesSession } from '@signaldb/otlp-rows';
import { WakeUp } from '@signaldb/runtime';
import type { Log } from '@signaldb/wal';
import { createGatherer, type Gatherer, type StagedRows, type TableBatch } from './gatherer.ts';

/** All rows of the WAL after the previous chunk, up to `throughLsn`. */
export interface Chunk {
  readonly batches: readonly TableBatch[];
  readonly throughLsn: number;
  /** Whether `flush` was called since the previous chunk, because a reader waits for the rows. */
  readonly isAwaited?: boolean;
  /** Present if numberings were replaced. Later chunks use only these, and newer ones. */
  readonly numberings?: SeriesRegistry['numberings'] | undefined;
}

export interface BatchLimits {
  readonly rowsMax: number;
  readonly bytesMax: number;
  readonly ageMsMax: number;
  /** Memory for rows that wait for the writer, in bytes. */
  readonly waitingBytesMax: number;
  readonly attributeColumnsMax: number;
}

/**
 * Passes rows from requests to the writer without reading them from disk. The buffer is open only while a writer keeps
 * up. While it is closed, requests are only decoded to check them, since the WAL has the rows. It closes by itself when
 * the waiting rows exceed the memory limit.
 */
export interface LiveBuffer {
  /** Decodes a request. The caller must append it to the WAL at once, and then commit it or roll it back. */
  stage: Gatherer['stage'];
  /** Adds a batch that was just appended to the WAL. */
  add: Gatherer['add'];
  /** The numbers of the series of metrics. A replay of the WAL shares them. */
  readonly series: SeriesRegistry;
  /**
   * Starts to keep rows. Returns the first LSN that is kept.
   * @param replayed the session of the stream's replays
   */
  open(replayed?: SeriesSession): number;
  /** Discards all rows, which `next` reports. Also called for rows whose append failed. */
  close(): void;
  readonly isOpen: boolean;
  /** The size of the waiting rows in bytes. */
  readonly waitingBytes: number;
  /** Sends the waiting rows as soon as the writer accepts them, without waiting for more. */
  flush(): void;
  /** The next chunk in the order of LSNs. Undefined if the buffer was closed. Its last LSNs may not be on disk yet. */
  next(signal: AbortSignal): Promise<Chunk | undefined>;
  /** Whether a chunk is still valid: all of its rows are in the WAL. */
  isValid(chunk: Chunk): boolean;
}

/** @param arrow measures the batches that are built from the requests */
export function createLiveBuffer(
  limits: BatchLimits,
  log: Pick<Log, 'nextLsn'>,
  arrow?: ArrowMeter,
  series = new SeriesRegistry(),
): LiveBuffer {
  const createChecker = () => createGatherer(limits, series.openSession('check'));
  let gatherer: Gatherer | undefined;
  let checker = createChecker();
  let queue: Chunk[] = [];
  let queueBytes = 0;
  let valid = new WeakSet<Chunk>();
  let bytesOf = new WeakMap<Chunk, number>();
  let isDue = false;
  let isAwaited = false;
  let sealedLsn = 0;
  let toldReplacements = 0;
  /** The size of the OTLP requests whose rows the gatherer has. */
  let requestBytes = 0;
  let timer: NodeJS.Timeout | undefined;
  const changed = new WakeUp();

  function keep(into: Gatherer, staged: StagedRows, body: Uint8Array): StagedRows {
    return {
      ...staged,
      commit: (...record) => {
        staged.commit(...record);
        if (into !== gatherer) return;
        requestBytes += body.length;
        grown();
      },
      rollback: () => staged.rollback(),
    };
  }

  /** The WAL has the rows, so they are discarded after they were checked. */
  function discard(staged: StagedRows): StagedRows {
    return { ...staged, commit: () => staged.rollback({ isAccepted: true }) };
  }

  function sealChunk(): void {
    clearTimeout(timer);
    timer = undefined;
    isDue = false;
    const throughLsn = log.nextLsn - 1;
    const numberings = series.replacements === toldReplacements ? undefined : series.numberings;
    if (throughLsn === sealedLsn && !numberings) return;
    toldReplacements = series.replacements;
    sealedLsn = throughLsn;
    const bytes = gatherer!.bytes;
    const beganMs = performance.now();
    const made: Chunk = { batches: gatherer!.seal(), throughLsn, isAwaited, numberings };
    if (arrow) measure(arrow, made.batches, { durationMs: performance.now() - beganMs, requestBytes });
    requestBytes = 0;
    isAwaited = false;
    valid.add(made);
    bytesOf.set(made, bytes);
    queueBytes += bytes;
    queue.push(made);
  }

  function close(): void {
    clearTimeout(timer);
    timer = undefined;
    gatherer = undefined;
    queue = [];
    queueBytes = 0;
    requestBytes = 0;
    valid = new WeakSet();
    bytesOf = new WeakMap();
    isDue = false;
    changed.wake();
  }

  /** Call this after adding rows. */
  function grown(): void {
    const { rows, bytes } = gatherer!;
    if (queueBytes + bytes > limits.waitingBytesMax) {
      close();
      return;
    }
    if (rows >= limits.rowsMax || bytes >= limits.bytesMax) {
      sealChunk();
      changed.wake();
      return;
    }
    timer ??= setTimeout(due, limits.ageMsMax);
  }

  function due(): void {
    if (!gatherer) return;
    isDue = true;
    changed.wake();
  }

  return {
    stage: (tenant, ...request) =>
      gatherer
        ? keep(gatherer, gatherer.stage(tenant, ...request), request[1])
        : discard(checker.stage(tenant, ...request)),
    add: (...rows) => {
      if (!gatherer) return;
      gatherer.add(...rows);
      grown();
    },
    series,
    open: (replayed) => {
      close();
      gatherer = createGatherer(limits, series.openSession('accept', replayed));
      checker = createChecker(); // What the decoder has learned about columns isn't needed any more.
      sealedLsn = log.nextLsn - 1;
      toldReplacements = 0;
      return log.nextLsn;
    },
    close,
    get isOpen() {
      return gatherer !== undefined;
    },
    get waitingBytes() {
      return queueBytes + (gatherer?.bytes ?? 0);
    },
    flush: () => {
      isAwaited = true;
      due();
    },
    next: async (signal) => {
      using _ = addAbortListener(signal, () => changed.wake());
      for (;;) {
        signal.throwIfAborted();
        if (gatherer === undefined) return undefined;
        if (queue.length === 0 && isDue) sealChunk();
        const first = queue.shift();
        if (first) {
          queueBytes -= bytesOf.get(first)!;
          return first;
        }
        await changed.next;
      }
    },
    isValid: (made) => valid.has(made),
  };
}

/** Measures the batches of signals. Those of user tables were measured when they arrived. */
function measure(
  arrow: ArrowMeter,
  batches: readonly TableBatch[],
  { durationMs, requestBytes }: { readonly durationMs: number; readonly requestBytes: number },
): void {
  const built = batches.filter(({ tableUuid }) => tableUuid === undefined);
  let plainBytes = 0;
  for (const { tenant, table, batch, numbering, definitions } of built) {
    arrow.serialized(durationMs / built.length);
    arrow.sample(batch);
    const rows = numbering === undefined ? batch : definitions;
    if (rows) arrow.columns(`${tenant}/${table}`, rows.schema.fields);
    plainBytes += batch.data.byteLength + (definitions?.data.byteLength ?? 0);
  }
  arrow.compressed({ encodedBytes: requestBytes, plainBytes });
}
