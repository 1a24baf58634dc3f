import { it } from '@jest/globals';
import { compareRandomSearches } from '../testing/random-searches.ts';

it('agrees with the reference interpreter on random queries over random traces', () =>
  compareRandomSearches({ rounds: 2, searches: 30 }));
