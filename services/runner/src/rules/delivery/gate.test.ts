// Real groups and notifiers share one receiver, on a simulated clock.
import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { GroupEvaluator, groupOf, readRuleGroup } from '@signaldb/rules';
import type { Clock } from '../clock.ts';
import { Notifier } from '../notifier.ts';
import { RateLimitError, RejectedError } from '../receivers.ts';
import { Routing } from '../routing.ts';
import { hostWith, scriptedReceiver } from '../testing/saved-routes.ts';

interface Message {
  readonly status: string;
  readonly groupKey: string;
  readonly alerts: { readonly status: string; readonly labels: Record<string, string> }[];
}

/** `respond` gets the name of a message's alerts and the second, and returns the failure, if any. */
function scene(respond: (name: string, second: number) => Error | 'hangs' | undefined, alertsPerMessage = 1) {
  let second = 0;
  const timers = new Map<() => void, number>();
  const clock: Clock = {
    now: () => second * 1000,
    after(ms, action) {
      timers.set(action, clock.now() + ms);
      return () => timers.delete(action);
    },
  };
  const requestSeconds: number[] = [];
  const accepted: Message[] = [];
  async function send(body: unknown): Promise<void> {
    requestSeconds.push(second);
    const failure = respond((body as Message).alerts[0]!.labels.alertname!, second);
    if (failure === 'hangs') await Promise.withResolvers().promise;
    if (failure) throw failure;
    accepted.push(body as Message);
  }
  const host = { ...hostWith([], [{ ...scriptedReceiver('webhook'), send, alertsPerMessage }]), clock };
  const notifiers: Notifier[] = [];

  /** Starts a group in a tenant of its own. */
  async function fire(alert: string, count: number, severity = 'warning', ruleCount = 1) {
    const rules = Array.from({ length: ruleCount }, (_, i) => ({ alert, expr: 'up', labels: { severity, i: `${i}` } }));
    const site = { externalUrl: '', externalLabels: [], tenant: undefined, repeatMs: 1e9 };
    const group = groupOf(readRuleGroup(JSON.stringify({ name: alert, rules }))!);
    const evaluator = new GroupEvaluator(group, { ...site, namespace: '', alertsMax: 1e4, receiverIds: ['webhook'] });
    const notifier = new Notifier(evaluator, {
      routing: new Routing(alert, host),
      tenant: alert,
      site,
      now: clock.now,
      signal: new AbortController().signal,
      isFiring: () => false,
      onSent() {},
      onReceipts() {},
    });
    notifiers.push(notifier);
    async function setPods(length: number, first = 0): Promise<void> {
      const samples = Array.from({ length }, (_, i) => ({ labels: ['pod', `${first + i}`], value: 1 }));
      await evaluator.evaluate(clock.now(), { query: async () => samples, async write() {} });
      notifier.notify();
      await setImmediate();
    }
    await setPods(count);
    return { notifier, setPods };
  }

  async function runUntil(end: number): Promise<void> {
    while (second < end) {
      if (++second % 5 === 0) for (const notifier of notifiers) notifier.notify();
      for (const [action, atMs] of [...timers]) if (atMs <= clock.now() && timers.delete(action)) action();
      await setImmediate();
    }
  }
  const names = () => accepted.map(({ alerts }) => alerts[0]!.labels.alertname);
  return { fire, runUntil, accepted, names, requestSeconds, timers, routing: new Routing('default', host) };
}

function oneEachSecond() {
  let last = -1;
  return (_: string, second: number) => {
    if (last === second) return new RateLimitError('429', 1000);
    last = second;
    return undefined;
  };
}

it.each([
  [1, 2000, 'warning', 'critical'],
  [20, 5, 'warning', 'critical'],
  [1, 50, 'critical', 'critical'],
  [20, 5, 'critical', 'warning'],
])('beside %i rules with %i %s alerts, a %s one is among the next three', async (rules, count, ofStorm, severity) => {
  const { fire, runUntil, names } = scene(oneEachSecond());
  await fire('Storm', count, ofStorm, rules);
  await fire('Page', 1, severity);
  await runUntil(3);
  expect(names()).toHaveLength(4);
  expect(names()).toContain('Page');
});

