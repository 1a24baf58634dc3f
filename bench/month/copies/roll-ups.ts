// Runs the writer's own jobs on the real hour: they build its segments, and merge copies of these as maintenance does.
import { existsSync, statSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ByteReader } from '@signaldb/parquet';
import { sideFileOf } from '@signaldb/tables';
import { openDataFile } from '../../../services/writer/src/files/foreign-files.ts';
import { mergedBytesMax } from '../../../services/writer/src/maintenance/index/plan-roll-ups.ts';
import { withTableNames } from '../../../services/writer/src/maintenance/named-file.ts';
import { type FetchedFile, jobs } from '../../../services/writer/src/side-files/jobs.ts';
import { type BuiltRollUp, rollUpKinds } from '../../../services/writer/src/side-files/roll-up-kinds.ts';
import { keptJson } from '../hour/kept.ts';
import { fileContent } from './content.ts';
import { copyOfDataFile, type Layout } from './data-file.ts';
import { openMetricSegment } from './metric-segment.ts';
import type { Original } from './original.ts';
import { withRenamedParts } from './parts.ts';

export interface BuiltSegment {
  readonly path: string;
  readonly hours: number;
  readonly bytes: number;
  readonly cpuSeconds: number;
  /** The size of its copies. */
  readonly servedBytes: number;
  /** Its copy with the pods of a day. */
  copyFor(day: number): Promise<ByteReader>;
}

export interface RollUps {
  readonly kind: BuiltRollUp;
  /** Of a day, of four hours and of an hour. The first has fewer hours if a day would be too large. */
  readonly segments: readonly BuiltSegment[];
  /** For ids: that of the real hour's file with the request that is searched for. */
  readonly real: BuiltSegment | undefined;
}

export const hoursFrom = (first: number, length: number): number[] => Array.from({ length }, (_, i) => first + i);

async function cpuSecondsOf(work: () => Promise<void>): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1e6;
}

const namedFile = async ({ metadata }: Original, path: string) =>
  withTableNames(await openDataFile(path, metadata), metadata);

/** Rolls up the real hour, and returns the CPU seconds. It needs no neighbours, because no trace crosses its ends. */
async function build(original: Original, kind: BuiltRollUp, path: string, hidesRequest = false): Promise<number> {
  const { table, hour: baseHour } = original;
  await using cleanUp = new AsyncDisposableStack();
  const scratch = cleanUp.adopt(await mkdtemp(`${path}-`), (dir) => rm(dir, { recursive: true }));
  const files: FetchedFile[] = [];
  for (const { name, layout, entry, minMs, maxMs } of original.files) {
    const uri = hidesRequest && hasRequest(layout) ? join(scratch, name) : layout.path;
    if (uri !== layout.path) {
      const copy = copyOfDataFile(layout, { hour: baseHour, movedHours: 0, isInput: true }, `${uri}.made`);
      await writeFile(uri, await copy.read(0, copy.size));
    }
    const sideFile = kind.sideFile && sideFileOf(layout.path, kind.sideFile);
    files.push({
      uri,
      rows: entry['record-count'],
      minMs,
      maxMs: maxMs + 1,
      data: await namedFile(original, uri),
      sideFile,
    });
  }
  return await cpuSecondsOf(async () => {
    const outcome = await jobs.buildRollUp({
      kind: kind.name,
      table,
      baseHour,
      hours: [baseHour],
      files,
      neighbours: [],
      path,
    });
    if (outcome !== 'built') throw new Error(`the real hour has no roll-up ${kind.name}: ${outcome}`);
  });
}

async function copiesOf(
  { signal }: Original,
  kind: BuiltRollUp,
  path: string,
): Promise<Pick<BuiltSegment, 'servedBytes' | 'copyFor'>> {
  if (signal === 'metrics') {
    const ofDay = await openMetricSegment(path, `${path}.made`);
    return { servedBytes: ofDay(0).size, copyFor: async (day) => ofDay(day) };
  }
  const real = fileContent(path);
  return {
    servedBytes: real.size,
    copyFor: async (day) => (hasIds(kind) ? real : withRenamedParts(path, day, `${path}.made`)),
  };
}

