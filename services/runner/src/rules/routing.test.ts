import { expect, it } from '@jest/globals';
import type { DocumentRecord } from '@signaldb/protocol';
import { GroupEvaluator, groupOf, readRuleGroup } from '@signaldb/rules';
import { Notifier } from './notifier.ts';
import type { Receiver } from './receivers.ts';
import { Routing } from './routing.ts';
import { hostWith, receiverDocument, scriptedReceiver, silenceDocument } from './testing/saved-routes.ts';

type Labels = Record<string, string>;

async function routingOf(...host: Parameters<typeof hostWith>): Promise<Routing> {
  const routing = new Routing('default', hostWith(...host));
  await routing.refresh();
  return routing;
}

it.each([
  [999, 'a', []],
  [1000, 'a', ['quiet']],
  [1999, 'a', ['quiet']],
  [2000, 'a', []],
  [1500, 'b', []],
])('at %i ms, the job %s has the silences %j', async (nowMs, job, expected) => {
  const silence = silenceDocument('quiet', { job: 'a' }, 1000, 2000);
  const routing = await routingOf([silence, { ...silence, tenant: 'other' }], [], () => nowMs);
  expect(routing.silencesOf({ job })).toEqual(expected);
});

it.each<[owner: string | undefined, matchers: Labels, labels: Labels, isWanted: boolean]>([
  [undefined, {}, { signaldb_team: 'bank' }, true],
  [undefined, { job: 'a' }, { job: 'a' }, true],
  [undefined, { job: 'a' }, { job: 'b' }, false],
  ['shop', {}, { namespace: 'shop' }, true],
  ['shop', {}, { namespace: 'bank' }, false],
  ['shop', {}, { signaldb_team: 'shop' }, true],
  ['shop', {}, { signaldb_team: 'bank', namespace: 'shop' }, false],
  ['shop', { job: 'a' }, { namespace: 'shop', job: 'b' }, false],
  ['removed', {}, { signaldb_team: 'removed' }, false],
  ['abroad', {}, { namespace: 'abroad' }, false],
  // External labels count for matchers, but make no team the owner.
  [undefined, { region: 'eu' }, {}, true],
  ['shop', { region: 'eu' }, { namespace: 'shop' }, true],
  ['shop', {}, {}, false],
])('a receiver of %s for %j wants %j: %s', async (owner, matchers, labels, isWanted) => {
  const routing = await routingOf([receiverDocument(matchers, owner)], [scriptedReceiver('webhook')]);
  const sentLabels = { region: 'eu', namespace: 'shop', ...labels };
  expect(routing.receivers.map((receiver) => routing.wants(receiver, labels, sentLabels))).toEqual([true, isWanted]);
});

it.each([
  ['matchers', receiverDocument({ job: 'a' }), true, false],
  ['owner', receiverDocument({}, 'shop'), true, false],
  ['URL', receiverDocument({}, undefined, 'new'), false, true],
])('follows a change of a receiver’s %s', async (_, changed, keepsId, wantsAll) => {
  const documents = [receiverDocument({})];
  const routing = await routingOf(documents);
  const { id } = routing.receivers[0]!;
  documents[0] = changed;
  await routing.refresh();
  expect(routing.receivers.map((one) => [one.id === id, routing.wants(one, {}, {})])).toEqual([[keepsId, wantsAll]]);
});

const groupWith = (rule: object) =>
  groupOf(readRuleGroup(JSON.stringify({ name: 'x', rules: [{ expr: 'up', ...rule }] }))!);
const down = groupWith({ alert: 'Down' });

/** An alert fires in the minutes 0 and 1, and ends in minute 2. Returns the minutes in which a receiver gets a message. */
async function pagedMinutes(
  receiver: ReturnType<typeof scriptedReceiver>,
  documents: DocumentRecord[],
  group = down,
): Promise<number[]> {
  let minute = 0;
  const now = () => 60_000 * minute;
  const site = { externalUrl: '', externalLabels: [], tenant: undefined, repeatMs: 1e9 };
  const evaluator = new GroupEvaluator(group, { ...site, namespace: '', alertsMax: 9, receiverIds: [receiver.id] });
  const routing = await routingOf(documents, [receiver], now);
  const { signal } = new AbortController();
  const notifier = new Notifier(evaluator, {
    routing,
    tenant: 'default',
    site,
    now,
    signal,
    isFiring: () => false,
    onSent() {},
    onReceipts() {},
  });
  const paged: number[] = [];
  for (; minute < 4; minute++) {
    await evaluator.evaluate(now(), {
      query: async () => (minute < 2 ? [{ labels: [], value: 1 }] : []),
      async write() {},
    });
    notifier.notify();
    await notifier.idle();
    paged.push(...receiver.sent.splice(0).map(() => minute));
  }
  return paged;
}

it.each<[Receiver['kind'], number, number, number[]]>([
  ['webhook', 5, 9, [0, 2]],
  ['webhook', 0, 1, [1, 2]],
  ['webhook', 1, 9, [0, 2]],
  ['webhook', 0, 3, []],
  ['slack', 0, 3, []],
  ['alertmanager', 0, 9, [0, 1, 2, 3]],
])('a %s with a silence from minute %i to %i is notified in %j', async (kind, from, to, expected) => {
  const silence = silenceDocument('quiet', { alertname: 'Down' }, 60_000 * from, 60_000 * to);
  expect(await pagedMinutes(scriptedReceiver(kind), [silence])).toEqual(expected);
});

it.each([
  [true, [0, 2]],
  [false, []],
])('a receiver whose matchers return %s is notified in %j', async (isMatch, expected) => {
  const saved = { name: 'on-call', owner: undefined, matches: () => isMatch };
  expect(await pagedMinutes({ ...scriptedReceiver('webhook'), saved }, [])).toEqual(expected);
});

it.each([
  [{ heartbeat: 'signaldb' }, []],
  [{ heartbeat: 'other' }, [0, 2]],
])('Watchdog with the labels %j notifies a webhook in %j', async (labels, expected) => {
  expect(await pagedMinutes(scriptedReceiver('webhook'), [], groupWith({ alert: 'Watchdog', labels }))).toEqual(
    expected,
  );
});

it.each([
  [{}, false],
  [{ job: 'a' }, false],
  [{ severity: 'none' }, true],
  [{ alertname: 'Watchdog' }, true],
])('a receiver for %j wants an alert with the severity none: %s', async (matchers, isWanted) => {
  const routing = await routingOf([receiverDocument(matchers)], [scriptedReceiver('webhook')]);
  const labels = { alertname: 'Watchdog', severity: 'none', job: 'a' };
  expect(routing.receivers.map((receiver) => routing.wants(receiver, labels, labels))).toEqual([false, isWanted]);
});
