import { expect, it } from '@jest/globals';
import { type Metrics, parseMetricsQuery } from '@signaldb/traceql';
import type { BlockUse, FoundBlocks } from '../summary/find-blocks.ts';
import { countsTraffic, withFewerExemplars } from './use-summaries.ts';

it.each([
  [1e6, 4n, '111111'],
  [1e6, 12n, '001001'],
  [1e6, 1000n, '000001'],
  [1000, 1000n, '111111'],
])('of files with %d spans and windows of %d files, a count takes the exemplars %s', (rows, window, expected) => {
  const files = [...expected].map((_, i) => ({
    file: { rows, times: { min: BigInt(i) } },
    blocks: [{ parts: ['cells', 'exemplars'] }],
  }));
  const read = withFewerExemplars(files as unknown as FoundBlocks<BlockUse>[], window);
  expect(read.map(({ blocks }) => blocks[0]!.parts.length - 1).join('')).toBe(expected);
});

it.each([
  ['{ kind = server } | rate() by (name)', true],
  ['{ status = error } | rate()', false],
  ['{} | rate() by (span.http.response.status_code)', false],
  ['{} | max_over_time(duration)', false],
])('%s does with fewer exemplars: %s', (query, expected) => {
  expect(countsTraffic(parseMetricsQuery(query).series as Metrics)).toBe(expected);
});
