// SignalDB may have several clusters, and the series of one must not stand in for those of another.
import { parseYaml, plainYaml } from '@signaldb/runtime';
import { anyOf } from './comparison.ts';
import type { Pair, PrometheusApi, Steps } from './prometheus-api.ts';

/**
 * Selects the series in SignalDB that come from Prometheus' cluster. Undefined if there are no others.
 * @param config Prometheus' configuration, as it prints it
 * @throws Error if the user has to choose
 */
export async function clusterSelector(
  servers: Pair<PrometheusApi>,
  config: string,
  steps: Steps,
): Promise<string | undefined> {
  const [, written] = /^ {2}external_labels:\n(?: {4}.*\n)*? {4}cluster: (.+)/m.exec(config) ?? [];
  const external = written && String(plainYaml(parseYaml(written)!));
  // An external label doesn't replace that of a series, such as the name of a database cluster.
  const own = await servers[0].labelValues('cluster', steps.end);
  const up = await servers[1].range('group by (cluster) (up)', { ...steps, start: steps.end });
  const others = up.map(({ labels }) => labels.cluster ?? '').filter((name) => name !== external && !own.has(name));
  if (others.length === 0) return undefined;
  if (external) return `{cluster=~${anyOf([external, ...own])}}`;
  if (others.length === 1) return undefined;
  throw new Error(
    `SignalDB has the clusters ${JSON.stringify(others)}, and Prometheus has no external label "cluster". Choose one with --selector '{cluster="NAME"}'.`,
  );
}
