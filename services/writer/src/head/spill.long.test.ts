import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, jest } from '@jest/globals';
import { headVersion } from '@signaldb/protocol';
import { MemoryBudget } from '@signaldb/runtime';
import { TableLayout } from '../columns/table-layout.ts';
import { askHotFiles, openStream } from '../testing/acceptor.ts';
import { openDuckDbReader } from '../testing/duckdb.ts';
import { openHarness } from '../testing/harness.ts';
import { pointSender } from '../testing/points.ts';

it('moves points to hot files while the object store is unavailable, and commits each once afterwards', async () => {
  const harness = await openHarness();
  const duckdb = await openDuckDbReader();
  try {
    const memory = new MemoryBudget({ services: ['writer'], bytesMax: 16 * 2 ** 20 });
    const { client } = await harness.start({ commitIntervalMs: undefined, cutIntervalMs: undefined } as never, {
      memory,
    });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const send = pointSender(stream);
    const startMs = Date.now() - 600_000;
    const scrape = (round: number) =>
      send(
        Array.from({ length: 2000 }, (_, pod) => ({
          labels: { __name__: 'm', pod: `${pod}` },
          samples: [[startMs + round, 1]],
        })),
      );
    await askHotFiles(client, { logs: { a: { epoch: 1, lsn: scrape(0) } }, batches: true, headVersion });
    harness.store.fail('refuse');
    // Three times the memory for points.
    const rounds = (3 * memory.part('writer.samples')) / (2000 * 24);
    let lsn = 1;
    while (lsn < rounds) lsn = scrape(lsn);
    await stream.acknowledged(lsn, 'memory');
    const listed = await askHotFiles(client, { logs: { a: { epoch: 1, lsn } }, batches: true, headVersion });
    expect(listed.files.length).toBeGreaterThan(0);
    expect([...listed.files, ...listed.batches].reduce((sum, { rows }) => sum + rows, 0)).toBe(2000 * lsn);
    harness.store.heal();
    stream.finish();
    await stream.acknowledged(lsn);
    const counts = 'SELECT count(*), count(DISTINCT ("metric.pod", time)) FROM FILES';
    expect(await duckdb.query(await harness.files('default', 'metrics_gauge'), counts)).toEqual([
      [`${2000 * lsn}`, `${2000 * lsn}`],
    ]);
  } finally {
    await duckdb.close();
    await harness.close();
  }
}, 120_000);

it('keeps points in the head if only their encoding has taken long', async () => {
  await using cleanUp = new AsyncDisposableStack();
  const harness = cleanUp.adopt(await openHarness(), (own) => own.close());
  const memory = new MemoryBudget({ services: ['writer'], bytesMax: 16 * 2 ** 20 });
  const { client } = await harness.start({ commitIntervalMs: undefined, cutIntervalMs: undefined } as never, {
    memory,
  });
  const send = pointSender(openStream(client, { logId: 'a', epoch: 1 }));
  const encoded = Promise.withResolvers<void>();
  let nowMs = performance.now();
  const { encodeHour } = TableLayout.prototype;
  cleanUp.defer(() => void jest.restoreAllMocks());
  cleanUp.defer(() => harness.store.heal());
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  jest.spyOn(TableLayout.prototype, 'encodeHour').mockImplementation(function (this: TableLayout, ...args) {
    nowMs += 15_000;
    harness.store.fail('refuse');
    return encodeHour.apply(this, args).finally(encoded.resolve);
  });
  const startMs = Date.now() - 600_000;
  const length = Math.round((0.9 * memory.part('writer.samples')) / 24);
  const samples = Array.from({ length }, (_, i) => [startMs + i, 1] as const);
  const lsn = send([{ labels: { __name__: 'm' }, samples }]);
  await encoded.promise;
  await sleep(2000); // Several ticks of the schedule.
  const listed = await askHotFiles(client, { logs: { a: { epoch: 1, lsn } }, batches: true, headVersion });
  expect([listed.files, listed.batches.map(({ rows }) => rows)]).toEqual([[], [length]]);
});