const hasRequest = ({ pieces }: Layout): boolean => pieces.some(({ changed }) => changed?.change === 'request');
const hasIds = ({ wantedAs }: BuiltRollUp): boolean => wantedAs !== undefined;

async function rollUp(original: Original, kind: BuiltRollUp): Promise<RollUps> {
  const { table, hour: baseHour } = original;
  const dir = join(original.dir, kind.name);
  await mkdir(dir, { recursive: true });
  const kept = (name: string, hours: number, make: (path: string) => Promise<number>): Promise<BuiltSegment> =>
    keptJson(join(dir, `${name}.json`), async () => {
      console.error(`${kind.name}: building the segment ${name} …`);
      const path = join(dir, name);
      const cpuSeconds = await make(`${path}.${process.pid}`);
      await rename(`${path}.${process.pid}`, path);
      return { path, hours, bytes: statSync(path).size, cpuSeconds };
    }).then(async (built) => ({ ...built, ...(await copiesOf(original, kind, built.path)) }));
  const merged = ({ path: file, hours }: BuiltSegment, count: number): Promise<BuiltSegment> =>
    kept(`${count * hours}h`, count * hours, (path) => {
      const firsts = Array.from({ length: count }, (_, i) => baseHour + i * hours);
      const inputs = firsts.map((first) => ({ file, baseHour: first, hours: hoursFrom(first, hours) }));
      return cpuSecondsOf(() => jobs.mergeRollUps({ kind: kind.name, table, inputs, baseHour, path }));
    });
  const one = await kept('1h', 1, (path) => build(original, kind, path, hasIds(kind)));
  const holders = { ...original, files: original.files.filter(({ layout }) => hasRequest(layout)) };
  const real = hasIds(kind) ? await kept('real', 1, (path) => build(holders, kind, path)) : undefined;
  const four = await merged(one, 4);
  const count = [6, 3, 2].find((inputs) => inputs * four.bytes <= Math.max(kind.mergedBytesMax ?? 0, mergedBytesMax));
  return { kind, segments: [...(count ? [await merged(four, count)] : []), four, one], real };
}

/** Builds the segments that are missing. @param kinds only those whose names match */
export async function rollUpsOf(original: Original, kinds: RegExp): Promise<RollUps[]> {
  const all: RollUps[] = [];
  for (const kind of rollUpKinds)
    if (kind.tables.includes(original.table) && kinds.test(kind.name)) all.push(await rollUp(original, kind));
  return all;
}

const sideFiles = { traces: 'spanSummary', logs: 'logSummary', metrics: 'seriesIndex' } as const;

/** Builds the named side files again, and deletes the named segments. It also adds missing side files. */
export async function rebuild(original: Original, names: readonly string[]): Promise<void> {
  const { dir, table, signal } = original;
  const name = sideFiles[signal];
  const remove = (path: string) => rm(join(dir, path), { recursive: true, force: true });
  for (const kind of rollUpKinds) if (names.includes(kind.name)) await remove(kind.name);
  const files = original.files.filter(
    ({ layout }) => names.includes(name) || !existsSync(sideFileOf(layout.path, name)),
  );
  const seconds = await cpuSecondsOf(async () => {
    for (const file of files) {
      const path = sideFileOf(file.layout.path, name);
      await writeFile(
        `${path}.new`,
        await jobs.sideFile({ name, table, ...(await namedFile(original, file.layout.path)) }),
      );
      await rename(`${path}.new`, path);
      await remove(join('made', sideFileOf(file.name, name)));
    }
  });
  if (files.length > 0) console.error(`${name}: ${files.length} files took ${seconds.toFixed(1)} CPU seconds`);
}
