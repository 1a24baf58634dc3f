// The built-in alert about receivers. One runner writes a series for each receiver that keeps failing on any runner,
// and its tenant has a rule that reads those series for as long.
import { rendezvous } from '@signaldb/cluster';
import { labelsFrom } from '@signaldb/promql';
import { callAction, evaluatesRules, type FailingReceiver, failingReceivers } from '@signaldb/protocol';
import { pause } from '@signaldb/runtime/async';
import type { RulesHost } from '../rules-host.ts';

const intervalMs = 15_000;
const timeoutMs = 3000;
const metric = 'signaldb_receiver_failing';
const place = { source: 'builtin', namespace: 'signaldb', name: 'receivers' };

export const failureRule = {
  alert: 'SignalDBReceiverFailing',
  expr: `last_over_time(${metric}[1m]) > 0`,
  labels: { severity: 'critical' },
  annotations: {
    summary: 'The receiver {{ $labels.receiver }}{{ with $labels.owner }} of {{ . }}{{ end }} accepts no notifications',
    description: 'The page Alerts of the console and the log of the runner show the reason.',
  },
};

/** Asks all runners. One that is unavailable or has an earlier version reports none. */
export async function readFailingReceivers({ host }: RulesHost, signal: AbortSignal): Promise<FailingReceiver[]> {
  const reports = host.membership
    .services('runner')
    .filter(evaluatesRules)
    .map(({ location }) =>
      callAction(host.clients.get(location), failingReceivers, {}, { timeoutMs, signal }).catch(() => []),
    );
  return (await Promise.all(reports)).flat();
}

async function updateAlerts(rules: RulesHost, signal: AbortSignal): Promise<void> {
  const { host, config, clock, logger } = rules;
  const store = host.controlPlane.rules;
  const groups = await store.list();
  if (groups.length === 0) return;
  const failing = Map.groupBy(await readFailingReceivers(rules, signal), ({ tenant }) => tenant);
  const alerted = groups.filter(({ source, name }) => source === place.source && name === place.name);
  for (const { tenant } of alerted) if (!failing.has(tenant)) await store.change({ tenant, remove: [place], put: [] });
  for (const [tenant, receivers] of failing) {
    const [{ entryOf }, { ClusterStorage }] = await Promise.all([
      import('@signaldb/rules'),
      import('../cluster-storage.ts'),
    ]);
    const series = receivers.map(({ name, owner = '' }) =>
      labelsFrom(Object.entries({ __name__: metric, receiver: name, owner })),
    );
    const samples = new Map(series.map((labels) => [labels.join('\0'), { labels, value: 1 }]));
    const written = { name: place.name, interval: '15s', query_offset: '0s', rules: [failureRule] };
    const put = [entryOf(place.source, place.namespace, { version: 1, written, languages: ['promql'] })];
    try {
      const storage = new ClusterStorage({ host, config, tenant, retryUntilMs: 0, signal });
      await storage.write([...samples.values()], clock.now());
      if (!alerted.some((group) => group.tenant === tenant)) await store.change({ tenant, remove: [], put });
    } catch (err) {
      if (!signal.aborted) logger.warn({ err, tenant }, 'cannot raise the alert about failing receivers');
    }
  }
}

/** Runs until `signal` aborts. */
export async function keepReceiverAlert(rules: RulesHost, signal: AbortSignal): Promise<void> {
  const { membership } = rules.host;
  for (await pause(intervalMs, signal); !signal.aborted; await pause(intervalMs, signal)) {
    const chosen = rendezvous(metric, membership.services('runner').filter(evaluatesRules), (one) => one.serviceId);
    if (chosen?.serviceId === membership.serviceId)
      await updateAlerts(rules, signal).catch((err) =>
        rules.logger.debug({ err }, 'cannot look for failing receivers'),
      );
  }
}
