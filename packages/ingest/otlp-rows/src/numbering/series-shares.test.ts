import { describe, expect, it } from '@jest/globals';
import { SeriesRegistry } from './series-registry.ts';
import { SeriesShares } from './series-shares.ts';

const [shop, bank, mail] = [1 << 16, 2 << 16, 3 << 16];

describe.each([0, 30])('at a limit of 1000 series, after %d minutes of calm', (minutes) => {
  function open(...usual: [source: number, count: number][]) {
    const shares = new SeriesShares();
    let total = 0;
    /** Sends new series of some consecutive sources in turn. Returns how many have room. */
    function send(first: number, count: number, sources = 1): number {
      const before = total;
      for (let i = 0; i < count; i++) {
        if (total >= 1000 && !shares.hasRoom(first + (i % sources), 1000, 1000)) continue;
        shares.count(first + (i % sources), 1);
        total++;
      }
      return total - before;
    }
    for (const each of usual) send(...each);
    for (let i = 0; i < minutes; i++) shares.observe();
    return { send, shares };
  }

  it('only the exploded metric stops, and each namespace may double', () => {
    const { send } = open([shop + 1, 320], [bank + 1, 100]);
    expect([send(bank + 2, 5000), send(shop + 1, 320), send(bank + 1, 100)]).toEqual([580, 320, 100]);
    expect([send(bank + 2, 1), send(bank + 3, 20), send(mail + 1, 20)]).toEqual([0, 20, 20]);
  });

  it.each([2, 3, 20])('a label that explodes in %d metrics leaves room for a new one', (metrics) => {
    const { send } = open([shop + 1, 20]);
    expect(send(bank + 1, 9000, metrics)).toBe(980);
    expect([send(bank + 99, 5), send(shop + 1, 20)]).toEqual([5, 20]);
  });

  it('exploding names of metrics stop their namespace', () => {
    const { send } = open([shop + 1, 10]);
    expect([send(bank + 1, 9000, 9000), send(shop + 1, 10)]).toEqual([990, 10]);
  });

  it('a metric that is larger than the flood may grow', () => {
    const { send } = open([shop + 1, 700]);
    send(bank + 1, 5000);
    expect([send(shop + 1, 200), send(bank + 1, 1)]).toEqual([200, 0]);
  });

  it('further floods get bounded room, however long they pause', () => {
    const { send, shares } = open([shop + 1, 1000]);
    let added = 0;
    for (let i = 0; i < 50; i++) {
      added += send(bank + i * shop + 1, 500);
      for (let minute = 0; minute < 20; minute++) shares.observe();
    }
    expect(added).toBeLessThanOrEqual(250);
  });
});

it('leaves other metrics room when the labels of one fill the memory', () => {
  const registry = new SeriesRegistry();
  const { tenant } = registry.numberingOf('t', 'metrics');
  for (let i = 0; i < 1000; i++) tenant.shares.count(shop + 1, 1);
  registry.countLive(tenant, 1000);
  registry.fullTenants = new Set(['t']);
  expect([registry.hasRoom(tenant, shop + 1), registry.hasRoom(tenant, shop + 2)]).toEqual([false, true]);
});
