import type { LogRecord } from '@signaldb/wal';
import type { Command } from '../state/command.ts';
import { unknownPart } from '../state/reduce.ts';

/** The kinds of journal records. Their numbers are part of the format. */
export const recordKind = {
  /** A command as JSON. */
  command: 1,
  /**
   * `{"version"}`: the version of SignalDB that writes the following records. Versions that don't know this kind ignore
   * it.
   */
  program: 2,
  /**
   * `{"name"}`: a metadata file of a table that is about to be written. If no table refers to it later, it belongs to
   * an unfinished commit.
   */
  metadataFile: 3,
} as const;

/** A record that this version can't apply. */
export class UnknownRecordError extends Error {
  override readonly name = 'UnknownRecordError';
}

export type JournalRecord =
  | { readonly kind: 'command'; readonly command: Command }
  | { readonly kind: 'program'; readonly version: string }
  | { readonly kind: 'metadata-file'; readonly name: string };

/** @throws UnknownRecordError for a record that only a newer version can have written */
export function parseJournalRecord({ kind, payload }: Pick<LogRecord, 'kind' | 'payload'>): JournalRecord {
  return recordOf(kind, () => JSON.parse(Buffer.from(payload).toString('utf8')));
}

/**
 * Creates a record of this kind from JSON.
 * @throws UnknownRecordError for a record that only a newer version can have written
 */
export function recordOf(kind: number, read: () => ReturnType<typeof JSON.parse>): JournalRecord {
  if (!Object.values<number>(recordKind).includes(kind)) throw new UnknownRecordError(`a record of kind ${kind}`);
  const json = read();
  if (kind === recordKind.program) return { kind: 'program', version: String(json.version) };
  if (kind === recordKind.metadataFile) return { kind: 'metadata-file', name: String(json.name) };
  const unknown = unknownPart(json);
  if (unknown !== undefined) throw new UnknownRecordError(unknown);
  return { kind: 'command', command: json };
}

const announcedFilesMax = 10_000;

/** Adds the name of an announced file, and forgets the oldest one if there are too many. */
export function noteAnnounced(files: Set<string>, name: string): void {
  // A copy, because a part of a string keeps all of it.
  files.add(Buffer.from(name).toString());
  if (files.size > announcedFilesMax) files.delete(files.values().next().value!);
}
