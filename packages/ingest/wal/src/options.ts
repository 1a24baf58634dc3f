import type { FindPieces } from './copies/mend.ts';
import type { LogIo } from './disk/log-io.ts';
import { WalError } from './errors.ts';
import type { LogEvents } from './log.ts';
import type { IntactOptions } from './recovery/expect-intact.ts';
import type { KeyLimits } from './recovery/idempotency.ts';

export interface LogOptions extends LogEvents {
  /** The folder of the log. It is created if it is missing. */
  readonly dir: string;
  /** The approximate size of a segment. Default 64 MiB. */
  readonly segmentBytesMax?: number;
  /**
   * The limit for all segments together. When it is reached, `append` throws LOG_FULL. Default 10 GiB, at least two
   * segments.
   */
  readonly bytesMax?: number;
  /**
   * The limit for bytes that are waiting for the disk. When it is reached, `append` throws QUEUE_FULL. Default 64 MiB.
   */
  readonly queueBytesMax?: number;
  /** The approximate number of bytes that are written with one fsync. Default 8 MiB. */
  readonly writeBytesMax?: number;
  /** How long a record with `isAwaited: false` may wait for others, to share their write. Default 5 ms. */
  readonly deferMsMax?: number;
  /** The greatest size of a record. Default 256 MiB. */
  readonly recordBytesMax?: number;
  /** How long trimmed segments are kept, as far as `bytesMax` allows. Default 0. */
  readonly retainMs?: number;
  /**
   * The kinds of records that the caller can read. The log isn't opened if a record of another kind is still needed: a
   * newer version of the program has written it. Default: all kinds.
   */
  readonly kinds?: readonly number[];
  /** How many idempotency keys are remembered, and for how long. Default: 200 000 keys and one day. */
  readonly idempotencyKeysMax?: number;
  readonly idempotencyKeyAgeMsMax?: number;
  /** Kinds of records whose keys have separate limits, so that they can't displace the keys of other kinds. */
  readonly separateKeys?: KeyLimits & { readonly kinds: readonly number[] };
  /** If false, acknowledged records may be lost in a power failure, but not if only the process is killed. */
  readonly fsync?: boolean;
  /**
   * Opens the log only if every acknowledged record can be read; otherwise throws DAMAGED. By default, damaged parts
   * are kept in a separate folder and reported.
   */
  readonly intact?: IntactOptions;
  /** Finds what the log lacks in its copies, for `mend`, and when a record that was whole turns out to be damaged. */
  readonly findPieces?: FindPieces;
  /** File operations. Default: those of the file system. */
  readonly io?: LogIo;
  /** Milliseconds since 1970. Default: a clock that ignores later changes of the system's clock. */
  readonly now?: () => number;
}

const MiB = 2 ** 20;

const defaultLimits = {
  segmentBytesMax: 64 * MiB,
  bytesMax: 10 * 1024 * MiB,
  queueBytesMax: 64 * MiB,
  writeBytesMax: 8 * MiB,
  deferMsMax: 5,
  recordBytesMax: 256 * MiB,
  retainMs: 0,
  idempotencyKeysMax: 200_000,
  idempotencyKeyAgeMsMax: 24 * 3600 * 1000,
};

export function limitsOf(options: LogOptions): typeof defaultLimits {
  const limits = { ...defaultLimits };
  for (const name of Object.keys(limits) as (keyof typeof limits)[]) {
    limits[name] = options[name] ?? limits[name];
    if (!(limits[name] >= 0)) throw new WalError('INVALID_OPTIONS', `${name} is ${limits[name]}`);
  }
  if (limits.bytesMax < 2 * limits.segmentBytesMax) {
    throw new WalError(
      'INVALID_OPTIONS',
      `bytesMax (${limits.bytesMax}) must be at least two segments (segmentBytesMax is ${limits.segmentBytesMax})`,
    );
  }
  return limits;
}
