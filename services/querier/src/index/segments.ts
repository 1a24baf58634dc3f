// Compares the segments of roll-ups with the files of a snapshot, and opens those that match.
// packages/storage/side-files/docs/day-index.md has the reasons.

import type { ReadRange } from '@signaldb/side-files';
import {
  allowsLateRows,
  digestOfHour,
  findCovering,
  type HourRange,
  hoursOfSegment,
  inputsOf,
  type Period,
  periodsOf,
  type RollUpKind,
  type RollUpSegment,
} from '@signaldb/side-files/day-index';
import { openSummary, type Summary } from '@signaldb/side-files/summary';
import { type FileIds, indexObjectOf } from '@signaldb/side-files/trace-index';
import pMap from 'p-map';
import { isCommitted, type TableFile } from '../files/table-file.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';
import type { LazyFiles } from '../tables/lazy-files.ts';
import { hoursOfFile } from './hours.ts';

/** Hours whose roll-up lacks rows, and has to be corrected for them. See `RollUpKind.lateRowsMax`. */
export interface LateHours {
  readonly hours: readonly number[];
  /** The files that it was built from, and the others that it would be built from now. These may be uncommitted. */
  readonly covered: readonly TableFile[];
  readonly added: readonly TableFile[];
}

/** A segment of roll-ups, for one query. It describes hidden rows too. */
export interface MatchingSegment {
  /** Its URI, which is never used again for other content. */
  readonly key: string;
  readonly bytes: number;
  readonly baseHour: number;
  /** The hours that count, in ascending order. */
  readonly hours: readonly number[];
  /** The files of these hours that were committed after it was built. They are in the rest. */
  readonly added: readonly TableFile[];
  /** Those of `hours` that count only after a correction. */
  readonly late: readonly LateHours[];
  /** All hours that it has. */
  readonly allHours: readonly number[];
  /** Reads a part and keeps it in memory. Undefined if the object is missing or unavailable, or `open` throws ParquetError. */
  get<T>(
    part: string,
    open: (read: ReadRange, onDamaged: (error: unknown) => void) => Promise<T>,
    bytesOf: (opened: T) => number,
  ): Promise<T | undefined>;
  /** The same for a large part, of which only the bytes are cached. */
  read<T>(open: (read: ReadRange) => Promise<T>): Promise<T | undefined>;
  /** The same for the directory of a segment that has the format of a file's summary. */
  summary<Info>(): Promise<Summary<Info> | undefined>;
}

/** A table with the hours and digests of each manifest's files. */
export interface DatedTable extends LazyFiles {
  readonly ofManifests: readonly (readonly HourRange[])[];
  readonly idOf: FileIds;
}

interface Match extends Pick<MatchingSegment, 'hours' | 'added'> {
  readonly segment: RollUpSegment;
  readonly late?: LateHours;
}

export const readsAtOnce = { concurrency: 64 };

/** Finds the periods for which one of the segments was built from the table's present files. */
export async function matchPeriods(
  { files: all, manifests, ofManifests, idOf }: DatedTable,
  kind: RollUpKind,
  segments: readonly RollUpSegment[],
  areWanted: (hours: readonly number[]) => boolean,
): Promise<Match[]> {
  const hoursOfRows = (file: TableFile): HourRange[] =>
    file.hours?.map((hour) => [hour, hour, Number.NaN]) ?? [hoursOfFile(file, idOf)];
  const listed = allowsLateRows(kind) ? all.filter(isCommitted) : all;
  const uncommitted = kind.lateRowsMax ? all.filter((file) => !isCommitted(file)) : [];
  const periods = periodsOf([...ofManifests.flat(), ...listed.flatMap(hoursOfRows)]);
  const ofDays = Map.groupBy(segments, ({ baseHour }) => Math.floor(baseHour / 24));
  async function match({ first, last }: Period, index: number): Promise<Match[]> {
    const built = ofDays.get(Math.floor(first / 24))?.filter((one) => one.digests[first - one.baseHour] != null) ?? [];
    if (built.length === 0 || last >= first + 24) return [];
    const hours = Array.from({ length: last - first + 1 }, (_, k) => first + k);
    if (!areWanted(hours)) return [];
    const digest = digestOfHour(kind, periods, index);
    const segment = built.find((one) => one.digests[first - one.baseHour] === digest);
    const isNear = ([from, to]: HourRange): boolean => from <= last + 1 && to >= first - 1;
    const recent = uncommitted.filter((file) => hoursOfRows(file).some(isNear));
    if (segment && recent.length === 0) return [{ segment, hours, added: [] }];
    if (!allowsLateRows(kind)) return [];
    const inputs = inputsOf(kind, periods, index);
    const isWithin = ([hour]: HourRange): boolean => hour >= inputs[0]!.first && hour <= inputs.at(-1)!.last;
    const near = manifests.filter((_, i) => ofManifests[i]!.some(isWithin));
    const files = [listed, ...(await Promise.all(near.map((one) => one.files())))].flat().flatMap((file) => {
      const range = hoursOfFile(file, idOf);
      return isWithin(range) ? { file, sequence: file.sequenceNumber ?? 0, hash: range[2] } : [];
    });
    const found = findCovering(files, hours, built);
    if (!found) return [];
    const added = found.added.map(({ file }) => file);
    if (kind.isAdditive) return [{ segment: found.segment, hours, added }];
    const covered = files.flatMap((one) => (added.includes(one.file) ? [] : one.file));
    const own = added.filter((file) => hours.includes(hoursOfFile(file)[0]));
    return [{ segment: found.segment, hours, added: own, late: { hours, covered, added: [...added, ...recent] } }];
  }
  return (await pMap(periods, match, readsAtOnce)).flat();
}

/** Cached parts keep the result's functions, so these mustn't refer to the listing. */
export function openSegment(
  { sideFiles, rowGroups: { cache } }: Omit<ScanContext, 'reader'>,
  location: string,
  segment: RollUpSegment,
  matches: readonly Match[],
): MatchingSegment {
  const key = indexObjectOf(location, segment.name);
  const get: MatchingSegment['get'] = (...part) => sideFiles.getOfIndex(key, ...part, false);
  return {
    key,
    bytes: segment.bytes,
    baseHour: segment.baseHour,
    hours: matches.flatMap(({ hours }) => hours),
    added: matches.flatMap(({ added }) => added),
    late: matches.flatMap(({ late }) => late ?? []),
    allHours: hoursOfSegment(segment),
    get,
    read: (open) => sideFiles.readOfIndex(key, open),
    summary: <Info>() =>
      get(
        'directory',
        (read, onDamaged) => openSummary<Info>(read, { cache, key }, onDamaged),
        ({ bytes }) => bytes,
      ),
  };
}
