import { beforeEach, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import { allTime } from '@signaldb/query-kit/time';
import type { SandboxResult } from '@signaldb/sql-sandbox';
import { Field, Int32, Schema, Uint32, vectorFromArray } from 'apache-arrow';
import type { LocalFile } from '../files/file-access.ts';
import type { KeptRows } from '../files/row-marks.ts';
import type { DeletedRows, TableFile } from '../files/table-file.ts';
import type { TableRows } from './current-rows.ts';
import { KeptRowsBuilder } from './kept-rows.ts';
import { RowMarker } from './row-marker.ts';

const gone: DeletedRows = { uri: 'deletes', bytes: 1 };

function fileOf(uri: string, rows: number, deletes: readonly DeletedRows[] = []): LocalFile {
  const file = {
    source: { kind: 'object', uri },
    rows,
    bytes: 1,
    times: allTime,
    hasTraceFilter: false,
    deletes,
  } as const;
  return { file, path: uri, info: { rows, columns: new Map() } };
}

const tableOf = (rows: number, ...more: readonly LocalFile[]): TableRows => ({
  files: [fileOf('a', rows, [gone]), fileOf('b', rows), ...more],
  deletes: new Map([[gone, fileOf('deletes', 1)]]),
  keys: { uuid: 'table', columns: ['id'], isContested: false },
});

/** A file with rows that were accepted at a time. */
const acceptedAt = (time: bigint, local: LocalFile): LocalFile => ({
  ...local,
  info: { ...local.info, versionTimes: { min: time, max: time } },
});

function hotFileOf(name: string, rows: number): LocalFile {
  const local = fileOf(name, rows);
  return { ...local, file: { ...local.file, source: { kind: 'hot', name, path: name, location: '' } } };
}

const schema = new Schema([new Field('file', new Int32(), true), new Field('pos', new Uint32(), true)]);

/** The numbers of the rows that were left out, by file. */
let marked: Map<string, number[]>;
let canMark: boolean;
let searches: number;
beforeEach(() => {
  marked = new Map();
  canMark = true;
  searches = 0;
});

const open = {
  read: () => Promise.reject(new Error('there are no files')),
  canMark: async () => canMark,
  async markRows({ source }: TableFile, { bits }: KeptRows): Promise<string | undefined> {
    const left = [...bits].flatMap((byte, i) =>
      [0, 1, 2, 3, 4, 5, 6, 7].flatMap((bit) => (byte & (1 << bit) ? [] : [8 * i + bit])),
    );
    marked.set(source.kind === 'object' ? source.uri : '', left);
    return 'marks';
  },
};

/** Finds two rows of the first file, and one that doesn't exist. */
const sandbox = {
  async query(_setup: unknown, _sql: string, _params: unknown, signal: AbortSignal): Promise<SandboxResult> {
    searches++;
    await new Promise((resolve) => setImmediate(resolve));
    signal.throwIfAborted();
    const columns = [vectorFromArray([0, 0, 0], new Int32()), vectorFromArray([7, 12, 4_000_000], new Uint32())];
    const batch = recordBatchOf(
      schema,
      columns.map((column) => column.data[0]!),
      3,
    );
    return {
      schema,
      statementType: 'SELECT',
      inspected: [],
      batches: (async function* () {
        yield batch;
      })(),
    };
  },
};
const { signal } = new AbortController();
/** There are no files for indexes. */
const withJoins = () => new RowMarker({ isWorthwhile: () => false, withoutReplaced: async () => undefined });

it('marks the rows of files that have deleted ones, and looks for them once', async () => {
  const marker = new RowMarker();
  const table = tableOf(200_000);
  for (let i = 0; i < 2; i++) {
    const marks = await marker.mark(open, table, [], { sandbox, signal });
    expect([...marks!.columns]).toEqual([
      [table.files[0], 'marks'],
      [table.files[1], undefined],
    ]);
  }
  expect([...marked]).toEqual([['a', [7, 12]]]);
  expect(searches).toBe(1);
});

it('marks only committed files until several queries read the same uncommitted ones', async () => {
  const marker = withJoins();
  const steps = [];
  for (const name of ['first', 'second', 'second', 'second', 'third', 'fourth', '', '', 'fifth']) {
    const hot = name === '' ? [] : [hotFileOf(name, 100)];
    const marks = await marker.mark(open, tableOf(200_000, ...hot), [], { sandbox, signal });
    steps.push([name, marks!.columns.size, searches]);
  }
  expect(steps).toEqual([
    ['first', 2, 1],
    ['second', 2, 1],
    ['second', 3, 2],
    ['second', 3, 2],
    ['third', 3, 3], // Several queries have read the rows before this change.
    ['fourth', 2, 3],
    ['', 2, 3],
    ['', 2, 3],
    ['fifth', 3, 4],
  ]);
});

it('leaves out the rows that uncommitted ones replace from the second query after a write on', async () => {
  let found: number[] | undefined = [3];
  const marker = new RowMarker({
    isWorthwhile: () => true,
    withoutReplaced: async (_, files, kept) => {
      const rows = new KeptRowsBuilder(files, kept);
      for (const row of found ?? []) rows.remove(0, row);
      return found && rows.build();
    },
  });
  const steps = [];
  for (const name of ['', 'first', 'second', 'second', 'third']) {
    if (name === 'third') found = undefined; // The keys can't be compared.
    const hot = name === '' ? [] : [hotFileOf(name, 100)];
    const marks = await marker.mark(open, tableOf(200_000, ...hot), [], { sandbox, signal });
    steps.push([name, marks!.areReplacedLeftOut, marks!.columns.size, marked.get('a')]);
  }
  expect(steps).toEqual([
    ['', false, 2, [7, 12]],
    ['first', false, 2, [7, 12]],
    ['second', true, 2, [3, 7, 12]],
    ['second', true, 2, [3, 7, 12]],
    ['third', false, 3, [7, 12]],
  ]);
  expect(searches).toBe(2); // The deleted rows, and those that are replaced by the third write.
});

it.each([
  ['many uncommitted rows', tableOf(200_000, hotFileOf('hot', 100_000))],
  [
    'many committed rows that may be newer',
    {
      ...tableOf(200_000, acceptedAt(2n, fileOf('c', 100_000)), acceptedAt(1n, hotFileOf('hot', 100))),
      keys: { uuid: 'table', columns: ['id'], isContested: true },
    },
  ],
])('marks all files at once if there are %s', async (_, table) => {
  const marks = await withJoins().mark(open, table, [], { sandbox, signal });
  expect(marks!.columns.size).toBe(table.files.length);
});

it('does not mark small tables, or files that can not be marked', async () => {
  const marker = new RowMarker();
  expect(await marker.mark(open, tableOf(100), [], { sandbox, signal })).toBeUndefined();
  canMark = false;
  expect(await marker.mark(open, tableOf(200_000), [], { sandbox, signal })).toBeUndefined();
  expect(searches).toBe(0);
});

it('continues for other queries if the one that searches is stopped', async () => {
  const marker = new RowMarker();
  const stopped = new AbortController();
  const first = marker.mark(open, tableOf(200_000), [], { sandbox, signal: stopped.signal });
  const second = marker.mark(open, tableOf(200_000), [], { sandbox, signal });
  await new Promise((resolve) => process.nextTick(resolve));
  stopped.abort(new Error('stopped'));
  await expect(first).rejects.toThrow('stopped');
  expect((await second)!.columns.size).toBe(2);
  expect(searches).toBe(2);
});
