import { PermanentError, type StepContext, type StepSpec } from '@signaldb/pipeline';
import type { StepHost } from '../host.ts';
import type { Launched } from '../launch/launched.ts';
import { ownPod } from '../launch/own-pod.ts';
import { launchProcesses } from '../launch/processes.ts';
import type { ComponentConfig } from './component-config.ts';
import { openGateway } from './gateway.ts';

/** Starts a component as processes or pods, with a gateway at which they register. One with an `endpoint` runs already. */
export async function launch(
  step: StepSpec<ComponentConfig>,
  context: StepContext,
  { controlPlane }: StepHost,
  token: string,
): Promise<Launched> {
  const { endpoint } = step.config;
  if (endpoint) {
    const instances = [{ address: endpoint, healthUrl: undefined }];
    return { instances: () => instances, problem: () => undefined, startMsMax: 60_000, close: async () => {} };
  }
  const { driver } = context.pipeline;
  const isProcess = step.command.length > 0 && (!step.image || driver === 'process' || driver === 'local');
  const own = isProcess ? undefined : ownPod();
  if (!isProcess && !step.image) throw new PermanentError('a component needs a command, an image or config.endpoint');
  if (!isProcess && !own)
    throw new PermanentError(
      'an image runs only on Kubernetes, with the Helm value pipelines.workloads. Elsewhere, use a command with driver: process, or "signaldb translate -o docker-compose"',
    );
  const contact = await openGateway(step, { context, controlPlane, host: own?.ip ?? '127.0.0.1', token });
  try {
    const launched = own
      ? await (await import('../launch/workloads.ts')).launchWorkload(step, { context, contact, own })
      : await launchProcesses(step, context, contact);
    return { ...launched, close: () => launched.close().finally(contact.close) };
  } catch (error) {
    await contact.close();
    throw error;
  }
}
