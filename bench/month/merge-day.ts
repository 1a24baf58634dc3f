// Merges a day of metric segments whose hours all have other pods. That is more work than any real day has: its inputs
// have their real size, and no two of their rows are joined. The merge runs in a process of its own, to show its memory.
import { execFile } from 'node:child_process';
import { mkdtempDisposable, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ByteReader } from '@signaldb/parquet';
import { jobs } from '../../services/writer/src/side-files/jobs.ts';
import { figure } from '../report.ts';
import { openMetricSegment } from './copies/metric-segment.ts';
import type { CopiedTable } from './copies/table.ts';

type Job = Parameters<typeof jobs.mergeRollUps>[0];

const pieceBytes = 16 << 20;

async function* piecesOf(copy: ByteReader): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < copy.size; at += pieceBytes) yield await copy.read(at, Math.min(copy.size, at + pieceBytes));
}

export async function mergeDay({ original, rollUps }: CopiedTable): Promise<string[][]> {
  const { kind, segments } = rollUps[0]!;
  await using folder = await mkdtempDisposable(join(original.dir, 'day-'));
  const copyOf = await openMetricSegment(segments.at(-1)!.path, join(folder.path, 'made'), 1.5);
  const inputs = Array.from({ length: 24 }, (_, i) => ({
    file: join(folder.path, `${i}`),
    baseHour: original.hour + i,
    hours: [original.hour + i],
  }));
  for (const [i, { file }] of inputs.entries()) await writeFile(file, piecesOf(copyOf(i)));
  const path = join(folder.path, 'day');
  const job: Job = { kind: kind.name, table: original.table, inputs, baseHour: original.hour, path };
  const { stdout } = await promisify(execFile)(process.execPath, [import.meta.filename, JSON.stringify(job)]);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stdout) as NodeJS.ResourceUsage;
  const figures = [(24 * copyOf(0).size) / 1e6, (await stat(path)).size / 1e6, (userCPUTime + systemCPUTime) / 1e6];
  return [['inputs, MB', 'result, MB', 'CPU s', 'peak MiB'], [...figures, maxRSS / 1024].map(figure)];
}

if (import.meta.main) {
  await jobs.mergeRollUps(JSON.parse(process.argv[2]!));
  console.log(JSON.stringify(process.resourceUsage()));
}
