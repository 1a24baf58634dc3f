// The table of a signal's real hour, of which the copies are made.
import { globSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  createManifestReader,
  currentSchema,
  type DataFile,
  listFiles,
  parseTableMetadata,
  type TableMetadata,
} from '@signaldb/iceberg';
import { createLocalStore } from '@signaldb/object-store';
import { linesBySecond } from '../../fleet/logs/lines.ts';
import { type RealHour, realHour, type Signal, tableOf } from '../hour/ingest.ts';
import { keptJson } from '../hour/kept.ts';
import { type Layout, layOut } from './data-file.ts';

export interface OriginalFile {
  readonly name: string;
  readonly entry: DataFile;
  readonly layout: Layout;
  /** The times of its first and last row. */
  readonly minMs: number;
  readonly maxMs: number;
}

export interface Original extends RealHour {
  readonly signal: Signal;
  readonly table: string;
  /** As Unix time in hours. */
  readonly hour: number;
  readonly metadata: TableMetadata;
  /** In the order of time. */
  readonly files: readonly OriginalFile[];
  /** For all that is derived from it. */
  readonly dir: string;
}

/** The id of a request that only one line of the real hour has. */
export function soughtRequestId(): string {
  const [lines] = linesBySecond(0, 1);
  return lines!.map(({ body }) => /request_id=(\w+)/.exec(body)?.[1]).findLast(Boolean)!;
}

/** Ingests the hour if the benchmark's directory lacks it. */
export async function openOriginal(benchDir: string, signal: Signal): Promise<Original> {
  const real = await realHour(join(benchDir, 'hour'), signal);
  const table = tableOf(signal);
  const warehouse = join(benchDir, 'hour', signal, 'warehouse');
  const newest = globSync(`default/${table}-*/metadata/*.metadata.json`, { cwd: warehouse }).sort().at(-1)!;
  const metadata = parseTableMetadata(await readFile(join(warehouse, newest), 'utf8'));
  const { data } = await listFiles(metadata, createManifestReader({ store: createLocalStore({ dir: warehouse }) }));
  const timeId = currentSchema(metadata).fields.find(
    ({ name }) => name === (signal === 'traces' ? 'start_time' : 'time'),
  )!.id;
  const msOf = (bounds: DataFile['lower-bounds']): number =>
    Number(Buffer.from(bounds!.get(timeId)!).readBigInt64LE() / 1_000_000n);
  const dir = join(benchDir, 'derived', signal);
  await mkdir(join(dir, 'layouts'), { recursive: true });
  const files: OriginalFile[] = [];
  for (const { file: entry } of data) {
    const path = fileURLToPath(entry['file-path']);
    const name = basename(path);
    const minMs = msOf(entry['lower-bounds']);
    const mayHaveRequest = signal === 'logs' && minMs < 1000 * (real.start + 1);
    const layout = await keptJson(join(dir, 'layouts', `${name}.json`), () =>
      layOut(path, join(dir, 'layouts', `${name}.tail`), mayHaveRequest ? soughtRequestId() : undefined),
    );
    files.push({ name, entry, layout, minMs, maxMs: msOf(entry['upper-bounds']) });
  }
  files.sort((a, b) => a.minMs - b.minMs);
  return { ...real, signal, table, hour: real.start / 3600, metadata, files, dir };
}
