import { expect, it } from '@jest/globals';
import { PlacesOfTenants } from './places-of-tenants.ts';
import type { SpanGroup } from './span-group.ts';
import { TooManyTracesError } from './trace-places.ts';

const tracesOfGroup = 1000;
const bytesMax = 200_000;

/** A group with as many traces as it takes. The names of groups are unique over all tenants, as those of files are. */
const group = (key: string, traces = tracesOfGroup): SpanGroup =>
  ({ key, fingerprints: async () => Uint32Array.from({ length: traces }, (_, i) => i + 1) }) as unknown as SpanGroup;

it('keeps the places of many tenants within one limit', async () => {
  const places = new PlacesOfTenants({ bytesMax });
  for (let tenant = 0; tenant < 100; tenant++) {
    (await places.of(`tenant ${tenant}`).use([group(`${tenant}`)])).release();
    expect(places.bytes).toBeLessThanOrEqual(bytesMax);
  }
  expect(places.bytes).toBeGreaterThan(bytesMax / 2);
  expect([places.of('tenant 0').isEmpty, places.of('tenant 99').isEmpty]).toEqual([true, false]);
});

it('never forgets what a query uses, and rejects another one instead', async () => {
  const places = new PlacesOfTenants({ bytesMax });
  const used = group('used', 4000);
  const running = await places.of('a').use([used]);
  await expect(places.of('b').use([group('b', 4000)])).rejects.toThrow(TooManyTracesError);
  expect(running.groupsOf(1)).toEqual([used]);
  running.release();
  (await places.of('b').use([group('b', 4000)])).release();
  expect(places.of('a').isEmpty).toBe(true);
});
