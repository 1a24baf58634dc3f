import { dirname, join, resolve } from 'node:path';
import { type Mending, missingPieces, writePieces } from './copies/mend.ts';
import { createPieceReader } from './copies/piece.ts';
import { createLogIo, type LogFile, type LogIo } from './disk/log-io.ts';
import { hasRecordAt } from './disk/scan.ts';
import { createSegment, type Segment } from './disk/segments.ts';
import { orIoError, unlessFull, WalError } from './errors.ts';
import { encodeRecord, type LogRecord } from './format/record.ts';
import { createGroupCommit } from './group-commit.ts';
import type { Append, Appended, Log } from './log.ts';
import { type LogOptions, limitsOf } from './options.ts';
import { readRecords } from './read.ts';
import { expectIntact } from './recovery/expect-intact.ts';
import { createKeyIndex, type KeyEntry } from './recovery/idempotency.ts';
import { identityOf, newIdentity, readIdentity, writeIdentity } from './recovery/identity.ts';
import {
  type BrokenPart,
  gapBetween,
  keepRecordAside,
  type Recovered,
  type RecoveryReport,
  recoverSegments,
} from './recovery/recover.ts';
import { createSteadyClock } from './steady-clock.ts';
import { createTrimmer } from './trim.ts';

/**
 * Opens the log in a folder, or creates it. Recovery cuts off an unfinished write at the end, keeps damaged records in
 * a separate folder and reports them. New LSNs are higher than all earlier ones.
 *
 * @throws WalError LOCKED if the folder is in use, FORMAT if it contains another version, unknown records or no log, DAMAGED if `intact`
 * is set and an acknowledged record is unreadable, IO if the folder can't be used
 */
