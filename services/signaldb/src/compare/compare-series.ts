// The jobs and metrics that only Prometheus has. Lists of labels are cheap and give the candidates. A query confirms them,
// because Prometheus also lists series that ended hours ago.
import type { Comparison, Finding } from './comparison.ts';
import { ofBoth, type Series } from './prometheus-api.ts';

const namesPerQuery = 100;

/** The numbers of series that Prometheus now has of a job's metrics. */
async function liveSeries(
  { servers, steps }: Comparison,
  ofJob: string,
  names: readonly string[],
): Promise<Map<string, number>> {
  const counts = new Map<string, number>();
  for (let first = 0; first < names.length; first += namesPerQuery) {
    const patterns = names
      .slice(first, first + namesPerQuery)
      .map((name) => name.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
    const query = `count by (__name__) ({${ofJob}, __name__=~${JSON.stringify(patterns.join('|'))}})`;
    // A metric that has appeared since the scrape before may still be on its way to SignalDB.
    for (const { labels, values } of await servers[0].range(query, { ...steps, start: steps.end - steps.step }))
      if (values.size === 2) counts.set(labels.__name__!, values.get(steps.end)!);
  }
  return counts;
}

/** Says so if SignalDB had fewer healthy targets of a job than Prometheus at each of the last three steps. */
function missingTargets(
  { steps }: Comparison,
  theirs: Series | undefined,
  ours: Series | undefined,
): string | undefined {
  const at = (series: Series | undefined, back: number) => series?.values.get(steps.end - back * steps.step) ?? 0;
  const hasFewer = [0, 1, 2].every((back) => at(ours, back) < at(theirs, back));
  return hasFewer ? `targets that are up: ${at(theirs, 0)} in Prometheus, ${at(ours, 0)} in SignalDB` : undefined;
}

/** @param written the metrics that rules write, which are compared as rules */
export async function compareSeries(
  comparison: Comparison,
  written: ReadonlySet<string>,
): Promise<{ jobs: Finding[]; metrics: Finding[] }> {
  const { servers, steps, isIgnored } = comparison;
  const [theirJobs, ourJobs] = await ofBoth(servers, (api) => api.labelValues('job', steps.end));
  // A target counts once, even if both Prometheus and a Collector send its samples.
  const healthy = await ofBoth(servers, (api) => api.range('sum by (job) (max by (job, instance) (up))', steps));
  const allOurNames = await servers[1].labelValues('__name__', steps.end);
  const jobs: Finding[] = [];
  const missing: { name: string; job: string }[] = [];
  for (const job of [...[...theirJobs].filter((name) => !isIgnored(name)), '']) {
    const ofJob = `job=${JSON.stringify(job)}`;
    const selector = job ? `{${ofJob}}` : '{job="", __name__!=""}';
    const [theirs, ours] = await ofBoth(servers, (api) => api.labelValues('__name__', steps.end, selector));
    const candidates = [...theirs].filter((name) => !ours.has(name) && !written.has(name) && !isIgnored(name));
    const live = await liveSeries(comparison, ofJob, candidates);
    const isAbsent = job !== '' && !ourJobs.has(job) && live.size > 0;
    const [theirTargets, ourTargets] = healthy.map((all) => all.find(({ labels }) => labels.job === job));
    const series = [...live.values()].reduce((sum, count) => sum + count, 0);
    const detail = isAbsent ? `${series} series` : missingTargets(comparison, theirTargets, ourTargets);
    if (detail) jobs.push({ name: job, detail });
    // An absent job may only have another name.
    for (const name of live.keys()) if (!isAbsent || !allOurNames.has(name)) missing.push({ name, job });
  }
  const metrics = Array.from(
    Map.groupBy(missing, ({ name }) => name),
    ([name, all]) => ({
      name,
      detail: all.map(({ job }) => job || '(none)').join(', '),
    }),
  );
  return { jobs, metrics: metrics.sort((a, b) => (a.name < b.name ? -1 : 1)) };
}
