import { it } from '@jest/globals';
import { compareRandomSearches } from '../testing/random-searches.ts';

it('agrees with the reference interpreter on many random queries over random traces', () =>
  compareRandomSearches({ rounds: Number(process.env.ROUNDS ?? 4), searches: 100 }));
