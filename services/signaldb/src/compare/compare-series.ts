// The jobs, metrics, series and labels that only Prometheus has. Lists of labels are cheap and give the candidates. A query
// confirms them, because Prometheus also lists series that ended hours ago.
import { anyOf, type Comparison, type Finding } from './comparison.ts';
import { ofBoth, type Pair, type Series } from './prometheus-api.ts';

const namesPerQuery = 100;

/**
 * By metric, the fewest series that Prometheus had in the last three steps, and the most that SignalDB had. So series that
 * come and go, or are still on their way, make no difference. Metrics that Prometheus doesn't have now are left out.
 */
async function countSeries(
  { servers, steps }: Comparison,
  matchers: string,
  names: readonly string[],
): Promise<Map<string, Pair<number>>> {
  const counts = new Map<string, Pair<number>>();
  const last = { ...steps, start: steps.end - 2 * steps.step };
  for (let first = 0; first < names.length; first += namesPerQuery) {
    const query = `count by (__name__) ({${matchers}, __name__=~${anyOf(names.slice(first, first + namesPerQuery))}})`;
    const [theirs, ours] = await ofBoth(servers, (api) => api.range(query, last));
    for (const { labels, values } of theirs) {
      if (!values.has(steps.end) || !values.has(steps.end - steps.step)) continue;
      const ourCounts = ours.find((series) => series.labels.__name__ === labels.__name__)?.values.values() ?? [];
      counts.set(labels.__name__!, [Math.min(...values.values()), Math.max(0, ...ourCounts)]);
    }
  }
  return counts;
}

/** The labels that fewer series of these metrics have in SignalDB. A target's label may be missing from only some of them. */
async function lostLabels(comparison: Comparison, ofJob: string, names: readonly string[]): Promise<string[]> {
  const { servers, steps, isIgnored } = comparison;
  const [theirs, ours] = await ofBoth(servers, (api) => api.labelNames(steps.end, `{${ofJob}, __name__!=""}`));
  const ofTargets = await servers[0].labelNames(steps.end, `up{${ofJob}}`);
  const lost: string[] = [];
  for (const label of [...theirs].filter((name) => !ours.has(name) || ofTargets.has(name))) {
    if (label === '__name__' || label === 'job' || isIgnored(label)) continue;
    const written = /^[a-z_]\w*$/i.test(label) ? label : JSON.stringify(label);
    const counts = await countSeries(comparison, `${ofJob}, ${written}!=""`, names);
    if ([...counts.values()].some(([theirCount, ourCount]) => ourCount < theirCount)) lost.push(label);
  }
  return lost;
}

/** Says so if a job has none of Prometheus' targets, as when SignalDB has it only from another cluster. */
async function otherTargets(
  { servers, steps, stack, isIgnored }: Comparison,
  job: string,
): Promise<string | undefined> {
  if (isIgnored('instance') || stack?.changesLabel(job, 'instance')) return undefined;
  const [theirs, ours] = await ofBoth(servers, (api) =>
    api.labelValues('instance', steps.end, `up{job=${JSON.stringify(job)}}`),
  );
  if (theirs.size === 0 || ours.size === 0 || [...theirs].some((instance) => ours.has(instance))) return undefined;
  return `all instances, such as ${[...theirs][0]}; SignalDB has others, such as ${[...ours][0]}`;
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

type SeriesFindings = Record<'jobs' | 'metrics' | 'series' | 'labels' | 'expected', Finding[]>;

/** @param written the metrics that rules write, which are compared as rules */
export async function compareSeries(comparison: Comparison, written: ReadonlySet<string>): Promise<SeriesFindings> {
  const { servers, steps, isIgnored, stack } = comparison;
  const [theirJobs, ourJobs] = await ofBoth(servers, (api) => api.labelValues('job', steps.end));
  // A target counts once, even if both Prometheus and a Collector send its samples.
  const healthy = await ofBoth(servers, (api) => api.range('sum by (job) (max by (job, instance) (up))', steps));
  const allOurNames = await servers[1].labelValues('__name__', steps.end);
  const found: SeriesFindings = { jobs: [], metrics: [], series: [], labels: [], expected: [] };
  for (const job of [...[...theirJobs].filter((name) => !isIgnored(name)), '']) {
    if (stack?.hasProgram(job)) {
      found.expected.push({ name: job, detail: 'a program of the stack' });
      continue;
    }
    const shown = job || '(none)';
    const ofJob = `job=${JSON.stringify(job)}`;
    const names = await servers[0].labelValues('__name__', steps.end, `{${ofJob}, __name__!=""}`);
    const counts = await countSeries(
      comparison,
      ofJob,
      [...names].filter((name) => !written.has(name) && !isIgnored(name)),
    );
    const isAbsent = job !== '' && !ourJobs.has(job) && counts.size > 0;
    const [theirTargets, ourTargets] = healthy.map((all) => all.find(({ labels }) => labels.job === job));
    const detail = isAbsent
      ? `${[...counts.values()].reduce((sum, [theirs]) => sum + theirs, 0)} series`
      : (missingTargets(comparison, theirTargets, ourTargets) ?? (await otherTargets(comparison, job)));
    if (detail) found.jobs.push({ name: job, detail });
    const complete: string[] = [];
    for (const [name, [theirs, ours]] of counts) {
      if (ours >= theirs) complete.push(name);
      else if (stack?.dropsMetric(job, name)) found.expected.push({ name, detail: `a metric of ${job}` });
      // An absent job may only have another name.
      else if (ours === 0 && !(isAbsent && allOurNames.has(name))) found.metrics.push({ name, detail: shown });
      else if (!detail) found.series.push({ name, detail: `${shown}: ${ours} of ${theirs}` });
    }
    for (const name of await lostLabels(comparison, ofJob, complete)) {
      if (stack?.changesLabel(job, name)) found.expected.push({ name, detail: `a label of ${job}` });
      else found.labels.push({ name, detail: shown });
    }
  }
  return { ...found, metrics: byName(found.metrics), series: byName(found.series), labels: byName(found.labels) };
}

/** Joins the findings of several jobs. */
const byName = (findings: readonly Finding[]): Finding[] =>
  [...Map.groupBy(findings, ({ name }) => name)]
    .map(([name, all]) => ({ name, detail: all.map(({ detail }) => detail).join(', ') }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