export async function openLog(options: LogOptions): Promise<Log> {
  const limits = limitsOf(options);
  const io = options.io ?? createLogIo();
  const { dir } = options;
  await orIoError(`create the directory ${dir}`, () => io.makeFolder(dir));
  await syncParents(io, dir);
  const lock = await io.lock(join(dir, 'lock'));
  try {
    return await openLocked();
  } catch (error) {
    lock.release();
    throw error;
  }

  async function openLocked(): Promise<Log> {
    const now = options.now ?? createSteadyClock();
    const known = await readIdentity(io, dir);
    const { intact } = options;
    if (intact) await orIoError(`check ${dir}`, () => expectIntact(io, dir, known, intact));
    const keys = createKeyIndex({
      io,
      dir: join(dir, 'keys'),
      limits: { keysMax: limits.idempotencyKeysMax, ageMsMax: limits.idempotencyKeyAgeMsMax },
      separate: options.separateKeys,
    });
    for (const part of await orIoError(`read ${dir}/keys`, () => keys.load())) options.onBroken?.(part);
    let unknown: Pick<LogRecord, 'kind' | 'lsn'> | undefined;
    const recover = () =>
      orIoError(`recover ${dir}`, () =>
        recoverSegments({
          io,
          dir,
          identity: known,
          fsync: options.fsync ?? true,
          writeBytesMax: limits.writeBytesMax,
          isChecked: intact !== undefined,
          seen: (record) => {
            const entry = keyEntry(record);
            if (entry) keys.add(entry);
            if (options.kinds?.includes(record.kind) === false) unknown = { kind: record.kind, lsn: record.lsn };
          },
        }),
      );
    const recovered = await recover();
    keys.expire(now());
    const identity = recovered ? identityOf(recovered.segments.at(-1)!) : newIdentity();
    if (known?.id !== identity.id || known.salt !== identity.salt) await writeIdentity(io, dir, identity);
    const trimmer = await createTrimmer({
      io,
      dir,
      now,
      retainMs: limits.retainMs,
      keys,
      previousLsn: recovered && recovered.segments[0]!.header.previousLsn,
    });
    if (unknown && unknown.lsn > trimmer.trimmedLsn) {
      throw new WalError(
        'FORMAT',
        `${dir} has a record of the unknown kind ${unknown.kind} (LSN ${unknown.lsn}), which a newer version has written. Start that version again`,
      );
    }
    const segments = recovered?.segments ?? [];
    let nextLsn = Math.max(recovered?.nextLsn ?? 1, trimmer.trimmedLsn + 1);
    let recovery = recovered ? reportOf(recovered, trimmer.trimmedLsn) : emptyReport;

    let durableLsn = endOf(segments) ?? nextLsn - 1;
    let failure: WalError | undefined;
    let lastTimeMs = 0;
    let closing: Promise<void> | undefined;
    /** LSNs that `skipTo` has left out, until there is space for the segment that follows them. */
    let skipping: { readonly from: number; readonly to: number } | undefined;
    const waiters = new Map<number, PromiseWithResolvers<void>>();
    /** Damaged places that no copy could repair. */
    const lost = new Set<string>();
    /** Damaged places that were reported to `onBroken`. */
    const reported = new Set<string>();
    /** Stays set if `mend` fails. It may have changed files by then, so the next attempt has to read them. */
    let isMending = false;
    let file = await orIoError(`open a segment in ${dir}`, openLast);

    async function openLast(): Promise<LogFile> {
      const newest = segments.at(-1);
      if (newest === undefined) return begin(nextLsn, durableLsn);
      const opened = await io.open(newest.path, 'write');
      const isContinued = !newest.isUncut && newest.sealedAtLsn === undefined;
      if (isContinued && newest.bytes < limits.segmentBytesMax)
        await unlessFull(opened.truncate(limits.segmentBytesMax));
      return opened;
    }

    async function begin(firstLsn: number, previousLsn: number): Promise<LogFile> {
      const before = segments.at(-1);
      const recordsBefore = (before?.header.recordsBefore ?? 0) + (before?.records ?? 0);
      const header = { logId: identity.id, salt: identity.salt, firstLsn, previousLsn, recordsBefore };
      const [segment, created] = await createSegment(io, dir, header, limits.segmentBytesMax);
      segments.push(segment);
      skipping = undefined;
      return created;
    }

    const commits = createGroupCommit({
      target: {
        get segment() {
          return segments.at(-1)!;
        },
        get file() {
          return file;
        },
        salt: identity.salt,
        segmentBytesMax: limits.segmentBytesMax,
        roll: async (firstLsn) => {
          const full = segments.at(-1)!;
          const next = await begin(firstLsn, usedLsnOf(full));
          await closeSegment(file, full);
          file = next;
        },
        leaveUnused: (lsn) => {
          nextLsn = Math.max(nextLsn, lsn + 1);
        },
      },
      lastLsn: durableLsn,
      fsync: options.fsync ?? true,
      writeBytesMax: limits.writeBytesMax,
      deferMsMax: limits.deferMsMax,
      onNoSpace: () => void trimmer.makeRoom(segments, Number.POSITIVE_INFINITY),
      onCommitted: (lastLsn, bytes, syncSeconds) => {
        durableLsn = lastLsn;
        options.onCommit?.({ lastLsn, bytes, syncSeconds });
      },
      onFailed: (error) => {
        failure = error;
        options.onFailed?.(error);
      },
    });

    const bytes = () => segments.reduce((sum, segment) => sum + segment.bytes, 0);

    function append(record: Append): Appended {
      if (failure) throw failure;
      if (closing) throw new WalError('CLOSED', 'the log is closed');
      // `now` may estimate another machine's clock, and such an estimate can go back a little.
      const timeMs = Math.max(lastTimeMs, now());
      const encoded = encodeRecord({ ...record, lsn: nextLsn, timeMs }, identity.salt);
      if (encoded.bytes > limits.recordBytesMax || encoded.bytes > limits.bytesMax / 2) {
        throw new WalError('INVALID_RECORD', `a record of ${encoded.bytes} bytes (${limits.recordBytesMax} at most)`);
      }
      if (commits.waitingBytes > 0 && commits.waitingBytes + encoded.bytes > limits.queueBytesMax) {
        throw new WalError('QUEUE_FULL', `${commits.waitingBytes} bytes wait for the disk`);
      }
      const wanted = commits.waitingBytes + encoded.bytes;
      if (bytes() + wanted > limits.bytesMax && !trimmer.makeRoom(segments, bytes() + wanted - limits.bytesMax)) {
        throw new WalError('LOG_FULL', `the log holds ${bytes()} of ${limits.bytesMax} bytes`);
      }
      const lsn = nextLsn++;
      lastTimeMs = timeMs;
      const key = keyEntry({ ...record, lsn, timeMs });
      if (key) {
        keys.add(key);
        keys.expire(timeMs);
      }
      const settled = Promise.withResolvers<void>();
      settled.promise.catch(() => {}); // Callers may ignore the rejection, which must not end the process.
      waiters.set(lsn, settled);
      const settle = (error?: WalError) => {
        waiters.delete(lsn);
        if (!error) return settled.resolve();
        if (key) keys.forget(key);
        return settled.reject(error);
      };
      commits.add({ lsn, timeMs, record: encoded, settle }, record.isAwaited !== false);
      return { lsn, timeMs, durable: settled.promise };
    }

    /** Writes what copies have of damaged and missing parts to the log's files. */
    async function findMissing(broken: Parameters<typeof missingPieces>[1], isAwaited = false): Promise<Mending> {
      if (!options.findPieces) return { isFound: false, trimmedLsn: 0 };
      const missing = { ...missingPieces(segments, broken, trimmer.trimmedLsn), isAwaited };
      const damaged = { io, dir, salt: identity.salt, intact: missing.intact };
      return orIoError(`mend ${dir}`, () => writePieces(damaged, options.findPieces!(missing)));
    }

    const isKnownSinceOpening = (place: string) => recovery.broken.some((part) => placeOf(part) === place);

    /**
     * Gets a part from copies that was damaged after the log was opened, for a reader. @returns whether its first record can be read now
     * @throws WalError UNAVAILABLE as long as a copy that may have it can't be read
     */
    async function mendPart(segment: Segment, offset: number): Promise<boolean> {
      const place = placeOf({ segment: segment.path, offset });
      if (lost.has(place) || isKnownSinceOpening(place)) return false; // `mend` has asked for those
      const { problem } = await findMissing([{ segment: segment.path, offset }], true);
      if (await hasRecordAt(io, segment, offset)) return true;
      if (problem) throw unavailable(segment, offset, problem);
      lost.add(place);
      return false;
    }

    async function mendBytes(segment: Segment, offset: number): Promise<Error | undefined> {
      const { problem } = await findMissing([{ segment: segment.path, offset }], true);
      return problem && unavailable(segment, offset, problem);
    }

    /** Reports a damaged part only once, although every reader finds it. */
    function reportOnce(part: BrokenPart): void {
      const place = placeOf(part);
      if (reported.has(place) || isKnownSinceOpening(place)) return;
      reported.add(place);
      options.onBroken?.(part);
    }

    async function mend(): Promise<Mending> {
      const hasFailed = isMending;
      isMending = true;
      const mending = await findMissing(recovery.broken);
      const isFound = mending.isFound || hasFailed;
      if (isFound) await recoverAgain(mending.trimmedLsn);
      isMending = false;
      return { ...mending, isFound };
    }

    async function recoverAgain(trimmedLsn: number): Promise<void> {
      if (commits.waitingBytes > 0) throw new WalError('INVALID_RECORD', 'the log is in use');
      await file.close();
      const recovered = (await recover())!;
      segments.splice(0, segments.length, ...recovered.segments);
      // The folder may have been restored from an older copy. Records that were committed since aren't needed, and copies may lack them.
      await trimmer.trim(segments, trimmedLsn);
      recovery = reportOf(recovered, trimmer.trimmedLsn);
      nextLsn = Math.max(nextLsn, recovered.nextLsn);
      durableLsn = endOf(segments)!;
      commits.skipThrough(durableLsn);
      file = await orIoError(`open a segment in ${dir}`, openLast);
    }

    async function close(): Promise<void> {
      await commits.idle();
      await trimmer.close();
      await closeSegment(file, segments.at(-1)!);
      lock.release();
    }

    return {
      id: identity.id,
      get firstLsn() {
        const first = segments[0]!;
        return Math.min(first.header.firstLsn, nextLsn);
      },
      get nextLsn() {
        return nextLsn;
      },
      get durableLsn() {
        return durableLsn;
      },
      get settledLsn() {
        return (waiters.keys().next().value ?? nextLsn) - 1;
      },
      get trimmedLsn() {
        return trimmer.trimmedLsn;
      },
      get bytes() {
        return bytes();
      },
      get waitingBytes() {
        return commits.waitingBytes;
      },
      get failure() {
        return failure;
      },
      get recovery() {
        return recovery;
      },
      get skipped() {
        return segments
          .map(({ header }) => ({ from: header.previousLsn + 1, to: header.firstLsn - 1 }))
          .concat(skipping ?? [])
          .filter(({ from, to }) => from <= to);
      },
      append,
      mend,
      skipTo: async (lsn) => {
        if (lsn <= nextLsn) return;
        if (commits.waitingBytes > 0) throw new WalError('INVALID_RECORD', 'the log is in use');
        const before = segments.at(-1)!;
        const usedLsn = usedLsnOf(before);
        nextLsn = lsn;
        commits.skipThrough(lsn - 1);
        const beginNext = async () => {
          const next = await begin(lsn, usedLsn);
          await closeSegment(file, before);
          file = next;
          durableLsn = lsn - 1;
        };
        if (await orIoError(`begin a segment in ${dir}`, () => unlessFull(beginNext()))) return;
        // There is no space for the segment, so the next record begins it. Until then, the log can be read, sent and trimmed.
        before.sealedAtLsn = usedLsn;
        skipping = { from: usedLsn + 1, to: lsn };
        nextLsn = lsn + 1; // The failed attempt may have left a file with the name of `lsn`.
      },
      whenDurable: async (lsn) => {
        const waiter = waiters.get(lsn);
        if (waiter) {
          commits.flushUpTo(lsn);
          return waiter.promise.catch((error: WalError) =>
            error.code === 'NO_SPACE' ? undefined : Promise.reject(error),
          );
        }
        if (lsn >= nextLsn) throw new WalError('INVALID_RECORD', `LSN ${lsn} was not given out`);
        if (failure && lsn > durableLsn) throw failure;
        return undefined;
      },
      read: (fromLsn, o) =>
        readRecords({
          io,
          dir,
          segments: [...segments],
          lastOffset: segments.at(-1)!.bytes,
          throughLsn: durableLsn,
          fromLsn,
          trimmedLsn: () => trimmer.trimmedLsn,
          signal: o?.signal,
          ...(!o?.isCursory && { onBroken: reportOnce, mend: mendPart }),
        }),
      pieces: (pieceBytesMax) =>
        createPieceReader({
          io,
          segments,
          trimmedLsn: () => trimmer.trimmedLsn,
          pieceBytesMax,
          mend: mendBytes,
        }),
      keepAside: (record) => orIoError(`keep a record of ${dir} aside`, () => keepRecordAside(io, dir, record)),
      trim: async (throughLsn) => {
        if (!closing) await trimmer.trim(segments, Math.min(throughLsn, durableLsn));
      },
      dropRetained() {
        if (!closing) trimmer.makeRoom(segments, Number.POSITIVE_INFINITY);
      },
      endSegment: async (throughLsn) => {
        if (!closing) await commits.endSegment(throughLsn);
        if (!closing) await trimmer.trim(segments, 0);
      },
      findWrite: ({ kind, tenant, idempotencyKey }) => {
        const entry = idempotencyKey && keys.find({ kind, tenant, key: idempotencyKey }, now());
        if (!entry) return undefined;
        const { lsn, timeMs, fingerprint } = entry;
        const waiter = waiters.get(lsn);
        if (waiter) commits.flushUpTo(lsn);
        return { lsn, timeMs, fingerprint, durable: waiter?.promise ?? Promise.resolve() };
      },
      close: () => {
        closing ??= close();
        return closing;
      },
    };
  }
}

