import { expect, it } from '@jest/globals';
import { SimulatedHost } from '../testing/simulated-host.ts';
import { type SlotRequest, Slots } from './slots.ts';

function simulate() {
  const host = new SimulatedHost();
  const slots = new Slots(2, host);
  const began: (number | 'no')[] = [];
  let count = 0;
  async function query(team: string, ms: number, more: Partial<SlotRequest> = {}) {
    const [index, { signal }] = [count++, new AbortController()];
    using slot = await slots.take({ sources: [team], signal, waitMsMax: 10_000, blockedMs: () => 0, ...more });
    began[index] = slot ? host.now() / 1000 : 'no';
    await host.sleep(ms);
  }
  return { host, query, began };
}

it('starts queries in order, the newest first in an overload, and rejects the rest', async () => {
  const { host, query, began } = simulate();
  for (let i = 0; i < 8; i++) void query('shop', 4000);
  await host.run(20_000);
  expect(began).toEqual([0, 0, 4, 4, 'no', 'no', 8, 8]);
});

it('gives a further slot to a source without one, up to a limit', async () => {
  const { host, query, began } = simulate();
  for (const team of 'aabbcdefgh') void query(team, 1000);
  await host.run(5000);
  expect(began).toEqual([0, 0, 0, 1, 0, 0, 0, 0, 0, 1]);
});

it('doesn’t count a query that is blocked', async () => {
  const { host, query, began } = simulate();
  for (const team of 'abcdefghi') void query(team, 60_000, { blockedMs: () => host.now() });
  await host.run(5000);
  expect(began).toEqual([0, 0, 0, 0, 0, 0, 0, 0, 2.25]);
});

it('skips a query whose client has gone', async () => {
  const { host, query, began } = simulate();
  const gone = new AbortController();
  for (const more of [{}, {}, { signal: gone.signal }, {}]) void query('shop', 1000, more);
  gone.abort();
  await host.run(5000);
  expect(began).toEqual([0, 0, 'no', 1]);
});

it('gives further slots to other panels, and leaves some to other sources', async () => {
  const { host, query, began } = simulate();
  for (const panel of 'aaabcdef') void query('shop', 1000, { panel });
  void query('bank', 1000);
  await host.run(5000);
  expect(began).toEqual([0, 0, 1, 0, 0, 0, 0, 1, 0]);
});
