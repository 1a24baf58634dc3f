import { hash } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { rollUpFileOf } from '@signaldb/log-engine/testing/store-lines';
import { type ByteReader, ParquetError } from '@signaldb/parquet';
import type { PackedRows } from '@signaldb/parquet/thread';
import { signalSideFiles } from '@signaldb/side-files';
import { FileJobs } from './file-jobs.ts';
import { buildSideFilesOfLogs, kinds } from './kinds.ts';
import { mergeSideFiles } from './merge.ts';

it('leaves out a side file that cannot be built, or that a part lacks or has damaged', async () => {
  const junk = new Uint8Array(20);
  const packed = { rows: 1, columns: undefined } as unknown as PackedRows;
  expect(await signalSideFiles.buildOfRows({ packed, rowGroups: [Int32Array.of(0)] }, ['wordIndex'])).toEqual({});
  expect(await mergeSideFiles([{ sideFiles: {}, firstRowGroup: 0 }])).toEqual({});
  expect(await mergeSideFiles([{ sideFiles: { wordIndex: junk }, firstRowGroup: 0 }])).toEqual({});
});

it('builds the same side files of logs together as one by one, and reads the lines once', async () => {
  const lineOf = (i: number) => [1_767_225_600_000_000_000n + BigInt(i), `paid ${hash('sha512', `${i}`)}`] as const;
  const entries = Array.from({ length: 10_000 }, (_, i) => lineOf(i));
  const data = (await rollUpFileOf([{ labels: { app: 'shop' }, entries }])).data;
  let bytesRead = 0;
  const file: ByteReader = {
    size: data.size,
    read(start, end) {
      bytesRead += end - start;
      return data.read(start, end);
    },
  };
  const build = (name: string) => kinds[name]!.build(data, 'logs', data);
  const expected = { wordIndex: await build('wordIndex'), logSummary: await build('logSummary') };
  expect(await buildSideFilesOfLogs(file)).toEqual(expected);
  expect(bytesRead).toBeLessThan(1.5 * data.size);
});

it('passes on the errors of jobs, and runs another one after an aborted one', async () => {
  const jobs = new FileJobs({ hasThread: true });
  const order = { seriesBy: [], time: 'time' };
  const sort = (path: string, signal = new AbortController().signal) =>
    jobs.run('sort', { folder: '', sorted: [], unsorted: [path], columns: [], order, bytesMax: 1 }, signal);
  try {
    const abort = new AbortController();
    const aborted = sort(import.meta.filename, abort.signal);
    abort.abort(new Error('stopped'));
    await expect(aborted).rejects.toThrow('stopped');
    await expect(sort(import.meta.filename)).rejects.toThrow(ParquetError);
    await expect(sort(`${import.meta.filename}.missing`)).rejects.toMatchObject({ code: 'ENOENT', syscall: 'stat' });
  } finally {
    await jobs.close();
  }
});

it('keeps its thread from one round to the next', async () => {
  const jobs = new FileJobs({ hasThread: true });
  const job = { folder: '', sorted: [], unsorted: [], columns: [], order: { seriesBy: [], time: 'time' }, bytesMax: 1 };
  let threads = 0;
  const count = () => threads++;
  process.on('worker', count);
  try {
    for (let round = 0; round < 2; round++) {
      await jobs.run('sort', job, new AbortController().signal);
      await jobs.closeIfIdle();
    }
    expect(threads).toBe(1);
  } finally {
    process.off('worker', count);
    await jobs.close();
  }
});
