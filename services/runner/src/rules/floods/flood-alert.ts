// The built-in alert about floods. One runner writes a series for each flood that the acceptors report, and gives its
// tenant a rule that reads those series. So the alert is delivered, silenced and owned like any other.
import { rendezvous } from '@signaldb/cluster';
import { labelsFrom } from '@signaldb/promql';
import { evaluatesRules, floodMetric, type NamedSource, namedSourcesOf } from '@signaldb/protocol';
import type { WrittenSample } from '@signaldb/rules';
import { everyTick } from '@signaldb/runtime/async';
import type { RulesHost } from '../rules-host.ts';

const intervalMs = 3000;
/** The rule stays for this long after a tenant's last flood. */
const keptMs = 3_600_000;
const place = { source: 'builtin', namespace: 'signaldb', name: 'floods' };

function sampleOf({ signal, namespace, name, label = '', growth }: NamedSource): WrittenSample {
  const labels = {
    __name__: floodMetric,
    signal,
    namespace,
    label,
    [signal === 'metrics' ? 'metric' : 'service_name']: name,
  };
  return { labels: labelsFrom(Object.entries(labels).filter(([, value]) => value)), value: growth };
}

/** Starts to watch the acceptors' heartbeats, until `signal` aborts. */
export function keepFloodAlert({ host, config, logger, clock }: RulesHost, signal: AbortSignal): void {
  const { controlPlane, membership } = host;
  /** The tenants that have the rule, with the samples that were written last. */
  let tenants: Map<string, { samples: readonly WrittenSample[]; atMs: number }> | undefined;
  let isRunning = false;

  async function update(
    known: NonNullable<typeof tenants>,
    tenant: string,
    samples: readonly WrittenSample[],
  ): Promise<void> {
    const { samples: before = [], atMs = 0 } = known.get(tenant) ?? {};
    if (samples.length + before.length === 0) {
      if (clock.now() - atMs < keptMs) return;
      await controlPlane.rules.change({ tenant, remove: [place], put: [] });
      known.delete(tenant);
      return;
    }
    const [{ entryOf, floodRule }, { ClusterStorage }] = await Promise.all([
      import('@signaldb/rules'),
      import('../cluster-storage.ts'),
    ]);
    if (before.length === 0) {
      const written = { name: place.name, interval: '5s', query_offset: '0s', rules: [floodRule] };
      const group = entryOf(place.source, place.namespace, { version: 1, written, languages: ['promql'] });
      await controlPlane.rules.change({ tenant, remove: [], put: [group] });
    }
    const current = new Set(samples.map(({ labels }) => labels.join('\0')));
    const ended = before.filter(({ labels }) => !current.has(labels.join('\0'))).map((one) => ({ ...one, value: 0 }));
    known.set(tenant, { samples, atMs: clock.now() });
    await new ClusterStorage({ host, config, tenant, retryUntilMs: 0, signal }).write(
      [...samples, ...ended],
      clock.now(),
    );
  }

  async function look(): Promise<void> {
    const chosen = rendezvous(
      floodMetric,
      membership.services('runner').filter(evaluatesRules),
      (one) => one.serviceId,
    );
    if (chosen?.serviceId !== membership.serviceId) {
      tenants = undefined;
      return;
    }
    tenants ??= new Map(
      (await controlPlane.rules.list())
        .filter(({ source }) => source === place.source)
        .map(({ tenant }) => [tenant, { samples: [], atMs: clock.now() }]),
    );
    const floods = namedSourcesOf(await controlPlane.listServices()).filter(({ growth }) => growth > 0);
    const byTenant = Map.groupBy(floods, ({ tenant }) => tenant);
    for (const tenant of new Set([...byTenant.keys(), ...tenants.keys()]))
      await update(tenants, tenant, byTenant.get(tenant)?.map(sampleOf) ?? []).catch((err) => {
        if (!signal.aborted) logger.warn({ err, tenant }, 'cannot update the alert about floods');
      });
  }

  const ticks = everyTick(intervalMs, async () => {
    if (isRunning) return;
    isRunning = true;
    await look().catch((err) => logger.debug({ err }, 'cannot look for floods'));
    isRunning = false;
  });
  signal.addEventListener('abort', ticks.close);
}
