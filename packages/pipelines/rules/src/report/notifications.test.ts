import { expect, test } from '@jest/globals';
import type { Alert } from '../evaluate/alerts.ts';
import { groupWith, minute } from '../testing/simulated-group.ts';
import { ruleJson } from './api-json.ts';
import { alertLink } from './links.ts';
import { bodyOf, dueAlerts, messagesOf, type ReceiverKind, withClassicNames } from './notifications.ts';

const rule = groupWith([{ alert: 'Down', expr: 'up{a="#&"} == 0' }]).rules[0]!;
const hour = 60 * minute;
const firing: Alert = {
  labels: ['alertname', 'Down', 'site', 'own'],
  annotations: {},
  value: 0.5,
  activeAtMs: 0,
  firedAtMs: hour,
  receipts: {},
};
const site = { externalUrl: 'http://db', tenant: undefined, externalLabels: ['region', 'eu', 'site', 'north'] };

function bodies(kind: ReceiverKind, alerts: readonly Partial<Alert>[], more: { nowMs?: number; tenant?: string } = {}) {
  const occasion = { ...site, intervalMs: 1000, queryOffsetMs: 0, repeatMs: hour, nowMs: hour, ...more };
  const rules = [{ rule, alerts: new Map(alerts.map((alert, i) => [`${i}`, { ...firing, ...alert }])) }];
  const due = dueAlerts({ kind, id: 'x' }, rules, occasion);
  return messagesOf({ kind }, due).map((message) => bodyOf({ kind }, message, occasion));
}

const toldLate = { receipts: { x: { atMs: hour, isResolved: false, isLate: true } } };
const told = (isResolved: boolean) => ({ receipts: { x: { atMs: hour, isResolved } } });

test.each<[string, Partial<Alert>, number, boolean, boolean]>([
  ['a pending alert', { firedAtMs: undefined }, 0, false, false],
  ['a new firing alert', {}, 0, true, true],
  ['a firing alert within a minute', told(false), minute - 1, false, false],
  ['a firing alert after a minute', told(false), minute, true, false],
  ['a firing alert after the repeat interval', told(false), hour, true, true],
  ['the end of an alert', { ...told(false), resolvedAtMs: hour }, 0, true, true],
  ['the end of an alert again', { ...told(true), resolvedAtMs: hour }, 2 * minute, true, false],
  ['the end of an alert from before the receiver was added', { resolvedAtMs: hour }, 0, true, false],
  ['an alert that has ended before it was delivered', { resolvedAtMs: hour, unsent: ['x'] }, hour, true, true],
  [
    'the same while the next one is pending',
    { firedAtMs: undefined, previous: { ...firing, resolvedAtMs: hour, unsent: ['x'] } },
    0,
    true,
    true,
  ],
  ['the end of an alert that was delivered late, at once', { ...toldLate, resolvedAtMs: 1 }, 0, false, true],
  ['the end of an alert that was delivered late, after a minute', { ...toldLate, resolvedAtMs: 1 }, minute, true, true],
])('sends %s', (_, alert, afterMs, toAlertmanager, toWebhook) => {
  const sent = (kind: ReceiverKind) => bodies(kind, [alert], { nowMs: hour + afterMs }).length > 0;
  expect([sent('alertmanager'), sent('webhook'), sent('slack')]).toEqual([toAlertmanager, toWebhook, toWebhook]);
});

test('Alertmanager gets batches of alerts that expire, with external labels and a link', () => {
  const [first, second] = bodies('alertmanager', Array(257).fill({})) as unknown[][];
  expect(first).toHaveLength(256);
  expect(second).toEqual([
    {
      labels: { alertname: 'Down', region: 'eu', site: 'own' },
      annotations: {},
      startsAt: '1970-01-01T01:00:00.000Z',
      endsAt: '1970-01-01T01:04:00.000Z',
      generatorURL: 'http://db/#/alert?name=Down&since=0&l.site=own',
    },
  ]);
});

