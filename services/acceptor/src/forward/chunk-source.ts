import type { Log } from '@signaldb/wal';
import { divideChunk } from './divide-chunk.ts';
import type { BatchLimits, Chunk, LiveBuffer } from './live-buffer.ts';
import { type ReplayOptions, replay } from './replay.ts';

export interface ChunkSourceOptions extends Pick<ReplayOptions, 'onUndecodable' | 'onWaiting'> {
  readonly log: Pick<Log, 'read' | 'durableLsn' | 'nextLsn' | 'whenDurable'>;
  readonly live: LiveBuffer;
  readonly limits: BatchLimits;
  /** Called when rows start to come from the disk, and when they come from memory again. */
  readonly onMode?: (mode: 'live' | 'replay') => void;
}

/**
 * The live buffer is opened when at most this many records are left to read, or when reading the rest took no longer
 * than this.
 */
const nearLsns = 100;
const nearMs = 100;

/**
 * Everything in the WAL after an LSN, in order and without an end: first from the disk, then from memory once that has
 * caught up, and from the disk again if the memory buffer was full. Each row is on disk before it is sent.
 */
export async function* chunksAfter(
  o: ChunkSourceOptions,
  afterLsn: number,
  signal: AbortSignal,
): AsyncGenerator<Chunk, void> {
  const { log, live } = o;
  let reached = afterLsn;
  // What a replay defines is always sent, so it holds for the whole stream. The live buffer may drop its definitions.
  const session = live.series.openSession('replay');
  const fromDisk = (through: number) => replay({ ...o, session, after: reached, through, signal });
  try {
    for (;;) {
      o.onMode?.('replay');
      for (let ms = Number.POSITIVE_INFINITY; log.durableLsn - reached > nearLsns && ms > nearMs;) {
        const started = performance.now();
        for await (const chunk of fromDisk(log.durableLsn)) {
          yield chunk;
          reached = chunk.throughLsn;
        }
        ms = performance.now() - started;
      }
      const before = live.open(session) - 1;
      const { replacements } = live.series;
      await log.whenDurable(before);
      for await (const chunk of fromDisk(before)) {
        yield chunk;
        reached = chunk.throughLsn;
      }
      // The buffer may have rows in a numbering that the replay has made the writer forget.
      if (live.series.replacements !== replacements) live.close();
      else o.onMode?.('live');
      for (;;) {
        const chunk = await live.next(signal);
        if (chunk === undefined) break;
        let remaining = chunk;
        if (chunk.isAwaited && log.durableLsn > reached && log.durableLsn < chunk.throughLsn) {
          // A reader waits for the rows that are on disk already, not for those that came after them.
          const [first, others] = divideChunk(chunk, log.durableLsn);
          yield first;
          reached = first.throughLsn;
          remaining = others;
        }
        await log.whenDurable(chunk.throughLsn);
        if (!live.isValid(chunk)) break;
        yield remaining;
        reached = chunk.throughLsn;
      }
    }
  } finally {
    live.close();
  }
}
