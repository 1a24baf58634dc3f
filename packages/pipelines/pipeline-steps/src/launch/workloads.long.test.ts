// tests/cluster runs workloads in a real cluster. This server only records the requests.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import { KubeConfig } from '@kubernetes/client-node';
import { until } from '@signaldb/runtime/testing/until';
import { StepBench } from '../testing/open-step.ts';
import { launchWorkload } from './workloads.ts';

const pods = [
  { metadata: { name: 'a', uid: '1' }, status: { podIP: 'fd00::1', containerStatuses: [{ state: { running: {} } }] } },
  {
    metadata: { name: 'b', uid: '2' },
    status: { containerStatuses: [{ state: { waiting: { reason: 'ErrImagePull' } } }] },
  },
];

it('creates a Deployment that its pod owns, finds the pods, and removes it', async () => {
  const calls = new Set<string>();
  let created = '';
  const server = createServer((request, response) => {
    calls.add(`${request.method} ${request.url?.replace(/%3D.*/, '').replace(/.*\/ns\//, '')}`);
    void text(request).then((body) => {
      created ||= body;
      response.setHeader('content-type', 'application/json').end(body || JSON.stringify({ items: pods }));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const config = new KubeConfig();
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  config.loadFromClusterAndUser({ name: 'test', server: url, skipTLSVerify: true }, { name: 'runner' });
  await using bench = new StepBench();
  const launch = (more: object) => {
    const context = bench.context({ sources: [{ id: 'My_Step', image: 'example', ...more }] });
    const own = { name: 'runner-0', uid: 'u', namespace: 'ns', ip: '10.0.0.1', release: 'signaldb' };
    return launchWorkload(context.pipeline.steps[0]!, { context, contact: { endpoint: 'e', token: 't' }, own, config });
  };

  await expect(launch({ secrets: [{ name: 'signaldb-auth', env: 'KEY' }] })).rejects.toThrow(
    'has to begin with "pipeline-"',
  );
  await expect(launch({ volumes: [{ host_path: '/', mount_path: '/host' }] })).rejects.toThrow(
    "can't mount / of its node",
  );
  expect(calls.size).toBe(0);
  const workload = await launch({ replicas: 2, env: { TEXT: '$(FLOWCTL_TOKEN)' } });
  await until(() => workload.instances().length > 0);
  expect(workload.instances().map(({ address }) => address)).toEqual(['[fd00::1]:50051']);
  expect(workload.problem()).toBe('pod b: ErrImagePull');
  await workload.close();
  server.close().closeAllConnections();

  const { metadata, spec } = JSON.parse(created);
  expect(metadata).toMatchObject({
    name: expect.stringMatching(/^test-my-step-\w{8}$/),
    ownerReferences: [{ kind: 'Pod', uid: 'u' }],
  });
  expect(spec).toMatchObject({ replicas: 2, template: { spec: { automountServiceAccountToken: false } } });
  expect(spec.template.spec.containers[0].env).toContainEqual({ name: 'TEXT', value: '$$(FLOWCTL_TOKEN)' });
  expect([...calls].map(decodeURIComponent)).toEqual([
    'DELETE deployments?labelSelector=signaldb.io/step',
    'POST deployments',
    'GET pods?labelSelector=signaldb.io/workload',
    'DELETE deployments?labelSelector=signaldb.io/workload',
  ]);
});
