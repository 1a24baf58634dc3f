import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { GroupEvaluator, groupOf, readRuleGroup } from '@signaldb/rules';
import { rulesConfig } from './config.ts';
import { Notifier } from './notifier.ts';
import { receiversOf } from './receivers.ts';

let statuses: number[] = [];
let requests: { path: string; body: unknown }[] = [];
let url: string;
const server = createServer(async (request, response) => {
  requests.push({ path: request.url!, body: await json(request) });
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
  [statuses, requests] = [responses, []];
  const site = { externalUrl: 'http://db', externalLabels: [], tenant: undefined, repeatMs: 1e9 };
  const evaluator = new GroupEvaluator(groupWith([{ alert: 'A', expr: 'up' }]), {
    ...site,
    namespace: '',
    alertsMax: 9,
  });
  const samples = ['a.b', 'c'].map((name) => ({ labels: [name, '1'], value: 1 }));
  await evaluator.evaluate(0, { query: async () => samples, write: async () => {} });
  const errors: string[] = [];
  const notifier = new Notifier(evaluator, {
    receivers: receiversOf(rulesConfig.parse(settings)),
    tenant: 'default',
    site,
    onSent: (_, error) => error && errors.push(error.message),
    onReceipts() {},
    signal: new AbortController().signal,
  });
  return { evaluator, notifier, errors };
}

it.each([
  [500, 1, 3],
  [302, 1, 3],
  [400, 2, 3],
])('after the status %i, sends what the webhook lacks, and nothing twice', async (status, atFirst, inAll) => {
  const { notifier, errors } = await firing({ webhooks: [`${url}/secret`] }, [status]);
  await notifier.notify(0);
  expect([requests.length, errors, notifier.isBehind]).toEqual([atFirst, [`HTTP status ${status}`], status !== 400]);
  for (const nowMs of [1, 2]) await notifier.notify(nowMs);
  expect([requests.length, notifier.isBehind]).toEqual([inAll, false]);
});

it.each(['/am', '/am/', '/am/api/v2/alerts'])(
  'gives the Alertmanager at %s classic names if it rejects others',
  async (path) => {
    const { notifier, errors } = await firing({ alertmanagers: [url + path] }, [400]);
    await notifier.notify(0);
    expect(requests).toMatchObject([
      { path: '/am/api/v2/alerts', body: [{}, {}] },
      { body: [{ labels: { a_b: '1' } }] },
    ]);
    expect(errors).toEqual([]);
  },
);

it('tells webhooks that the alerts of a removed rule have ended, and lets them expire in Alertmanager', async () => {
  const { evaluator, notifier } = await firing({ alertmanagers: [url], webhooks: [`${url}/hook`] }, []);
  await notifier.notify(0);
  requests = [];
  evaluator.update(groupWith([]), 5);
  for (const nowMs of [5, 6]) await notifier.notify(nowMs);
  expect(requests).toMatchObject(Array(2).fill({ path: '/hook', body: { status: 'resolved' } }));
});

it.each([
  ['is on its way', []],
  ['has arrived, but its request has failed', [504]],
])('tells a webhook that an alert fires again while its end %s', async (_, responses) => {
  const { evaluator, notifier } = await firing({ webhooks: [url] }, []);
  const samples = [{ labels: ['a.b', '1'], value: 1 }];
  const others = [{ labels: ['c', '1'], value: 1 }];
  const evaluate = (timeMs: number, found: typeof samples) =>
    evaluator.evaluate(timeMs, { query: async () => [...found, ...others], write: async () => {} });
  await notifier.notify(0);
  [statuses, requests] = [[...responses], []];
  await evaluate(1, []);
  await Promise.all([notifier.notify(1), evaluate(2, samples)]);
  for (const nowMs of [2, 3]) await notifier.notify(nowMs);
  expect(requests).toMatchObject([{ body: { status: 'resolved' } }, { body: { status: 'firing' } }]);
});
