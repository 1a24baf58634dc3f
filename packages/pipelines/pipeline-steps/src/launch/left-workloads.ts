import { ownPod } from './own-pod.ts';

/** Removes the workloads that a killed runner in this pod has left. Does nothing, and loads nothing, without workloads. */
export async function removeLeftWorkloads(): Promise<void> {
  const own = ownPod();
  if (own) await (await import('./workloads.ts')).removeOwnWorkloads(own);
}
