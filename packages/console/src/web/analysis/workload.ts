import { quote } from '../model/queries.ts';
import { serviceField } from './services.ts';
import { findTraces, labelsOf, type Source } from './source.ts';

const workloadAttributes = ['deployment', 'statefulset', 'daemonset', 'cronjob', 'job'].map(
  (kind) => `k8s.${kind}.name`,
);

/** The Kubernetes workload of a service's spans. Collectors name a container's lines after it, whatever its SDK calls itself. */
export async function loadWorkload(source: Source, service: string): Promise<string | undefined> {
  const fields = workloadAttributes.map((name) => `resource.${name}`).join(', ');
  const [trace] = await findTraces(source, `{ ${serviceField} = ${quote(service)} } | select(${fields})`, 1);
  const labels = labelsOf(trace?.spanSets?.[0]?.spans?.[0]?.attributes);
  return workloadAttributes.map((name) => labels[name]).find(Boolean);
}
