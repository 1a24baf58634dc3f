// What the real hour and its segments take in the store, and of a core.
import { statSync } from 'node:fs';
import { withSideFiles } from '@signaldb/tables';
import { figure } from '../../report.ts';
import type { CopiedTable } from '../copies/table.ts';

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/** A table for one hour. Merges count with an hour's share of their time, but not with their bytes, which copies flatter. */
export function costsOf(tables: readonly CopiedTable[]): string[][] {
  const rows = tables.flatMap(({ original, rollUps }) => {
    const paths = original.files.flatMap(({ layout }) => withSideFiles(layout.path));
    const storedBytes = sum(paths.map((path) => statSync(path, { throwIfNoEntry: false })?.size ?? 0));
    const row = (title: string, bytes: number, seconds: number): string[] => [
      title,
      ...[bytes / 1e6, (100 * bytes) / storedBytes, seconds].map(figure),
      (seconds / 3600).toFixed(3),
    ];
    return [
      row(
        `${original.signal}: ${original.files.length} files and their side files`,
        storedBytes,
        original.maintenanceCpuSeconds,
      ),
      ...rollUps.map(({ kind, segments }) =>
        row(
          `segments ${kind.name}`,
          segments.at(-1)!.bytes,
          sum(segments.map(({ cpuSeconds, hours }) => cpuSeconds / hours)),
        ),
      ),
    ];
  });
  return [['one hour', 'MB', '% of the files', 'CPU s of maintenance', 'cores'], ...rows];
}