it('repeats a failed page during a storm', async () => {
  const limit = oneEachSecond();
  const { fire, runUntil, names } = scene((name, second) =>
    name === 'Page' && second === 0 ? new Error('502') : limit(name, second),
  );
  await fire('Page', 1, 'critical');
  await fire('Storm', 50);
  await runUntil(6);
  expect(names()).toContain('Page');
});

it('sends a new alert before those of its rule that have ended undelivered, and loses none', async () => {
  const { fire, runUntil, accepted } = scene(oneEachSecond());
  const { setPods } = await fire('Storm', 10);
  await runUntil(1);
  await setPods(1, 99);
  await runUntil(30);
  expect([accepted[2]!.alerts[0]!.labels.pod, accepted.length]).toEqual(['99', 21]);
});

it('leaves room beside requests that hang', async () => {
  const { fire, names } = scene((name) => (name === 'Storm' ? 'hangs' : undefined));
  await fire('Storm', 20);
  await fire('Page', 1);
  expect(names()).toEqual(['Page']);
});

it.each([
  [30_000, [0, 30, 60]],
  [undefined, [0, 1, 2, 4, 8, 16, 32, 62]],
])('with a Retry-After of %s ms, all groups together send in the seconds %j', async (retryAfterMs, expected) => {
  const { fire, runUntil, requestSeconds, timers } = scene(() => new RateLimitError('429', retryAfterMs));
  const groups = [await fire('A', 1), await fire('B', 5)];
  await runUntil(70);
  expect(requestSeconds).toEqual(expected);
  expect(groups[1]!.notifier.deliveries()[4]!.outcomes).toMatchObject([{ failure: '429' }]);
  for (const { notifier } of groups) notifier.close();
  expect(timers.size).toBe(0);
});

it('tries a dead receiver once a second, and reports it from a minute on until it works', async () => {
  const { fire, runUntil, requestSeconds, routing, accepted } = scene((_, second) =>
    second <= 60 ? new Error('410') : undefined,
  );
  await fire('Storm', 50);
  await runUntil(59);
  expect([requestSeconds.filter(Boolean).length, routing.failing]).toEqual([59, []]);
  await runUntil(60);
  expect(routing.failing).toEqual([{ tenant: 'default', id: 'webhook', name: 'webhook 1' }]);
  await runUntil(65);
  expect([accepted.length, routing.failing]).toEqual([50, []]);
});

it('doesn’t report a receiver that rejects only one message', async () => {
  const { fire, runUntil, routing } = scene((name) => (name === 'Odd' ? new RejectedError('400') : undefined));
  await fire('Odd', 1);
  await runUntil(60);
  expect(routing.failing).toHaveLength(1);
  await fire('Page', 1);
  await runUntil(130);
  expect(routing.failing).toEqual([]);
});

it('sends several alerts in a message, whose group is resolved only with its last alert', async () => {
  const { fire, runUntil, accepted } = scene(() => undefined, 3);
  const { setPods } = await fire('Storm', 4);
  for (const pods of [1, 0]) {
    await runUntil(2 - pods);
    await setPods(pods);
  }
  expect(accepted.map(({ status, alerts }) => `${status}: ${alerts.length} ${alerts[0]!.status}`)).toEqual([
    'firing: 3 firing',
    'firing: 1 firing',
    'firing: 3 resolved',
    'resolved: 1 resolved',
  ]);
  expect(new Set(accepted.map(({ groupKey }) => groupKey))).toEqual(new Set(['{}:{alertname="Storm"}']));
  expect(accepted[0]).toHaveProperty('commonLabels', { alertname: 'Storm', severity: 'warning', i: '0' });
});

it('lets two storms alternate at a receiver that accepts every second request', async () => {
  const { fire, runUntil, names } = scene(oneEachSecond());
  await fire('A', 9);
  await fire('B', 9);
  await runUntil(5);
  expect(names().join('')).toBe('ABABAB');
});
