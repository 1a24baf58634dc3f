import { isViewFile } from '@signaldb/iceberg';
import type { Metrics } from '@signaldb/runtime';
import type { Machine } from './state/machine.ts';
import { pointersOf } from './store/pointers.ts';

/** Gauges of the state. Their values are read when Prometheus asks for them. */
export function flowctlMetrics(metrics: Metrics, machine: Pick<Machine, 'state'>): void {
  metrics.gauge({
    name: 'signaldb_flowctl_services',
    help: 'Registered services by role and health',
    labels: ['role', 'healthy'],
    collect(gauge) {
      gauge.reset();
      for (const { info, healthy } of machine.state.services.values())
        gauge.inc({ role: info.role || info.type, healthy: String(healthy) });
    },
  });
  metrics.gauge({
    name: 'signaldb_flowctl_logs',
    help: 'Write-ahead logs that are not drained',
    collect: (gauge) => gauge.set([...machine.state.logs.values()].filter(({ drained }) => !drained).length),
  });
  metrics.gauge({
    name: 'signaldb_flowctl_tables',
    help: 'Iceberg tables in the catalog',
    collect: (gauge) =>
      gauge.set(pointersOf(machine.state.namespaces).filter(({ location }) => !isViewFile(location)).length),
  });
  metrics.gauge({
    name: 'signaldb_flowctl_state_revision',
    help: 'Revision of the watched state',
    collect: (gauge) => gauge.set(machine.state.revision),
  });
}
