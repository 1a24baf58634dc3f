import { expect, it } from '@jest/globals';
import { createRandom } from '../../../bench/shop/random.ts';
import { type Account, type Tenant, Twins } from './twins.ts';

const start = (Math.floor(Date.now() / 86_400_000) - 2) * 86_400;
const random = createRandom(7);
const text = (key: string, stringValue: string) => ({ key, value: { stringValue } });

/** A chain of four spans, which may cross the end of an hour. */
function traceAt(second: number): object[] {
  const traceId = random.hex(16);
  const ids = ['', ...Array.from({ length: 4 }, () => random.hex(8))];
  return ids.slice(1).map((spanId, i) => {
    const time = `${start + second + 200 * i}000000000`;
    const span = {
      traceId,
      spanId,
      parentSpanId: ids[i],
      name: 'call',
      startTimeUnixNano: time,
      endTimeUnixNano: time,
    };
    const attributes = [
      text('service.name', random.pick(['web', 'cart', 'pay', 'mail'])),
      text('namespace', random.pick(['shop', 'bank'])),
    ];
    return { resource: { attributes }, scopeSpans: [{ spans: [span] }] };
  });
}

it('keeps using the roll-up of calls while a few late parents and children arrive, and counts as a scan does', async () => {
  await using twins = new Twins(['--writer-merged-hours-bytes-max=0', '--querier-engine-threads-max=0']);
  await twins.start();
  const send = (resourceSpans: object[]) =>
    twins.write('/v1/traces', { 'content-type': 'application/json' }, JSON.stringify({ resourceSpans }));
  async function calls(tenant: Tenant, account: Account, hint = '') {
    const q = `{} | count_over_time() by(parent.resource.service.name, resource.service.name) with(exemplars=false${hint})`;
    const query = new URLSearchParams({ q, start: `${start}`, end: `${start + 5 * 3600}`, step: '3600' });
    const { ok, text } = await twins.request(tenant, account, `/api/metrics/query_range?${query}`);
    expect([ok, text]).toEqual([true, expect.stringContaining('series')]);
    return JSON.parse(text).series;
  }
  async function expectRolledUp(): Promise<void> {
    for (const account of ['admin', 'team'] as const)
      expect(await calls('rolled', account, ', scan=false')).toEqual(await calls('raw', account));
  }

  const spans = Array.from({ length: 2000 }, () => traceAt(random.between(1, 5 * 3600 - 700))).flat();
  const late = Array.from({ length: 300 }, () => spans.splice(random.between(0, spans.length - 1), 1)[0]!);
  await send(spans);
  await twins.commit();
  for (const [tenant, wanted] of [
    ['rolled', 'true'],
    ['raw', 'false'],
  ]) {
    const updates = [{ action: 'set-properties' as const, updates: { 'signaldb.wanted.rollUps': wanted! } }];
    await twins.catalog.commitTable(tenant!, 'traces', { requirements: [], updates });
  }
  await twins.maintain(['trace-index', 'roll-ups']);
  await expectRolledUp();

  await send([...late.splice(0, 20), ...traceAt(3500), spans[0]!]);
  await expectRolledUp();
  await twins.commit();
  await expectRolledUp();
  await send(late.splice(0, 20));
  await expectRolledUp();

  await send(late);
  const whole = await calls('raw', 'admin');
  expect(await calls('rolled', 'admin', ', scan=false')).not.toEqual(whole);
  expect(await calls('rolled', 'admin')).toEqual(whole);
});
