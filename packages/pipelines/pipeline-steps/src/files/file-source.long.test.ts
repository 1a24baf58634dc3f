import { appendFileSync, copyFileSync, readdirSync, renameSync, rmSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { tableFromArrays, tableToIPC } from 'apache-arrow';
import { StepBench } from '../testing/open-step.ts';
import { hasReadFiles } from './file-position.ts';
import { trackedFilesMax } from './track-files.ts';

const ids = (...values: number[]) => tableFromArrays({ id: Int32Array.from(values) });
const twoBatches = ids(1, 2).concat(ids(3, 4, 5));

/** Reads a source to its end, in rounds of three rows. */
async function readAll(bench: StepBench, config: object, start?: string, rowsMax = 3) {
  const source = await bench.one('sources', { type: 'file', config });
  const positions = [start];
  while ((await source.poll(positions.at(-1))) === 'ready')
    positions.push(await source.read({ from: positions.at(-1), to: undefined, rowsMax }, bench.emit));
  const rows = bench.take();
  return { source, positions, rows, ids: rows.map(({ id }) => Number(id)) };
}

/** Each call of `next` reads what is new, as after a restart. */
function follower(bench: StepBench, config: object, start?: string) {
  let position = start;
  return async () => {
    const { positions, ids } = await readAll(bench, config, position, 1000);
    position = positions.at(-1);
    return ids;
  };
}

const lines = (...values: number[]) => values.map((id) => `{"id":${id}}\n`).join('');

describe('the file source', () => {
  it.each([
    ['a[1].csv', 'id\n1\n2\n3\n4\n5\n'],
    ['a.jsonl.gz', gzipSync([1, 2, 3, 4, 5].map((id) => `{"id":${id}}\n`).join(''))],
    ['a.arrow', tableToIPC(twoBatches, 'file')],
    ['a.arrows', tableToIPC(twoBatches, 'stream')],
  ])('reads %s, and each range again', async (path, content) => {
    await using bench = new StepBench();
    bench.write(path, content);
    const { source, positions, ids } = await readAll(bench, { path });
    expect(ids).toEqual([1, 2, 3, 4, 5]);
    for (const round of [1, 0])
      await source.read({ from: positions[round], to: positions[round + 1], rowsMax: 1 }, bench.emit);
    expect(bench.take().map(({ id }) => Number(id))).toEqual([4, 5, 1, 2, 3]);
  });

  it('reads what the Parquet sink has flushed, which keeps event types inside its directory', async () => {
    await using bench = new StepBench();
    const sink = await bench.one('sinks', {
      type: 'parquet',
      config: { path: 'out', arrow: { compression: 'brotli' } },
    });
    for (const rows of twoBatches.batches) await sink.write({ eventType: '../up', rows });
    await sink.flush(bench.emit);
    expect(readdirSync(join(bench.dir, 'out'))).toEqual(['-.-up']);
    expect((await readAll(bench, { path: 'out' })).ids).toEqual([1, 2, 3, 4, 5]);
  });

  it('continues with lines that are appended to any file, and with files of any name', async () => {
    await using bench = new StepBench();
    const next = follower(bench, { path: 'in' });
    bench.write('in/part-10.csv', 'id\n2\n');
    bench.write('in/part-9.csv', 'id\n1\n');
    bench.write('in/_part-11.csv', 'id\n0\n');
    expect(await next()).toEqual([1, 2]);
    bench.write('in/part-9.csv', 'id\n1\n4\n');
    bench.write('in/part-1.csv', 'id\n3\n');
    rmSync(join(bench.dir, 'in/part-10.csv'));
    expect(await next()).toEqual([3, 4]);
    bench.write('in/part-10.csv', 'id\n5\n');
    expect(await next()).toEqual([5]);
    bench.write('in/part-9.csv', 'id\n7\n8\n9\n');
    await expect(next()).rejects.toThrow('in/part-9.csv has changed');
  });

  it('reads no file twice whose volume was unavailable', async () => {
    await using bench = new StepBench();
    const next = follower(bench, { path: 'in', watch: true });
    bench.write('in/a.jsonl', lines(1));
    expect(await next()).toEqual([1]);
    renameSync(join(bench.dir, 'in'), join(bench.dir, 'away'));
    expect(await next()).toEqual([]);
    renameSync(join(bench.dir, 'away'), join(bench.dir, 'in'));
    expect(await next()).toEqual([]);
  });

  it.each<[string, (path: string, bench: StepBench) => void]>([
    ['renamed', (path) => renameSync(path, `${path}.1`)],
    ['renamed within the pattern', (path) => renameSync(path, path.replace('app', 'app-1'))],
    ['copied and truncated', (path) => copyFileSync(path, `${path}.1`)],
    ['compressed', (_, bench) => bench.write('in/app.jsonl.1.gz', gzipSync(lines(1, 2, 3)))],
  ])('reads each line once of a file that rotation has %s', async (_, rotate) => {
    await using bench = new StepBench();
    const next = follower(bench, { path: 'in' });
    bench.write('in/app.jsonl', lines(1, 2));
    expect(await next()).toEqual([1, 2]);
    bench.write('in/app.jsonl', lines(1, 2, 3));
    rotate(join(bench.dir, 'in/app.jsonl'), bench);
    bench.write('in/app.jsonl', lines(4, 5, 6, 7));
    expect((await next()).sort()).toEqual([3, 4, 5, 6, 7]);
    expect(await next()).toEqual([]);
  });

  it('follows a file that was compressed a moment ago, and so has to wait', async () => {
    await using bench = new StepBench();
    const next = follower(bench, { path: 'in', watch: true });
    bench.write('in/app.jsonl', lines(1));
    expect(await next()).toEqual([1]);
    bench.write('in/app.jsonl.gz', gzipSync(lines(1, 2)));
    rmSync(join(bench.dir, 'in/app.jsonl'));
    const early = await next();
    utimesSync(join(bench.dir, 'in/app.jsonl.gz'), 0, 0);
    expect([...early, ...(await next())]).toEqual([2]);
  });

  it('goes on when rotation deletes its oldest file, and gives its name to the next', async () => {
    await using bench = new StepBench();
    const [next, path] = [follower(bench, { path: 'app.log*', format: 'jsonl' }), join(bench.dir, 'app.log')];
    for (const id of [1, 2, 3, 4, 5]) {
      if (id > 2) renameSync(`${path}.1`, `${path}.2`);
      if (id > 1) renameSync(path, `${path}.1`);
      bench.write('app.log', lines(id));
      expect(await next()).toEqual([id]);
    }
  });

  it('reads nothing of the wrong file if rotation follows the listing', async () => {
    await using bench = new StepBench();
    bench.write('a.jsonl', lines(1, 2));
    const from = (await readAll(bench, { path: 'a.jsonl' })).positions.at(-1);
    bench.write('a.jsonl', lines(1, 2, 3));
    const source = await bench.one('sources', { type: 'file', config: { path: 'a.jsonl' } });
    await source.poll(from);
    renameSync(join(bench.dir, 'a.jsonl'), join(bench.dir, 'a.jsonl.1'));
    bench.write('a.jsonl', lines(4, 5, 6));
    const round = await source.read({ from, to: undefined, rowsMax: 9 }, bench.emit).catch(() => from);
    expect((await readAll(bench, { path: 'a.jsonl' }, round)).ids.sort()).toEqual([3, 4, 5, 6]);
  });

  it('reads no row twice of an export that empties its file and writes it again', async () => {
    await using bench = new StepBench();
    const next = follower(bench, { path: 'a.jsonl', watch: true });
    const first = (count: number) => lines(...Array(count).keys());
    bench.write('a.jsonl', first(3000));
    expect(await next()).toHaveLength(3000);
    bench.write('a.jsonl', '');
    expect(await next()).toEqual([]);
    bench.write('a.jsonl', first(2000));
    await expect(next()).rejects.toThrow('a.jsonl has changed');
    bench.write('a.jsonl', first(3001));
    expect(await next()).toEqual([3000]);
  });

  it('reads the whole lines of a file that is being written, and its last line when it is quiet', async () => {
    await using bench = new StepBench();
    const [next, path] = [follower(bench, { path: 'a.csv', watch: true }), join(bench.dir, 'a.csv')];
    bench.write('a.csv', 'id\n1\n');
    expect(await next()).toEqual([1]);
    appendFileSync(path, '2\n3');
    expect(await next()).toEqual([2]);
    appendFileSync(path, '4\n5');
    expect(await next()).toEqual([34]);
    utimesSync(path, 0, 0);
    expect(await next()).toEqual([5]);
    appendFileSync(path, '6\n7\n');
    expect(await next()).toEqual([7]);
    expect(bench.rejected).toMatchObject([{ reason: expect.stringContaining('line 5: it continues a line') }]);
  });

  it('sums up older files in its position, and still finds a late one', async () => {
    await using bench = new StepBench();
    const next = follower(bench, { path: 'in' });
    for (let id = 1; id <= trackedFilesMax + 20; id++) bench.write(`in/${2 * id}.csv`, 'id\n');
    await next();
    bench.write('in/3.csv', 'id\n3\n');
    expect(await next()).toEqual([3]);
    rmSync(join(bench.dir, 'in/2.csv'));
    expect(await next()).toEqual([]);
    rmSync(join(bench.dir, 'in/4.csv'));
    bench.write('in/5.csv', 'id\n5\n');
    await expect(next()).rejects.toThrow('in/5.csv is new or has changed');
  }, 60_000);

  it('continues from a position of version 1, and reads its last round again', async () => {
    await using bench = new StepBench();
    bench.write('in/a.csv', 'id,x\n0,0\n');
    bench.write('in/b.csv', 'id,x\n1,0\n\n,\n2,0\n3,0\n');
    const file = { name: 'in/b.csv', bytes: 20, hash: '5lICzsNv0ajQ', earlier: 1 };
    const [from, to] = [2, 3].map((rows) => JSON.stringify({ ...file, rows, isAtEnd: false }));
    const { source, ids } = await readAll(bench, { path: 'in' }, to);
    expect(ids).toEqual([3]);
    await source.read({ from, to, rowsMax: 1 }, bench.emit);
    expect(bench.take()).toEqual([{ id: 2, x: 0 }]);
    expect(await hasReadFiles({ config: { path: 'in' } }, bench.dir, [to!])).toBe(true);
    expect(await hasReadFiles({ config: { path: 'in/a.csv' } }, bench.dir, [to!])).toBe(false);
  });

  it('fails for a file that it cannot inspect', async () => {
    await using bench = new StepBench();
    bench.write('in/a.csv', 'id\n1\n');
    symlinkSync('b.csv', join(bench.dir, 'in/b.csv'));
    await expect(readAll(bench, { path: 'in' })).rejects.toThrow(/ELOOP.*b\.csv/);
  });

  it('gives all files the same types', async () => {
    await using bench = new StepBench();
    for (const [i, value] of ['', '5', '', '7.5'].entries()) bench.write(`in/${i}.csv`, `id,x\n${i},${value}\n`);
    const source = await bench.one('sources', { type: 'file', config: { path: 'in' } });
    await source.read({ from: undefined, to: undefined, rowsMax: 100 }, bench.emit);
    expect(bench.emitted.map(({ rows }) => String(rows.schema.fields[1]!.type))).toEqual(Array(4).fill('Float64'));
  });

  it('has eight files open within the memory that all steps share', async () => {
    await using bench = new StepBench();
    bench.write('a.csv', `id\n${'1234567\n'.repeat(10_000)}`);
    bench.write('a.jsonl', '{"id":1}\n'.repeat(10_000));
    for (let i = 0; i < 8; i++) {
      const source = await bench.one('sources', { type: 'file', config: { path: i % 2 ? 'a.csv' : 'a.jsonl' } });
      await source.poll(undefined);
      await source.read({ from: undefined, to: undefined, rowsMax: 1 }, bench.emit);
    }
    expect(bench.take()).toHaveLength(8);
  });

  it('keeps ambiguous dates and leading zeros as text', async () => {
    await using bench = new StepBench();
    bench.write('a.csv', 'day;zip\n01/02/2024;01234\n');
    expect((await readAll(bench, { path: 'a.csv' })).rows).toEqual([{ day: '01/02/2024', zip: '01234' }]);
  });

  it('converts the columns that the step names', async () => {
    await using bench = new StepBench();
    bench.write('a.jsonl', '{"at":"2024-03-25T10:00:00.123+02:00"}');
    const { rows } = await readAll(bench, { path: 'a.jsonl', columns: { at: 'TIMESTAMPTZ' } });
    expect(rows).toEqual([{ at: '2024-03-25T08:00:00.123Z' }]);
  });

  it.each([
    ['a.csv', Buffer.from('a\n\xcf\xf0\xe8\xe2\xe5\xf2\n', 'latin1'), 'Set config.encoding'],
    [
      'a.csv',
      Buffer.from('note\nthe server \xd1\xe5\xf0\xe2\xe5\xf0 is down in the morning\n', 'latin1'),
      'Set config.encoding',
    ],
    ['a.csv', Buffer.from('\xff\xfe\0\0a\0\0\0', 'latin1'), 'UTF-32'],
    ['a.csv', 'PK\x03\x04', 'workbook'],
    ['a.csv.gz', gzipSync('a\n1\n').subarray(0, 15), "a.csv.gz can't be read"],
    ['a.parquet', 'text', "a.parquet can't be read"],
    ['a.arrow', tableToIPC(twoBatches, 'file').subarray(0, 300), 'incomplete'],
    ['a.txt', 'text', 'Set config.format'],
    ['a.csv', '', 'no file with data matches'],
  ])('rejects a damaged %s', async (path, content, message) => {
    await using bench = new StepBench();
    bench.write(path, content);
    await expect(readAll(bench, { path })).rejects.toThrow(message);
  });
});
