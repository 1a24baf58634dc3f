// Stores with real segments, for tests.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ByteReader, bytesReader } from '@signaldb/parquet';
import { Cache } from '@signaldb/runtime/cache';
import { hourMs } from '@signaldb/side-files/day-index';
import { buildSegment } from '../roll-up/build-segment.ts';
import { mergeSegments } from '../roll-up/merge-segments.ts';
import type { MetricStore, PointGroup, StoredRollUps, StoredSegment, Times } from '../select/point-groups.ts';
import { storeOf } from './test-store.ts';

/** The groups of each hour, in the order of time. */
export type GroupsByHour = ReadonlyMap<number, readonly PointGroup[]>;

/** The file that a function writes. */
export async function written(write: (path: string) => Promise<unknown>): Promise<ByteReader> {
  const directory = mkdtempSync(join(tmpdir(), 'signaldb-cells-'));
  try {
    await write(join(directory, 'segment'));
    return bytesReader(readFileSync(join(directory, 'segment')));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Builds a segment for each hour of each table, and merges those of a day. */
export async function segmentsOf(byHour: GroupsByHour, sortedCellsMax = 50_000): Promise<StoredSegment[]> {
  const built = [];
  for (const [baseHour, all] of byHour)
    for (const [table, groups] of Map.groupBy(all, ({ table }) => table)) {
      const target = { baseHour, hours: [baseHour], sortedCellsMax };
      built.push({ ...target, table, file: await written((path) => buildSegment(groups, { ...target, path })) });
    }
  const segments: StoredSegment[] = [];
  for (const [key, inputs] of Map.groupBy(built, ({ table, baseHour }) => `${table} ${Math.floor(baseHour / 24)}`)) {
    const { table, baseHour } = inputs[0]!;
    const hours = inputs.flatMap((input) => input.hours);
    const file = await written((path) => mergeSegments({ inputs, baseHour, path }));
    segments.push({ table, key, baseHour, hours, allHours: hours, file });
  }
  return segments;
}

const timesOf = (hour: number): Times => ({ startMs: hour * hourMs, endMs: (hour + 1) * hourMs - 1 });

/** A store in which the segments' `rawHours` don't count. It notes the hours whose rows are read, and whose indexes are. */
export function rolledUpStore(
  byHour: GroupsByHour,
  segments: readonly StoredSegment[],
  { rawHours = [], ...options }: Partial<MetricStore> & { readonly rawHours?: readonly number[] } = {},
): MetricStore & Readonly<Record<'readHours' | 'listedHours', ReadonlySet<number>>> {
  const [readHours, listedHours] = [new Set<number>(), new Set<number>()];
  const groupsOf =
    (isWanted: (table: string, hour: number) => boolean): MetricStore['groups'] =>
    async ({ startMs, endMs }) =>
      [...byHour]
        .filter(([hour]) => timesOf(hour).startMs <= endMs && timesOf(hour).endMs >= startMs)
        .flatMap(([hour, groups]) =>
          groups
            .filter(({ table }) => rawHours.includes(hour) || isWanted(table, hour))
            .map((group) => {
              listedHours.add(hour);
              return { ...group, open: () => group.open().finally(() => readHours.add(hour)) };
            }),
        );
  const rollUps: StoredRollUps = {
    segments: segments
      .map((one) => ({ ...one, hours: one.hours.filter((hour) => !rawHours.includes(hour)) }))
      .filter(({ hours }) => hours.length > 0),
    cache: new Cache({ bytesMax: Infinity }),
    rawTimes: rawHours.map(timesOf),
    checkedGroups: async () => [],
    withHours: async (isWanted) => ({ groups: groupsOf(isWanted) }),
  };
  return { ...storeOf([], options), groups: groupsOf(() => true), rollUps, readHours, listedHours };
}
