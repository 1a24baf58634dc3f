// Scrape targets, by job.
import { allLogs, literalPattern, matcher, quote } from './queries.ts';
import type { Labels } from './series.ts';

export interface Target {
  readonly labels: Labels;
  readonly scrapePool: string;
  readonly health: 'up' | 'down' | 'unknown';
  readonly lastScrape: string;
  /** In seconds. */
  readonly lastScrapeDuration: number;
  readonly lastScrapeSamples?: number;
}

export interface Job {
  readonly name: string;
  readonly targets: readonly Target[];
  readonly down: number;
}

export const isDown = ({ health }: Target): boolean => health === 'down';
const { compare } = new Intl.Collator('en', { numeric: true });

/** Jobs with a target that is down come first. */
export function jobsOf(all: readonly Target[]): Job[] {
  const jobs = [...Map.groupBy(all, ({ scrapePool }) => scrapePool)].map(([name, targets]) => ({
    name,
    targets: targets.sort((a, b) => compare(targetName(a), targetName(b))),
    down: targets.filter(isDown).length,
  }));
  return jobs.sort((a, b) => Math.sign(b.down) - Math.sign(a.down) || compare(a.name, b.name));
}

const podOf = (labels: Labels) => ({
  pod: labels.pod ?? labels.k8s_pod_name ?? labels.kubernetes_pod_name,
  namespace: labels.namespace ?? labels.k8s_namespace_name ?? labels.kubernetes_namespace,
});

/** A pod's or a node's name says more than an IP address. A kubelet is several targets, which differ in their path. */
export function targetName({ labels }: Target): string {
  const { instance = '', metrics_path: path = '' } = labels;
  const { pod, namespace } = podOf(labels);
  const known = pod ? [namespace ?? [], pod].flat().join('/') : labels.node;
  const cluster = labels.cluster ? `${labels.cluster}: ` : '';
  return `${cluster}${/^(?:[\d.]+(?::|$)|\[|$)/.test(instance) ? (known ?? instance) : instance} ${path}`.trim();
}

/** Conditions for the target's series. `namespace` and `pod` aren't among them, because a series may have its own. */
export const seriesFilters = ({ labels }: Target): string[] =>
  ['job', 'instance', 'metrics_path', 'cluster'].flatMap((name) => (labels[name] ? matcher(name, labels[name]) : []));

/** The LogQL for the lines of the target's pod. Undefined if it isn't a pod. */
export function podLogs({ labels }: Target): string | undefined {
  const { pod, namespace } = podOf(labels);
  // Not every agent names the namespace in this way.
  const inNamespace = namespace ? ` | k8s_namespace_name=~${quote(`${literalPattern(namespace)}|`)}` : '';
  return pod && `${allLogs} | k8s_pod_name=${quote(pod)} or pod=${quote(pod)}${inNamespace}`;
}
