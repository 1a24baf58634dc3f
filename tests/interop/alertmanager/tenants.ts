// Silences and deliveries through the HTTP API, as several tenants.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { type Receiver, ruleClient } from '../../system/rule-client.ts';
import { until } from '../../system/until.ts';
import type { Alertmanagers } from './servers.ts';

const account = (name: string, tenants: unknown, write = true) => ({ name, token: `token-of-${name}`, tenants, write });
export const auth = {
  tokens: [
    account('default', ['default']),
    account('a', ['a']),
    account('b', ['b']),
    account('reader', ['a'], false),
    { ...account('down', ['a'], false), selectors: ['{alertname="Down"}'] },
    { ...account('cause', ['a'], false), selectors: ['{alertname="Cause"}'] },
    account('operator', '*'),
  ],
};

interface Delivery {
  readonly labels: Record<string, string>;
  readonly receivers: readonly { readonly state: string; readonly error?: string }[];
}

export const storeAlerts = (client: ReturnType<typeof ruleClient>, labelsByName: Record<string, object>) =>
  Promise.all(
    Object.entries(labelsByName).map(([alert, labels]) =>
      client.json('POST', '/api/rules/test', {
        name: alert,
        interval: '2s',
        rules: [{ alert, expr: 'vector(1)', labels }],
      }),
    ),
  );

function userOf(origin: string, name: string, tenant = name) {
  const client = ruleClient(origin, { authorization: `Bearer token-of-${name}`, 'x-scope-orgid': tenant });
  const deliveries = async (): Promise<Delivery[]> => (await client.json('GET', '/api/alert-deliveries')).alerts;
  const states = async () =>
    Object.fromEntries(
      (await deliveries()).map(({ labels, receivers }) => [
        labels.alertname,
        receivers.map(({ state }) => state).join(),
      ]),
    );
  return {
    ...client,
    deliveries,
    /** Waits until the alerts have these states at all three Alertmanagers. A peer may learn of a silence late. */
    async sees(wanted: Record<string, string>): Promise<void> {
      const everywhere = Object.fromEntries(
        Object.entries(wanted).map(([alert, state]) => [alert, [state, state, state].join()]),
      );
      await until(states, (found) => isDeepStrictEqual(found, everywhere), 120_000);
    },
    silence: async (...matchers: object[]): Promise<string> =>
      (await client.json('POST', '/api/silences', { matchers, duration: '1h', comment: name })).id,
    end: (id: string) => client.call('DELETE', `/api/silences/${encodeURIComponent(id)}`),
    async active(): Promise<{ id: string; ids: string[]; createdBy: string }[]> {
      const { silences } = await client.json('GET', '/api/silences');
      return silences.filter(({ state }: { state: string }) => state === 'active');
    },
  };
}

