import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { GroupEvaluator, groupOf, readRuleGroup } from '@signaldb/rules';
import { rulesConfig } from './config.ts';
import { Notifier } from './notifier.ts';
import { receiversOf } from './receivers.ts';
import { Routing } from './routing.ts';
import { hostWith } from './testing/saved-routes.ts';

let statuses: number[] = [];
let requests: { path: string; headers: object; body: unknown }[] = [];
let url: string;
const server = createServer(async (request, response) => {
  requests.push({ path: request.url!, headers: request.headers, body: await json(request) });
  response.writeHead(statuses.shift() ?? 200, { location: '/elsewhere' }).end();
});

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});

afterAll(() => {
  server.close();
  server.closeAllConnections();
});

const groupWith = (rules: object[]) => groupOf(readRuleGroup(JSON.stringify({ name: 'x', rules }))!);

/** Two alerts fire. */
async function firing(settings: { alertmanagers?: string[]; webhooks?: string[] }, responses: number[]) {
  statuses = responses;
  requests = [];
  const site = { externalUrl: 'http://db', externalLabels: [], tenant: undefined, repeatMs: 1e9 };
  const receivers = receiversOf(rulesConfig.parse(settings));
  const options = { ...site, namespace: '', alertsMax: 9, receiverIds: receivers.map(({ id }) => id) };
  const evaluator = new GroupEvaluator(groupWith([{ alert: 'A', expr: 'up' }]), options);
  const evaluate = (timeMs: number, names: string[]) =>
    evaluator.evaluate(timeMs, {
      query: async () => names.map((name) => ({ labels: [name, '1'], value: 1 })),
      async write() {},
    });
  await evaluate(0, ['a.b', 'c']);
  const seen = { errors: [] as string[], nowMs: 0, isFiringElsewhere: false };
  const notifier = new Notifier(evaluator, {
    routing: new Routing(
      'default',
      hostWith([], receivers, () => seen.nowMs),
    ),
    tenant: 'default',
    site,
    now: () => seen.nowMs,
    isFiring: () => seen.isFiringElsewhere,
    onSent: (_, error) => error && seen.errors.push(error.message),
    onReceipts() {},
    signal: new AbortController().signal,
  });
  function notify(nowMs: number): Promise<void> {
    seen.nowMs = nowMs;
    notifier.notify();
    return notifier.idle();
  }
  return { evaluate, notify, seen };
}

const statusesSent = () => requests.map(({ body }) => (body as { status: string }).status);

it.each([500, 302, 400, 404])(
  'after the status %i, sends the other alerts, and later what is lacking',
  async (status) => {
    const { notify, seen } = await firing({ webhooks: [`${url}/secret`] }, [status]);
    await notify(0);
    expect([requests.length, seen.errors]).toEqual([2, [`HTTP status ${status}`]]);
    for (const nowMs of [1, 10_000, 20_000]) await notify(nowMs);
    expect(requests).toHaveLength(3);
  },
);

it.each(['/am', '/am/', '/am/api/v2/alerts'])(
  'gives the Alertmanager at %s classic names if it rejects others',
  async (path) => {
    const { notify, seen } = await firing({ alertmanagers: [url + path] }, [400]);
    await notify(0);
    expect(requests).toMatchObject([
      { path: '/am/api/v2/alerts', body: [{}, {}] },
      { body: [{ labels: { a_b: '1' } }] },
    ]);
    expect(seen.errors).toEqual([]);
  },
);

it('divides a batch that Alertmanager rejects', async () => {
  const { notify } = await firing({ alertmanagers: [url] }, [422]);
  for (const nowMs of [0, 10_000]) await notify(nowMs);
  expect(requests).toMatchObject([{ body: [{}, {}] }, { body: [{}] }, { body: [{}] }]);
});

it('delivers alerts that have ended while the webhook was down', async () => {
  const { evaluate, notify } = await firing({ webhooks: [url] }, [503, 503]);
  await notify(0);
  requests = [];
  for (const timeMs of [1, 3_600_000]) await evaluate(timeMs, []);
  await notify(3_600_000);
  expect(statusesSent()).toEqual(['firing', 'firing', 'resolved', 'resolved']);
});

it('withholds an end while another rule has a firing alert with the same labels', async () => {
  const { evaluate, notify, seen } = await firing({ webhooks: [url] }, []);
  await notify(0);
  await evaluate(1, ['c']);
  for (const [isFiringElsewhere, count] of [
    [true, 2],
    [false, 3],
  ] as const) {
    seen.isFiringElsewhere = isFiringElsewhere;
    await notify(1);
    expect(requests).toHaveLength(count);
  }
});

it.each([
  ['is on its way', []],
  ['has arrived, but its request has failed', [504]],
])('tells a webhook that an alert fires again while its end %s', async (_, responses) => {
  const { evaluate, notify } = await firing({ webhooks: [url] }, []);
  await notify(0);
  statuses = [...responses];
  requests = [];
  await evaluate(1, ['c']);
  await Promise.all([notify(1), evaluate(2, ['a.b', 'c'])]);
  for (const nowMs of [2, 10_000]) await notify(nowMs);
  expect(statusesSent()).toEqual(['resolved', 'firing']);
});

it('sends each receiver its own token and headers, and reads their files each time', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-token-'));
  const file = join(dir, 'token');
  const { notify, seen } = await firing(
    {
      alertmanagers: [`${url}#bearer_token_file=${file}&header=X-Scope-OrgID:ops`],
      webhooks: [`${url}/a#bearer_token=a+b%2C=&header_file=X-Key:${file}`, `${url}/b`],
    },
    [],
  );
  await notify(0);
  expect(new Set(seen.errors.map((error) => /^cannot read the file for the header (\S+)/.exec(error)?.[1]))).toEqual(
    new Set(['authorization', 'x-key']),
  );
  writeFileSync(file, 'secret\n');
  await notify(10_000);
  rmSync(dir, { recursive: true });
  const headersAt = (path: string) => requests.find((request) => request.path === path)!.headers;
  expect(headersAt('/api/v2/alerts')).toMatchObject({ authorization: 'Bearer secret', 'x-scope-orgid': 'ops' });
  expect(headersAt('/a')).toMatchObject({ authorization: 'Bearer a+b,=', 'x-key': 'secret' });
  expect(headersAt('/b')).not.toHaveProperty('authorization');
});
