import { expect, it } from '@jest/globals';
import type { TableMetadata } from '@signaldb/iceberg';
import type { TimeRange } from '@signaldb/query-kit/time';
import type { TableFile } from '../files/table-file.ts';
import { PlannedFiles } from './planned-files.ts';

const minute = 60_000_000_000n;
const version = () => ({ 'table-uuid': 'a' }) as TableMetadata;

it('plans once for each version of a table and range of hours, and returns the files of the exact times', async () => {
  const files = [-5n, 10n, 50n].map((at) => ({ rows: Number(at), times: { min: at * minute, max: at * minute } }));
  const planned: TimeRange[] = [];
  const cache = new PlannedFiles();
  const rowsOf = async (metadata: TableMetadata, min: bigint, max: bigint) => {
    const found = await cache.get(metadata, { min: min * minute, max: max * minute }, async (hours) => {
      planned.push(hours);
      return files as TableFile[];
    });
    return found.map(({ rows }) => rows);
  };
  const first = version();
  expect([await rowsOf(first, -10n, 10n), await rowsOf(first, -1n, 59n)].join(' ')).toBe('-5,10 10,50');
  expect(planned).toEqual([{ min: -60n * minute, max: 60n * minute - 1n }]);
  await rowsOf(first, -1n, 60n);
  await rowsOf(version(), -1n, 60n);
  expect(planned).toHaveLength(3);
});
