import { setTimeout as sleep } from 'node:timers/promises';
import { Status } from '@signaldb/grpc';
import { ControlPlaneService, type ServiceInfo } from '@signaldb/proto/flowctl/arrow';
import { ClientError, createClient } from 'nice-grpc';
import { bearer, openChannel } from './channel.ts';

/** A third of the control plane's default lease. */
const heartbeatIntervalMs = 2000;
const callTimeoutMs = 5000;
const refusals: readonly number[] = [
  Status.INVALID_ARGUMENT,
  Status.FAILED_PRECONDITION,
  Status.UNAUTHENTICATED,
  Status.PERMISSION_DENIED,
];

interface RegistrationOptions {
  readonly endpoint: string;
  readonly token: string | undefined;
  readonly info: ServiceInfo;
  readonly metrics: () => Record<string, number>;
  readonly signal: AbortSignal;
}

/**
 * Registers, and then sends heartbeats until the signal aborts. Resolves after the first attempt. A control plane that is
 * away doesn't stop the component, which registers when it is back.
 * @throws Error if the first attempt is refused
 */
export async function register({ endpoint, token, info, metrics, signal }: RegistrationOptions): Promise<void> {
  const channel = openChannel(endpoint);
  signal.addEventListener('abort', () => channel.close(), { once: true });
  const client = createClient(ControlPlaneService, channel);
  const options = () => ({ metadata: bearer(token), signal: AbortSignal.timeout(callTimeoutMs) });
  let serviceId: string | undefined;
  let warned = '';

  async function report(): Promise<void> {
    if (serviceId === undefined) ({ serviceId } = await client.register(info, options()));
    else await client.heartbeat({ serviceId, timestamp: undefined, metrics: metrics() }, options());
  }

  function warnOnce(message: string): void {
    if (message !== warned) process.emitWarning(message);
    warned = message;
  }

  async function keepReporting(): Promise<void> {
    // The pause rejects when the signal aborts.
    while (await sleep(heartbeatIntervalMs, true, { signal }).catch(() => false))
      await report().catch((error) => {
        if (error.name === 'AbortError' || signal.aborted) return;
        if (!(error instanceof ClientError)) return warnOnce(`a heartbeat failed: ${error}`);
        if (error.code === Status.NOT_FOUND) serviceId = undefined;
        else if (refusals.includes(error.code)) warnOnce(`the control plane rejects this component: ${error.details}`);
      });
  }

  await report().catch((error) => {
    if (error instanceof ClientError && refusals.includes(error.code))
      throw new Error(`the registration was rejected: ${error.details}`);
  });
  void keepReporting();
}