/** The last LSN of the segments, whether or not it was used. */
function endOf(segments: readonly Segment[]): number | undefined {
  const last = segments.at(-1);
  return last && Math.max(last.lastLsn, last.header.firstLsn - 1);
}

const emptyReport: RecoveryReport = { segments: 0, records: 0, tornBytes: 0, broken: [], missing: [] };

/**
 * Leaves out gaps below the trim mark. They can result from a crash during a deletion, and nobody needs those records
 * any more. Segments before the first one were deleted only if the mark covers them. Older versions, whose segments
 * don't have `recordsBefore`, deleted them before they wrote the mark, so a gap means nothing there.
 */
function reportOf({ report, segments }: Recovered, trimmedLsn: number): RecoveryReport {
  const { previousLsn, recordsBefore } = segments[0]!.header;
  const before = recordsBefore === undefined ? undefined : gapBetween(trimmedLsn, previousLsn + 1);
  const first = before && { ...before, records: Math.min(before.records, recordsBefore || before.records) };
  const missing = [...(first ? [first] : []), ...report.missing].filter(({ to }) => to > trimmedLsn);
  return { ...report, missing };
}

function unavailable({ path }: Segment, offset: number, problem: Error): WalError {
  const what = `${path} is damaged at byte ${offset}, and not all copies of the log can be read`;
  return new WalError('UNAVAILABLE', `${what}: ${problem.message}`, problem);
}