test.each([
  [{}, undefined],
  [{ tenant: 'own' }, 'own'],
])('a rule of %j cannot pose as another tenant', (more, label) => {
  const [[alert]] = bodies('alertmanager', [{ labels: ['signaldb_tenant', 'other'] }], more) as [
    [{ labels: Record<string, string> }],
  ];
  expect(alert.labels.signaldb_tenant).toBe(label);
});

test('a webhook gets the start and the end of an alert under one key', () => {
  const [start, end] = bodies('webhook', [{}, { ...told(false), resolvedAtMs: 2 * hour }]) as { groupKey: string }[];
  expect(start).toMatchObject({ version: '4', status: 'firing', alerts: [{ endsAt: '0001-01-01T00:00:00Z' }] });
  expect(end).toMatchObject({
    groupKey: start!.groupKey,
    status: 'resolved',
    alerts: [{ endsAt: '1970-01-01T02:00:00.000Z' }],
  });
});

test('Slack gets one message for many alerts, in which values stay text', () => {
  const alert = { labels: ['a', '<!here>'], annotations: { summary: '<http://x|y> & z' } };
  const [message, ...others] = bodies('slack', Array(25).fill(alert)) as { attachments: unknown[] }[];
  expect([others, message!.attachments.length]).toEqual([[], 20]);
  expect(message).toMatchObject({ text: '[FIRING:25] Down (the first 20 are shown)', mrkdwn: false, parse: 'none' });
  expect(JSON.stringify(message)).not.toMatch(/[<>]/);
});

test('an old Alertmanager gets only the alerts with new names again', () => {
  const [body] = bodies('alertmanager', [{}, { labels: ['1st', 'a', 'service.name', 'b'] }]);
  expect(withClassicNames(body)).toMatchObject([{ labels: { _1st: 'a', service_name: 'b' } }]);
});

test.each(['own', undefined])('no renamed label takes the place of another, in the tenant %s', (tenant) => {
  const labels = ['a.b', '1', 'a_b', '2', 'signaldb.tenant', '3', 'signaldb~tenant', '4', '摘要', '5', '描述', '6'];
  for (const some of [labels, labels.slice(4, 6)]) {
    const [body] = bodies('alertmanager', [{ labels: some }], tenant ? { tenant } : {});
    const [{ labels: sent }] = withClassicNames(body) as [{ labels: Record<string, string> }];
    expect([sent.signaldb_tenant, sent.a_b ?? '2']).toEqual([tenant, '2']);
    expect(Object.values(sent)).toEqual(expect.arrayContaining(some.filter((_, i) => i % 2 === 1)));
    expect(Object.keys(sent).join('')).toMatch(/^\w+$/);
  }
});

test.each([
  ['Down', '#& b', 'alert?name=Down&since=0&l.a=%23%26+b&l.z=1'],
  ['Down', 'x'.repeat(47_000), 'alert?name=Down&since=0&l.z=1'],
  ['Down', '|'.repeat(1000), 'alert?name=Down&since=0&l.z=1'],
  ['x'.repeat(5000), 'x', 'alerts'],
])('a link is escaped and bounded (%#)', (name, value, page) => {
  expect(alertLink(site, name, { ...firing, labels: ['a', value, 'z', '1'] })).toBe(`http://db/#/${page}`);
});

test("the API shows a rule's state as Prometheus does", () => {
  expect(ruleJson(rule, undefined, { hasAlerts: true })).toMatchObject({
    health: 'unknown',
    state: 'unknown',
    alerts: [],
  });
  const alerts = new Map([
    ['a', firing],
    ['b', { ...firing, resolvedAtMs: 1 }],
  ]);
  expect(ruleJson(rule, { alerts, evaluatedAtMs: 0, error: 'x' }, { hasAlerts: true })).toMatchObject({
    health: 'err',
    lastError: 'x',
    state: 'firing',
    alerts: [{ value: '5e-01', activeAt: '1970-01-01T00:00:00.000Z' }],
  });
});
