import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseLogQuery } from '@signaldb/logql';
import { bytesReader } from '@signaldb/parquet';
import { hourMs, type RollUpBuilder, type RollUpFile } from '@signaldb/side-files/day-index';
import { type Plan, planOf } from '../select/plan.ts';

/** A segment of the day index, in memory. */
export interface TestSegment {
  readonly bytes: Buffer;
  readonly baseHour: number;
  readonly hours: readonly number[];
}

async function written(write: (path: string) => Promise<unknown>): Promise<Buffer> {
  const directory = await mkdtemp(join(tmpdir(), 'segment-'));
  try {
    await write(join(directory, 'segment'));
    return await readFile(join(directory, 'segment'));
  } finally {
    await rm(directory, { recursive: true });
  }
}

/** Merges the named hours of some segments. */
export async function mergeSegments(builder: RollUpBuilder, segments: readonly TestSegment[]): Promise<TestSegment> {
  const hours = segments.flatMap((segment) => segment.hours);
  const inputs = segments.map((segment) => ({ ...segment, file: bytesReader(segment.bytes) }));
  const baseHour = Math.min(...hours);
  return { baseHour, hours, bytes: await written((path) => builder.merge({ table: 'logs', inputs, baseHour, path })) };
}

/** Builds a segment for each hour, and merges them. Each file has rows of one hour. */
export async function buildDay(builder: RollUpBuilder, all: readonly RollUpFile[]): Promise<TestSegment> {
  const segments: TestSegment[] = [];
  for (const [baseHour, files] of Map.groupBy(all, ({ minMs }) => Math.floor(minMs / hourMs))) {
    const input = { table: 'logs', baseHour, hours: [baseHour], files, neighbours: [] };
    segments.push({ ...input, bytes: await written((path) => builder.build({ ...input, path })) });
  }
  return mergeSegments(builder, segments);
}

/** The plan with which a query searches segments. */
export function planOfQuery(text: string): Plan {
  const { matchers, stages } = parseLogQuery(text);
  return planOf(matchers, stages);
}
