import { expect, it } from '@jest/globals';
import { bearer, openChannel } from '@signaldb/component/wire';
import { GrpcError, Status } from '@signaldb/grpc';
import { ControlPlaneService, ServiceInfo } from '@signaldb/proto/flowctl/arrow';
import { ControlPlaneServiceService, RegisterRequest } from '@signaldb/proto/flowctl/v1/control_plane';
import { createClient } from 'nice-grpc';
import { StepBench } from '../testing/open-step.ts';
import { openGateway } from './gateway.ts';

it('registers components under their step, whatever they say they are', async () => {
  await using bench = new StepBench();
  const context = bench.context({});
  const options = { context, controlPlane: bench.host.controlPlane, host: '127.0.0.1', token: 'secret' };
  const gateway = await openGateway(context.pipeline.steps[0]!, options);
  const channel = openChannel(gateway.endpoint);
  const { register } = createClient(ControlPlaneService, channel);
  const writer = ServiceInfo.fromPartial({
    serviceId: 'writer-1',
    metadata: { role: 'writer', location: 'grpc://x:1' },
  });
  await expect(register(writer)).rejects.toThrow('UNAUTHENTICATED');
  expect((await register(writer, { metadata: bearer('secret') })).connectionInfo).toEqual({});
  const sdk = createClient(ControlPlaneServiceService, channel);
  const { serviceId } = await sdk.registerComponent(RegisterRequest.fromPartial({ component: { id: 'go' } }));
  await sdk.heartbeat({ serviceId, status: 0, metrics: { count: '1' } });
  const shown = [...bench.registered.values()].map((info) => [info.serviceId, info.role, info.location, info.metadata]);
  expect(shown).toEqual([
    ['default/test/in/writer-1', 'component', '', { heartbeat_interval_ms: '2000' }],
    ['default/test/in/go', 'component', '', { heartbeat_interval_ms: '30000' }],
  ]);
  bench.host.controlPlane.register = () => Promise.reject(new GrpcError(Status.FAILED_PRECONDITION, 'column "id"'));
  await expect(register(writer, { metadata: bearer('secret') })).rejects.toThrow('column "id"');
  expect(await bench.failure.promise).toMatchObject({
    name: 'PermanentError',
    message: 'its registration was rejected: column "id"',
  });
  channel.close();
  await gateway.close();
  expect(bench.registered.size).toBe(0);
});
