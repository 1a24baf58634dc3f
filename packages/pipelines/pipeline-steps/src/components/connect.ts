import { bearer, eventTypesOf, openChannel } from '@signaldb/component/wire';
import { Status } from '@signaldb/grpc';
import { PermanentError, type StepSpec } from '@signaldb/pipeline';
import { ServiceType } from '@signaldb/proto/flowctl/arrow';
import { ComponentService } from '@signaldb/proto/flowctl/component';
import { type Channel, ClientError, createClient } from 'nice-grpc';
import type { Link } from './link.ts';
import { connectSdk } from './sdk-link.ts';

export const hasCode = (error: unknown, code: number): error is ClientError =>
  error instanceof ClientError && error.code === code;

interface Target {
  readonly address: string;
  readonly token: string | undefined;
  readonly signal: AbortSignal;
}

/** Connects to an instance, and finds out which protocol it speaks. @throws PermanentError if it doesn't fit the step */
export async function connect(step: StepSpec, target: Target): Promise<Link> {
  const channel = openChannel(target.address);
  try {
    return await connectOwn(step, channel, target).catch((error) => {
      if (!hasCode(error, Status.UNIMPLEMENTED)) throw error;
      return connectSdk(step, target.address, channel, target.signal);
    });
  } catch (error) {
    channel.close();
    if (!hasCode(error, Status.UNIMPLEMENTED)) throw error;
    throw new PermanentError(
      `${target.address} serves neither flowctl.Component nor a ${step.role} of flowctl's Go SDK`,
    );
  }
}

async function connectOwn({ role }: StepSpec, channel: Channel, { address, token, signal }: Target): Promise<Link> {
  const client = createClient(ComponentService, channel);
  const metadata = bearer(token);
  const info = await client.describe({}, { metadata, signal });
  const [typeName] = Object.entries(ServiceType).find(([, value]) => value === info.serviceType) ?? ['UNRECOGNIZED'];
  const type = typeName.replace('SERVICE_TYPE_', '').toLowerCase();
  if (type !== role) throw new PermanentError(`the component's type is ${type}, but the step is listed under ${role}s`);
  const stop = new AbortController();
  return {
    address,
    ...eventTypesOf(info),
    isSdk: false,
    probe: (signal) => client.describe({}, { metadata, signal }),
    deliver: (delivery, signal) =>
      client.deliver(delivery, { metadata, signal: AbortSignal.any([signal, stop.signal]) }),
    close() {
      stop.abort();
      channel.close();
    },
  };
}
