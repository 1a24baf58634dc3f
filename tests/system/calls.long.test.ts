// The roll-up of calls, from maintenance to the querier.
import { expect, it } from '@jest/globals';
import { createLogger } from '@signaldb/runtime';
import { epochNs, tracesOf } from '../../services/querier/src/testing/spans.ts';
import { TestQuerier } from '../../services/querier/src/testing/test-querier.ts';
import { TestWorld } from '../../services/querier/src/testing/test-world.ts';
import { maintainTables, writerConfig } from '../../services/writer/src/index.ts';

const hourNs = 3_600_000_000_000n;
const hours = 34;
const start = epochNs - (epochNs % hourNs);
const end = start + BigInt(hours + 2) * hourNs;

/** Each call begins in the hour before that of the called span. */
const atHour = (hour: number) => start + BigInt(hour + 1) * hourNs - epochNs;
const caller = (hour: number) => ({ trace: `a${hour}`, id: '1', service: 'web', at: atHour(hour) - 5n });
const called = (hour: number) => ({ trace: `a${hour}`, id: '2', parent: '1', service: 'cart', at: atHour(hour) + 5n });

it('counts calls across hours, also after a late parent and under selectors', async () => {
  const world = await TestWorld.open();
  const querier = new TestQuerier(world, { engineThreadsMax: 0 });
  await using _ = { [Symbol.asyncDispose]: () => querier.close().then(() => world.close()) };
  async function rollUp(): Promise<void> {
    await world.commit();
    await world.forgetHot();
    await maintainTables({
      config: writerConfig.parse({ encoderThreads: 0, deleteGraceMs: 0 }),
      ...{ catalog: world.catalog, store: world.store, logger: createLogger({ level: 'silent' }) },
      ...{ signal: new AbortController().signal, now: () => Number(end / 1_000_000n), isDryRun: false },
      steps: ['trace-index', 'roll-ups'],
      report: ({ error }) => expect(error).toBeUndefined(),
    });
  }
  /** The calls of all hours, and those of the rolled-up ones. */
  const counts = (selector?: string) =>
    Promise.all(
      [true, false].map(async (scan) => {
        const q = `{ parent.resource.service.name = "web" } | count_over_time() with(scan=${scan})`;
        const access = selector === undefined ? {} : { restrictions: [{ tenant: 'default', selectors: [selector] }] };
        const { rows } = await querier.get({ kind: 'metrics', q, start, end, limit: 10, exemplars: 0, ...access });
        return [...(rows[0]!.samples as Iterable<number>)][0];
      }),
    );

  const all = [...Array(hours).keys()];
  await world.write('traces', tracesOf([...all.filter((hour) => hour !== 9).map(caller), ...all.map(called)]));
  await rollUp();
  expect(await counts()).toEqual([hours - 1, hours - 1]);
  await world.write('traces', tracesOf([caller(9)]));
  expect(await counts()).toEqual([hours, hours]);
  await rollUp();
  expect(await counts('{service_name=~"web|cart"}')).toEqual([hours, hours]);
  expect(await counts('{service_name="cart"}')).toEqual([0, 0]);
});
