import { availableParallelism } from 'node:os';
import { zstdCompressSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { BackgroundZstd } from './background-zstd.ts';

const size = 100_000;
const pageOf = (text: string, length = size) => Buffer.alloc(length, text);
const frame = zstdCompressSync(pageOf('line '));

async function decompressed(input: Buffer): Promise<Buffer | undefined> {
  using job = BackgroundZstd.start(input, size)!;
  const output = await job.result();
  return output && Buffer.from(output);
}

it('works in the background only if there is a second core', async () => {
  using _ = jest.spyOn(performance, 'now').mockReturnValue(1e9);
  using job = BackgroundZstd.start(frame, size);
  expect((await job?.result())?.length).toBe(availableParallelism() > 1 ? size : undefined);
});

(availableParallelism() > 1 ? describe : describe.skip)('with several cores', () => {
  let nowMs = 0;
  beforeEach(() => {
    // Earlier tests of this process may have caused a pause.
    nowMs = performance.now() + 1e6;
    jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  });
  afterEach(() => void jest.restoreAllMocks());

  it('decompresses a few pages at once, each into memory that it uses again', async () => {
    const start = (text: string) => BackgroundZstd.start(zstdCompressSync(pageOf(text)), size);
    const jobs = [...'abcde'].map(start);
    const outputs = await Promise.all(jobs.map((job) => job?.result()));
    expect(outputs.map((output) => output?.toString('latin1', size - 1))).toEqual([...'abcd', undefined]);
    jobs[0]![Symbol.dispose]();
    using next = start('f')!;
    expect((await next.result())!.buffer).toBe(outputs[0]!.buffer);
    for (const job of jobs.slice(1)) job?.[Symbol.dispose]();
  });

  it('gives nobody the memory of an abandoned page before that is done', async () => {
    const abandoned = BackgroundZstd.start(frame, size)!;
    abandoned[Symbol.dispose]();
    using next = BackgroundZstd.start(frame, size)!;
    expect(next === abandoned).toBe(false);
    await Promise.all([abandoned.result(), next.result()]);
  });

  it.each([
    ['is cut short', frame.subarray(0, -3)],
    ['is damaged', Buffer.from(frame).fill(255, 4, 12)],
    ['is shorter', zstdCompressSync(pageOf('a', size - 1))],
    ['is longer', zstdCompressSync(pageOf('a', 50 * size))],
    ['has further bytes', Buffer.concat([frame, Buffer.from('more')])],
  ])('has no result for a frame that %s, and then goes on', async (_, input) => {
    expect(await decompressed(input)).toBeUndefined();
    expect((await decompressed(frame))?.equals(pageOf('line '))).toBe(true);
  });
});
