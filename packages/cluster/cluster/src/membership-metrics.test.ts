import { expect, it } from '@jest/globals';
import { createMetrics } from '@signaldb/runtime';
import { until } from '@signaldb/runtime/testing/until';
import { addMembershipMetrics } from './membership-metrics.ts';
import { createFakeControlPlane, exampleInfo } from './testing/fake-control-plane.ts';
import { joinCluster } from './testing/join-cluster.ts';

it('shows for each service whether it reaches the control plane, and how far the clocks differ', async () => {
  const metrics = createMetrics();
  const controlPlane = createFakeControlPlane();
  controlPlane.clockBehindMs = 360_000;
  const joined = ['router', 'querier'].map((service) => {
    const membership = joinCluster({ controlPlane, info: exampleInfo(service), heartbeatIntervalMs: 5 });
    addMembershipMetrics(service, metrics, membership);
    return membership;
  });
  const value = async (name: string, service: string) =>
    Number(
      new RegExp(`^signaldb_${name}\\{service="${service}"\\} (\\S+)$`, 'm').exec(
        await metrics.registry.metrics(),
      )?.[1],
    );
  try {
    await until(() => joined.every(({ clockOffsetMs }) => clockOffsetMs !== undefined));
    for (const service of ['router', 'querier']) {
      expect(await value('control_plane_connected', service)).toBe(1);
      expect(Math.round(await value('clock_offset_seconds', service))).toBe(360);
    }
    controlPlane.away = true;
    await until(() => joined.every(({ registered }) => !registered));
    expect(await value('control_plane_connected', 'router')).toBe(0);
  } finally {
    controlPlane.away = false;
    await Promise.all(joined.map((membership) => membership.leave()));
  }
});
