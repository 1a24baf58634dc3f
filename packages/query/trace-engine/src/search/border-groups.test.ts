import { expect, it } from '@jest/globals';
import type { RowGroup } from '@signaldb/columns';
import { spanGroup } from '../run/span-group.ts';
import { TenantSpans } from '../run/tenant-spans.ts';
import { borderGroups } from './border-groups.ts';

const minute = 60_000_000_000n;

/** A large group of which only the bounds and the fingerprints are known. */
function groupOf(key: string, start: bigint, longest: bigint, fingerprints: number[]) {
  const range = (path: string) =>
    path === 'start_time' ? { min: start * minute, max: (start + 1n) * minute } : { min: 0n, max: longest * minute };
  const rows = { rows: 100_000, range } as RowGroup;
  return spanGroup(key, rows, { fingerprints: async () => Uint32Array.from(fingerprints) });
}

it('a long span adds the groups of its own trace, and not all groups of its hours', async () => {
  const groups = [
    groupOf('long span', 0n, 600n, [1]),
    groupOf('its child', 200n, 0n, [1]),
    groupOf('equal fingerprint by chance', 300n, 0n, [2]),
    groupOf('just before', 537n, 0n, [3]),
    groupOf('within', 570n, 0n, [2, 3]),
  ];
  const times = { min: 540n * minute, max: 600n * minute };
  const found = await borderGroups(new TenantSpans({ groups }), times, undefined);
  expect(found.map(({ key }) => key).sort()).toEqual(['its child', 'just before', 'long span']);
});
