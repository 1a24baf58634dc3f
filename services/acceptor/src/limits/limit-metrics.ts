import type { Metrics } from '@signaldb/runtime';
import type { LimitsOf } from './limits-file.ts';
import type { Usage } from './usage.ts';

/** The metrics of limits. They name only tenants that have a limit and have sent something. */
export function limitMetrics(metrics: Metrics, usage: Usage, limitsOf: LimitsOf) {
  const labels = ['tenant', 'limit'];
  const bytes = metrics.counter({
    name: 'signaldb_acceptor_tenant_bytes_total',
    help: 'Uncompressed bytes that have counted against a tenant’s limit of bytes per second',
    labels: ['tenant'],
  });
  const limited = () => [...usage.cardinalities].filter(({ tenant, limit }) => limitsOf(tenant)[limit] !== undefined);
  metrics.gauge({
    name: 'signaldb_acceptor_tenant_active',
    help: 'Active series or log streams of a tenant, at all acceptors together',
    labels,
    collect(gauge) {
      gauge.reset();
      for (const { tenant, limit, active } of limited()) gauge.set({ tenant, limit }, active.size);
    },
  });
  metrics.gauge({
    name: 'signaldb_acceptor_tenant_limit',
    help: 'The limits of a tenant',
    labels,
    async collect(gauge) {
      const senders = (await bytes.get()).values.map(({ labels }) => String(labels.tenant));
      gauge.reset();
      for (const { tenant, limit } of [
        ...limited(),
        ...senders.map((tenant) => ({ tenant, limit: 'bytesPerSecond' as const })),
      ]) {
        const max = limitsOf(tenant)[limit];
        if (max !== undefined) gauge.set({ tenant, limit }, max);
      }
    },
  });
  return {
    bytes,
    rejected: metrics.counter({
      name: 'signaldb_acceptor_tenant_rejected_total',
      help: 'What a limit of a tenant has rejected: samples, lines, or for bytesPerSecond requests',
      labels,
    }),
    overQuota: metrics.counter({
      name: 'signaldb_acceptor_namespace_rejected_total',
      help: 'Log lines and spans that the quota of a Kubernetes namespace has rejected',
      labels: ['tenant', 'source_namespace', 'limit'],
    }),
    fileValid: metrics.gauge({
      name: 'signaldb_acceptor_limits_file_valid',
      help: '0 while the file of limits is invalid, and its last valid version applies',
    }),
  };
}