const named = (value: string) => ({ name: 'alertname', value });
const valid = { matchers: [named('A')], duration: '1h' };
const rejected: [body: object | string, message: RegExp][] = [
  ['{', /must be JSON/],
  [{ ...valid, id: 'another' }, /Unrecognized key: "id"/],
  [{ ...valid, matchers: [] }, /at least one matcher/],
  [{ ...valid, matchers: [named('A'), named('B')] }, /two values of "alertname"/],
  [{ ...valid, matchers: [{ ...named('('), isRegex: true }] }, /invalid regular expression: missing closing/],
  [{ ...valid, matchers: [{ name: 'signaldb_tenant', value: 'b' }] }, /can't name signaldb_tenant/],
  [{ ...valid, matchers: [{ name: 'signaldb.tenant', value: '.+', isRegex: true }] }, /can't name signaldb_tenant/],
  [{ ...valid, duration: 'soon' }, /such as 30m/],
  [{ ...valid, duration: '11y' }, /within 10 years/],
  [{ matchers: valid.matchers, endsAt: '2020-01-01T00:00:00Z' }, /end in the future/],
  [{ matchers: valid.matchers, endsAt: '2090-01-01T00:00' }, /endsAt: expected a time/],
  [{ ...valid, comment: 'x'.repeat(20_000) }, /at most 16384 bytes/],
];

export async function silencesOfTenants(origin: string, { peers, secured }: Alertmanagers, webhook: Receiver) {
  const [own, a, b] = [userOf(origin, 'default'), userOf(origin, 'a'), userOf(origin, 'b')];
  const [reader, operator] = [userOf(origin, 'reader', 'a'), userOf(origin, 'operator', 'default')];
  const notified = (name: string) =>
    webhook.alertsAt('/', name).map(({ labels }) => labels.signaldb_tenant ?? 'default');

  // The silence is there first, so the webhook is never told, unless the silence fails.
  const odd = { 'service.name': 'a,"b"\\\n{ü}' };
  const first = await a.silence(named('Down'), { name: 'service.name', value: odd['service.name'] });
  await storeAlerts(a, { Down: odd, Cause: {}, Effect: {}, Noise: {} });
  await storeAlerts(b, { Down: { ...odd, signaldb_tenant: 'a' }, Effect: {} });
  await storeAlerts(own, { Down: { ...odd, signaldb_tenant: 'a' } });
  await a.sees({ Down: 'silenced', Cause: 'delivered', Effect: 'inhibited', Noise: 'dropped' });
  await until(
    async () => notified('Down'),
    (tenants) => new Set(tenants).size >= 2,
  );
  assert.deepEqual(new Set(notified('Down')), new Set(['b', 'default']));
  // The cluster has one copy, and the third Alertmanager another.
  assert.deepEqual(
    (await reader.active()).map(({ ids, createdBy }) => [ids.length, createdBy]),
    [[2, 'a']],
  );

  assert.equal((await userOf(origin, 'down', 'a').active()).length, 1);
  assert.deepEqual(await userOf(origin, 'cause', 'a').active(), []);
  await userOf(origin, 'cause', 'a').sees({ Cause: 'delivered' });

  for (const other of [b, own, operator]) {
    assert.deepEqual(await other.active(), []);
    for (const id of [first, `x/../${first}`]) assert.equal((await other.end(id)).status, 404);
  }
  assert.equal((await userOf(origin, 'b', 'a').call('GET', '/api/silences')).status, 403);
  assert.equal((await reader.end(first)).status, 403);
  assert.equal((await reader.call('POST', '/api/silences', valid)).status, 403);
  for (const [body, message] of rejected) {
    const { status, text } = await a.call('POST', '/api/silences', body);
    assert.match(`${status} ${text}`, new RegExp(`^400 .*${message.source}`));
  }
  // A second click does no harm.
  for (const _ of [1, 2]) assert.equal((await a.end(first)).status, 200);
  await until(
    async () => notified('Down'),
    (tenants) => tenants.includes('a'),
  );

  // Matchers that match every alert stay within their tenant.
  await own.silence({ ...named('.+'), isRegex: true });
  await b.silence({ name: 'absent', value: 'x', isEqual: false }, { ...named('x'), isRegex: true, isEqual: false });
  await own.sees({ Down: 'silenced' });
  await b.sees({ Down: 'silenced', Effect: 'silenced' });
  await a.sees({ Down: 'delivered', Cause: 'delivered', Effect: 'inhibited', Noise: 'dropped' });

  // A silence from amtool or Alertmanager's own page concerns all tenants.
  const times = { startsAt: new Date().toISOString(), endsAt: new Date(Date.now() + 3_600_000).toISOString() };
  const body = JSON.stringify({
    matchers: [{ ...named('X'), isRegex: false }],
    ...times,
    createdBy: 'amtool',
    comment: 'x',
  });
  await fetch(`${peers[0].url}/api/v2/silences`, {
    method: 'POST',
    body,
    headers: { 'content-type': 'application/json' },
  });
  const shared = (await operator.active()).find(({ createdBy }) => createdBy === 'amtool')!;
  assert.deepEqual(
    (await own.active()).map(({ createdBy }) => createdBy),
    ['default'],
  );
  assert.deepEqual([(await own.end(shared.id)).status, (await operator.end(shared.id)).status], [404, 200]);

  await secured.process.kill();
  const created = await a.json('POST', '/api/silences', valid);
  assert.match(created.warnings.join(), /^Alertmanager localhost:\d+: the connection failed/);
  await storeAlerts(a, { Late: {} });
  const late = async () => (await a.deliveries()).find(({ labels }) => labels.alertname === 'Late')?.receivers ?? [];
  const failed = await until(late, (all) => all.map(({ state }) => state).join() === 'delivered,delivered,failed');
  assert.match(failed[2]!.error!, /the connection failed/);
  for (const { process } of peers) await process.kill();
  const { status, text } = await a.call('GET', '/api/silences');
  assert.equal(status, 503);
  return [text, JSON.stringify([created, await a.deliveries()])];
}
