import { expect, it } from '@jest/globals';
import type { ServiceEntry } from '@signaldb/protocol';
import { componentsOf } from './components.ts';
import { adviceOf, alertsOf, maintenanceAlerts, sourceAlert } from './findings.ts';

function found(role: string, metrics: Record<string, number>, healthy = true): string[] {
  const status = { serviceId: 's', type: 'source', healthy, lastHeartbeatMs: 0, metrics } as const;
  const flow = { components: componentsOf([{ serviceId: 's', role } as ServiceEntry], [status]), connections: [] };
  return [...alertsOf(flow), ...adviceOf(flow)].map(({ name, component }) => `${component}: ${name}`);
}

const small = { arrow_batch_size_avg: 2, arrow_batches_per_second: 50 };
const dropped = { arrow_rows_per_second: 400, usual_rows_per_second: 1000 };

it.each([
  ['acceptor', small, ['s: small_batches']],
  ['acceptor', { ...small, arrow_batches_per_second: 1 }, []],
  ['acceptor', { ...small, arrow_batch_size_avg: 5000 }, []],
  ['querier', { ...small, ...dropped }, []],
  ['writer', dropped, ['s: throughput_degradation']],
  ['writer', { arrow_rows_per_second: 0, usual_rows_per_second: 10 }, []],
  ['writer', { arrow_memory_usage_bytes: 95, memory_limit_bytes: 100 }, ['s: memory_usage_threshold_exceeded']],
  ['querier', { arrow_memory_usage_bytes: 95, memory_limit_bytes: 0 }, []],
  ['writer', { arrow_schema_validation_errors: 3, recent_processing_errors: 0 }, []],
  ['', { arrow_schema_validation_errors: 3 }, ['s: arrow_processing_errors']],
  ['writer', { recent_compatibility_failures: 1 }, ['s: schema_compatibility_failures']],
  ['runner', { 'blocked_ratio.p/a.b': 0.9, 'blocked_ratio.p/c': 0.1 }, ['p/a.b: slow_sink']],
  ['', { arrow_batch_size_avg: Number.NaN, arrow_batches_per_second: 50 }, []],
])('a heartbeat of the role "%s" with %j gives %j', (role, metrics, expected) => {
  expect(found(role, metrics)).toEqual(expected);
});

it('ignores the last heartbeat of an unhealthy service', () => {
  expect(found('acceptor', small, false)).toEqual([]);
});

it('alerts if a service cannot read its neighbour', () => {
  const connection = { senderId: 'a', readerId: 'b', eventTypes: ['e'], problem: '' };
  const connections = [connection, { ...connection, readerId: 'c', problem: 'why' }];
  expect(alertsOf({ components: [], connections })).toEqual([
    { name: 'schema_compatibility_failures', component: 'c', message: 'why' },
  ]);
});

it('the command that drops a source is quoted for a shell', () => {
  const source = { tenant: 't', signal: 'logs', namespace: 'shop', name: `ada's`, growth: 1e6, usual: 0, rejected: 0 };
  expect(sourceAlert(source).message).toContain(
    `signaldb drop add --tenant t --signal logs --for 1h '{namespace="shop", service_name="ada'\\''s"}'`,
  );
});

it.each([
  [7200, []],
  [11_000, [expect.stringContaining('compaction of a.logs has been behind for 3 hours')]],
])('maintenance that is %i s behind gives the alerts %j', (seconds, messages) => {
  expect(maintenanceAlerts('writer-1', 'compaction of a.logs', seconds).map(({ message }) => message)).toEqual(
    messages,
  );
});
