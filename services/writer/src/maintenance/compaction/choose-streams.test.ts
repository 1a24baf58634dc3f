import { expect, it } from '@jest/globals';
import type { DataFile, TableMetadata } from '@signaldb/iceberg';
import { sortedFileName, wantedProperty } from '@signaldb/tables';
import { chooseStreamSorts } from './choose-streams.ts';
import type { HourState } from './hour-states.ts';

/** Sizes are in thousands of rows. Larger files are older. */
const file = (size: number, name = `${size}.parquet`): DataFile =>
  ({
    'file-path': `file:///data/${name}`,
    'record-count': 1000 * size,
    'file-size-in-bytes': 50_000 * size,
    'column-sizes': new Map([[1, 100 * size]]),
    'upper-bounds': new Map([[2, new Uint8Array(BigInt64Array.of(BigInt(1e6 - size)).buffer)]]),
    'spec-id': 0,
    partition: [1],
  }) as unknown as DataFile;
const run = (size: number, part = 0) => file(size, sortedFileName(String(size).padStart(36, '0'), part));

function chosen(files: DataFile[], state: HourState, isQueried: boolean): string {
  const metadata = {
    'current-schema-id': 0,
    schemas: [
      { 'schema-id': 0, fields: ['service_name', 'time'].map((name, i) => ({ id: i + 1, name, type: 'long' })) },
    ],
    properties: isQueried ? { [wantedProperty('logSummary')]: 'true' } : {},
  } as unknown as TableMetadata;
  const { due = [] } = chooseStreamSorts(files, metadata, { stateOf: () => state, smallBytesMax: 32 << 20 });
  return due.map(({ rows }) => rows / 1000).join(' ');
}

it.each<[string, HourState, DataFile[], queried: string, otherwise: string]>([
  ['few new lines', 'open', [file(50), file(60), run(300)], '', ''],
  ['the lines of a minute', 'open', [file(100), file(200), run(300)], '200 100', ''],
  ['more lines than a small file has', 'open', [file(100), file(200), file(300)], '300 200', ''],
  ['a backfill', 'filling', [file(100), file(200)], '', ''],
  ['enough for a long run', 'open', [file(100), run(490), run(480), run(470)], '490 480 470 100', ''],
  ['a backlog', 'open', [file(1000), file(1100), file(1200)], '1200 1100', '1200 1100'],
  ['long runs', 'finished', [run(1600), run(400, 1), run(300, 1), run(200)], '', ''],
  ['short runs of a finished hour', 'finished', [run(300), run(200), file(10)], '300 200 10', ''],
  ['late lines', 'finished', [run(300), file(10)], '', ''],
])('chooses among %s', (_, state, files, queried, otherwise) => {
  expect([chosen(files, state, true), chosen(files, state, false)]).toEqual([queried, otherwise]);
});
