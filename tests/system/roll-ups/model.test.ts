// `SEED=n` replays a run. `SEEDS=n` runs that many seeds from it on, with more queries. `VERBOSE=1` shows the progress.
import { expect, it } from '@jest/globals';
import { runModel } from './model.ts';

const { SEED = '1', SEEDS, VERBOSE } = process.env;
const seeds = Array.from({ length: Number(SEEDS ?? 1) }, (_, i) => Number(SEED) + i);
const onProgress = (text: string) =>
  VERBOSE && process.stderr.write(`${process.cpuUsage().user / 1e6} CPU s: ${text}\n`);

it.each(seeds)(
  'has the same results with and without roll-ups, with the seed %d',
  async (seed) => {
    const flags = ['--querier-engine-threads-max=0'];
    const { problems } = await runModel({
      seed,
      hours: SEEDS ? 10 : 6,
      width: 1,
      rounds: SEEDS ? 3 : 1,
      eventsAtOnce: SEEDS ? 1 : 4,
      flags,
      onProgress,
    });
    expect(problems).toEqual([]);
  },
  300_000,
);