const placeOf = ({ segment, offset }: Pick<BrokenPart, 'segment' | 'offset'>): string => `${segment}:${offset}`;

/**
 * Forces the names of the parent folders to disk. The program that created them may not have done so. If the log's folder
 * lost its name in a power failure, all acknowledged records would be lost. Errors are ignored, because this process may
 * not be allowed to open folders further up.
 */
async function syncParents(io: LogIo, dir: string): Promise<void> {
  for (let path = resolve(dir); dirname(path) !== path; path = dirname(path)) {
    await io.syncFolder(dirname(path)).catch(() => {});
  }
}

function keyEntry(record: Omit<LogRecord, 'payload'>): KeyEntry | undefined {
  const { kind, tenant, idempotencyKey: key, fingerprint, lsn, timeMs } = record;
  return key === undefined ? undefined : { kind, tenant, key, fingerprint, lsn, timeMs };
}

/** The last LSN that may have been used when a segment ends. */
const usedLsnOf = ({ sealedAtLsn, lastLsn }: Segment): number => sealedAtLsn ?? lastLsn;

/** Cuts off the unused space after the last record of a completed segment. */
async function closeSegment(file: LogFile, segment: Segment): Promise<void> {
  // Zeros after the last record are harmless. What follows it in a sealed segment may be a record.
  if (segment.sealedAtLsn === undefined) await file.truncate(segment.bytes).catch(() => {});
  await file.close();
}
