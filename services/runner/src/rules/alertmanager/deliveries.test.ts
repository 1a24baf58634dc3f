import { expect, it } from '@jest/globals';
import type { Receiver } from '../receivers.ts';
import { scriptedReceiver } from '../testing/saved-routes.ts';
import { describeDeliveries } from './deliveries.ts';

const down = { alertname: 'Down' };

async function deliveriesOf(receiver: Receiver, outcome: object, labels: Record<string, string> = down) {
  const outcomes = [{ receiver, isAccepted: true, failure: undefined, silencedBy: [], ...outcome }];
  const caller = { tenant: 'default', signal: new AbortController().signal };
  return (await describeDeliveries([receiver], [{ labels, sentLabels: labels, outcomes }], caller)).items;
}

it.each([
  [{}, 'delivered'],
  [{ isAccepted: false }, 'sending'],
  [{ silencedBy: ['quiet'] }, 'silenced'],
  [{ failure: 'HTTP status 500' }, 'failed'],
])('an alert with the outcome %j at a team’s webhook is %s', async (outcome, state) => {
  const receiver = { ...scriptedReceiver('webhook'), saved: { name: 'on-call', owner: 'shop', matches: () => true } };
  expect(await deliveriesOf(receiver, outcome)).toMatchObject([
    { receivers: [{ name: 'on-call', owner: 'shop', state }] },
  ]);
});

it.each([
  [{}, 'delivered'],
  [{ labels: {} }, 'sending'],
  [{ status: { silencedBy: ['quiet'] } }, 'silenced'],
  [{ receivers: [{ name: 'nobody' }] }, 'dropped'],
  [{ receivers: [{ name: 'nobody' }, { name: 'mail' }] }, 'delivered'],
])('an alert that Alertmanager lists with %j is %s', async (listed, state) => {
  const manager = scriptedReceiver('alertmanager', {
    'GET alerts': [{ labels: down, status: {}, ...listed }],
    'GET status': { config: { original: 'receivers: [{name: nobody}, {name: mail, email_configs: []}]' } },
  });
  expect(await deliveriesOf(manager, {})).toMatchObject([{ receivers: [{ state }] }]);
});

it('leaves out the heartbeat', async () => {
  expect(await deliveriesOf(scriptedReceiver('webhook'), {}, { alertname: 'Watchdog', heartbeat: 'signaldb' })).toEqual(
    [],
  );
});
