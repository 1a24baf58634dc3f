import { it } from '@jest/globals';
import { runBackupModel } from '../testing/backup-model.ts';

const seeds = process.env.SEED
  ? [Number(process.env.SEED)]
  : Array.from({ length: Number(process.env.SEEDS ?? 6) }, (_, i) => i + 2);

it.each(seeds)(
  'each backup that reports success restores its rows exactly: SEED=%i',
  (seed) => runBackupModel(seed, 25),
  120_000,
);
