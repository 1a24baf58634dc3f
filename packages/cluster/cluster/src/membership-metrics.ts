import type { Metrics } from '@signaldb/runtime';
import type { Membership } from './membership.ts';

/**
 * Adds metrics on the connection to the control plane and the difference between the clocks. @param service the
 * service's role, which distinguishes services in one process
 */
export function addMembershipMetrics(service: string, metrics: Metrics, membership: Membership): void {
  metrics.gauge({
    name: 'signaldb_control_plane_connected',
    help: 'Whether the control plane answered the last heartbeat (1) or not (0)',
    labels: ['service'],
    collect: (gauge) => gauge.set({ service }, Number(membership.registered)),
  });
  metrics.gauge({
    name: 'signaldb_clock_offset_seconds',
    help: 'How far the clock of this machine is ahead of the control plane’s; negative if it is behind',
    labels: ['service'],
    collect(gauge) {
      if (membership.clockOffsetMs !== undefined) gauge.set({ service }, membership.clockOffsetMs / 1000);
    },
  });
}
