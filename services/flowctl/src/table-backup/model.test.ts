import { it } from '@jest/globals';
import { runBackupModel } from '../testing/backup-model.ts';

const seeds = process.env.SEED ? [Number(process.env.SEED)] : [1];

it.each(seeds)(
  'each backup that reports success restores its rows exactly: SEED=%i',
  (seed) => runBackupModel(seed, 10),
  120_000,
);
