import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { tableFromArrays, tableToIPC } from 'apache-arrow';
import { StepBench } from '../testing/open-step.ts';

const ids = (...values: number[]) => tableFromArrays({ id: Int32Array.from(values) });
const twoBatches = ids(1, 2).concat(ids(3, 4, 5));

/** Reads a source to its end, in rounds of three rows. */
async function readAll(bench: StepBench, config: object, start?: string) {
  const source = await bench.one('sources', { type: 'file', config });
  const positions = [start];
  while ((await source.poll(positions.at(-1))) === 'ready')
    positions.push(await source.read({ from: positions.at(-1), to: undefined, rowsMax: 3 }, bench.emit));
  const rows = bench.take();
  return { source, positions, rows, ids: rows.map(({ id }) => Number(id)) };
}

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

  it('reads what the Parquet sink has flushed, which keeps event types inside its folder', async () => {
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

  it('continues with appended lines and later files, and refuses a replaced or an earlier one', async () => {
    await using bench = new StepBench();
    bench.write('in/part-9.csv', 'id\n1\n');
    const position = (await readAll(bench, { path: 'in' })).positions.at(-1);
    bench.write('in/part-9.csv', 'id\n1\n2\n');
    bench.write('in/part-10.csv', 'id\n3\n');
    bench.write('in/_part-11.csv', 'id\n4\n');
    expect((await readAll(bench, { path: 'in' }, position)).ids).toEqual([2, 3]);
    bench.write('in/part-9.csv', 'id\n7\n8\n');
    await expect(readAll(bench, { path: 'in' }, position)).rejects.toThrow('in/part-9.csv has changed');
    bench.write('in/part-9.csv', 'id\n1\n');
    bench.write('in/part-1.csv', 'id\n0\n');
    await expect(readAll(bench, { path: 'in' }, position)).rejects.toThrow(
      'a new file has a name before in/part-9.csv',
    );
  });

  it('refuses the rest of a line that it has read, and a file that it cannot inspect', async () => {
    await using bench = new StepBench();
    bench.write('in/a.csv', 'id\n12');
    const position = (await readAll(bench, { path: 'in' })).positions.at(-1);
    bench.write('in/a.csv', 'id\n12\n3\n');
    expect((await readAll(bench, { path: 'in' }, position)).ids).toEqual([3]);
    bench.write('in/a.csv', 'id\n123\n');
    await expect(readAll(bench, { path: 'in' }, position)).rejects.toThrow('before it was complete');
    symlinkSync('b.csv', join(bench.dir, 'in/b.csv'));
    await expect(readAll(bench, { path: 'in' })).rejects.toThrow(/ELOOP.*b\.csv/);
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
    ['a.csv', 'a,b\n1,2\n3\n4,5\n', 'different numbers of fields'],
    ['a.csv', 'Report,,\na,b,c\n1,2,3\n', 'Set config.skip_lines'],
    ['a.parquet', 'text', "a.parquet can't be read"],
    ['a.arrow', tableToIPC(twoBatches, 'file').subarray(0, 300), 'incomplete'],
    ['a.txt', 'text', 'Set config.format'],
    ['a.csv', '', 'no file with data matches'],
  ])('refuses a damaged %s', async (path, content, message) => {
    await using bench = new StepBench();
    bench.write(path, content);
    await expect(readAll(bench, { path })).rejects.toThrow(message);
  });
});
