// A stored rule group with a firing and a pending alert, which an upgrade has to keep.
import assert from 'node:assert/strict';
import { ruleClient } from '../../system/rule-client.ts';
import { until } from '../../system/until.ts';

type Ports = Readonly<Record<'tempo', number>>;

const rules = [
  { record: 'one', expr: 'vector(1)' },
  { alert: 'Firing', expr: 'one' },
  { alert: 'Pending', expr: 'one', for: '1d' },
];

const clientOf = ({ tempo }: Ports) => ruleClient(`http://127.0.0.1:${tempo}`, { 'x-scope-orgid': 'alerts' });

/** Waits until all rules were evaluated after this call. Returns their alerts. */
async function nextAlerts(ports: Ports): Promise<string[]> {
  const since = new Date().toISOString();
  const [group] = await until(
    () => clientOf(ports).groups(),
    ([found]) => found?.rules.every(({ health, lastEvaluation }) => health === 'ok' && lastEvaluation > since) ?? false,
    120_000,
  );
  const alerts = group!.rules.flatMap((rule) => rule.alerts ?? []);
  return alerts.map(({ labels, state, activeAt }) => `${labels.alertname} ${state} since ${activeAt}`);
}

/** Stores the group. Returns its alerts, when they are saved. */
export async function startRules(ports: Ports): Promise<string[]> {
  const groups = [{ name: 'kept', interval: '1s', rules }];
  await clientOf(ports).json('POST', '/api/rules?namespace=upgrade', { groups });
  await nextAlerts(ports);
  // A group's checkpoint is saved before its next evaluation.
  const alerts = await nextAlerts(ports);
  assert.equal(alerts.length, 2);
  return alerts;
}

/** Checks that the group is evaluated, and that its alerts have kept their states and start times. */
export async function checkRules(ports: Ports, alerts: readonly string[]): Promise<void> {
  assert.deepEqual(await nextAlerts(ports), alerts);
}
