import { expect, it } from '@jest/globals';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import type { TableFile } from '../files/table-file.ts';
import { ListedFiles } from './listed-files.ts';

const hourNs = 3_600_000_000_000n;
const cold = (uri: string, hour: number): TableFile => ({
  source: { kind: 'object', uri },
  times: { min: BigInt(hour) * hourNs, max: BigInt(hour) * hourNs },
  rows: 1,
  bytes: 1,
  hasTraceFilter: true,
});
const [old, small, merged] = [cold('s3://old', 1), cold('s3://small', 5), cold('s3://merged', 5)];
const hot: TableFile = { ...small, source: { kind: 'hot', name: '7', path: '/7', location: 'grpc://writer' } };

function setUp(keys: string[]) {
  const world = { seconds: 0, table: [old, small], isReadable: true, cached: keys, listings: [] as number[] };
  const ranges: TimeRange[] = [];
  const listed = new ListedFiles({
    now: () => 1000 * world.seconds,
    async committedFiles(_tenant, _table, times) {
      if (!world.isReadable) throw new Error('the catalog does not answer');
      world.listings.push(world.seconds);
      ranges.push(times);
      return world.table.filter((file) => overlaps(file.times, times));
    },
    onGone(isGone) {
      world.cached = world.cached.filter((key) => !isGone(key));
    },
  });
  const queryAt = (seconds: number, files: TableFile[]) => {
    world.seconds = seconds;
    return listed.note('shop', 'traces', files);
  };
  return { world, ranges, queryAt };
}

it('drops what belongs to replaced and committed files, and keeps files that no query has needed lately', async () => {
  const { world, queryAt } = setUp([
    's3://old',
    's3://old.filter',
    's3://small',
    's3://small\0name',
    'hot:7',
    's3://merged',
  ]);
  await queryAt(0, [old, small, hot]);
  world.table = [old, merged];
  await queryAt(10, [merged]);
  expect(world.cached).toHaveLength(6);
  await queryAt(30, [merged]);
  expect(world.cached).toEqual(['s3://old', 's3://old.filter', 's3://merged']);
});

it('keeps files that queries still list, although the table does not have them', async () => {
  const { world, queryAt } = setUp(['hot:7']);
  for (const seconds of [0, 30, 60]) await queryAt(seconds, [hot]);
  expect(world).toMatchObject({ cached: ['hot:7'], listings: [] });
});

it('checks an unused file less and less often, and notices when it is gone', async () => {
  const { world, queryAt } = setUp(['s3://old']);
  await queryAt(0, [old]);
  for (let seconds = 30; seconds < 480; seconds += 30) await queryAt(seconds, []);
  expect(world).toMatchObject({ cached: ['s3://old'], listings: [30, 60, 120, 240] });
  world.table = [];
  await queryAt(480, []);
  expect(world.cached).toEqual([]);
});

it('keeps the files of a table that cannot be read, and checks them again later', async () => {
  const { world, queryAt } = setUp(['s3://small']);
  await queryAt(0, [small]);
  world.table = [];
  world.isReadable = false;
  await queryAt(30, []);
  expect(world.cached).toEqual(['s3://small']);
  world.isReadable = true;
  await queryAt(60, []);
  expect(world.cached).toEqual([]);
});

it('lists neither the days between two files nor the times of uncommitted ones', async () => {
  const { ranges, queryAt } = setUp([]);
  const later = cold('s3://later', 2000);
  await queryAt(0, [old, later, hot]);
  await queryAt(30, []);
  expect(ranges).toEqual([old.times, later.times]);
});
