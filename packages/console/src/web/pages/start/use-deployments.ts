import { type Deployment, loadDeployments, namesService } from '../../analysis/deployments.ts';
import type { Period } from '../../analysis/samples.ts';
import { wholeSourceOf } from '../../client/tempo.ts';
import { type Load, useLoad } from '../../client/use-load.ts';

/** More would cover a chart. */
const deploymentsMax = 30;

/** The newest deployments of a period: all, or those that name a service. */
export function useDeployments(
  { fromMs, toMs }: Period,
  service: string | undefined,
  after: Load<unknown>,
): Deployment[] {
  const { data = [] } = useLoad((signal) => loadDeployments({ ...wholeSourceOf(signal), fromMs, toMs }), [], { after });
  return data.filter((one) => service === undefined || namesService(one, service)).slice(0, deploymentsMax);
}
