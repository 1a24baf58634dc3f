export { type LogCopy, type LogCopyOptions, openLogCopy } from './copies/log-copy.ts';
export type { FindPieces, FoundPiece, Mending } from './copies/mend.ts';
export { type PackedPiece, packPiece } from './copies/packed-piece.ts';
export type { LogPiece, LogPosition, MissingPieces, PieceReader } from './copies/piece.ts';
export { type CheckedCopy, expandLogCopy, readLogCopy } from './copies/read-log-copy.ts';
export { type FolderLock, lockFile } from './disk/folder-lock.ts';
export { createLogIo, type LogFile, type LogIo } from './disk/log-io.ts';
export { WalError, type WalErrorCode } from './errors.ts';
export { crc32c } from './format/crc32c.ts';
export type { LogRecord } from './format/record.ts';
export type { Append, Appended, KnownWrite, Log, LogEvents, ReadOptions } from './log.ts';
export { openLog } from './open-log.ts';
export type { LogOptions } from './options.ts';
export type { IntactOptions } from './recovery/expect-intact.ts';
export {
  type InspectedSegment,
  type InspectOptions,
  inspectLog,
  type LogInspection,
  type LogProblem,
  type RecordPlace,
} from './recovery/inspect.ts';
export type { BrokenPart, Gap, RecoveryReport } from './recovery/recover.ts';
export { createSteadyClock } from './steady-clock.ts';
