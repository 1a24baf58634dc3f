import { expect, test } from '@jest/globals';
import { TenantWatermarks } from '@signaldb/rules';
import type { RulesHost } from './rules-host.ts';
import { WatermarkPoller } from './watermark-poller.ts';

const startMs = 1e12;

test('a response that is read after the runner has stood still does not make old rows look fresh', async () => {
  let nowMs = startMs;
  let stillMs = 0;
  // A sender delivers once a second, and stops after a minute. The cursor is the number of deliveries.
  const readArrivals: RulesHost['readArrivals'] = async (_, { cursor = '0' }) => {
    const uptimeMs = nowMs - startMs;
    const agesMs = Array.from({ length: 60 }, (_, i) => uptimeMs - (i + 1) * 1000).filter((ageMs) => ageMs >= 0);
    const arrivals = agesMs.slice(Number(cursor)).map((ageMs) => ['metrics', 1, 10, ageMs, ageMs] as const);
    nowMs += stillMs;
    return { cursor: String(agesMs.length), uptimeMs, keptMs: 180_000, arrivals };
  };
  const host = { membership: { services: () => [{ serviceId: 'only' }] } };
  const rules = { host, readArrivals, clock: { now: () => nowMs } } as unknown as RulesHost;
  const poller = new WatermarkPoller('default', rules, new TenantWatermarks(300_000, { atMs: startMs, signals: {} }));

  for (let poll = 1; poll <= 61; poll++) {
    nowMs += 1000;
    stillMs = poll === 60 ? 45_000 : 0;
    await poller.refresh(0);
  }

  expect(poller.watermarks.stored?.signals.metrics?.senders).toMatchObject([{ newestMs: startMs + 60_000 }]);
});
