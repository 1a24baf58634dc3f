// `npm run bench rules -- [--prometheus PATH --series 50000 --rules DIR]`: evaluates the chart's rules while samples
// arrive, or kube-prometheus' (DIR is its directory `manifests`). SignalDB and Prometheus run side by side, and get the
// same samples.
// The CPU time of the rules is that of an interval with them, less that of an interval without them. It is measured
// after the start, and again after many evaluations in quick succession, as in a server that has run for hours.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { encodeRemoteWrite, remoteWriteHeaders } from '@signaldb/otlp-rows/testing/remote-write';
import { readRules } from '@signaldb/rules';
import { postUntilAccepted } from './kit/sender.ts';
import { cpuOf, peakMemoryOf } from './process-usage.ts';
import { programAt } from './program.ts';
import { figure, hardware, printTable } from './report.ts';
import { type ClusterSeries, clusterSeries } from './rules/cluster-series.ts';
import { type Evaluator, startPrometheusEvaluator, startSignaldbEvaluator } from './rules/evaluators.ts';
import { waitFor } from './subjects/wait-for.ts';

/** Prometheus' default for remote write. */
const samplesPerRequest = 2000;
const pastStepsPerRequest = 20;
/** The series began a day before the first sample. */
const ageSeconds = 86_400;
const quickIntervalMs = 2000;

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      rules: { type: 'string' },
      prometheus: { type: 'string' },
      series: { type: 'string', default: '50000' },
      /** Seconds between samples and between evaluations, as in kube-prometheus. */
      interval: { type: 'string', default: '30' },
      /** Intervals: of samples before the start, with rules before the measurement, and measured. */
      past: { type: 'string', default: '120' },
      'warm-up': { type: 'string', default: '1.5' },
      rounds: { type: 'string', default: '3' },
      /** Evaluations of each rule before the second measurement. */
      warm: { type: 'string', default: '120' },
    },
  });
  const [intervalMs, past, rounds] = [1000 * Number(values.interval), Number(values.past), Number(values.rounds)];
  // All groups get one interval, so that the measured time has the same evaluations in each database.
  const groups = (values.rules ? rulesIn(resolve(process.env.INIT_CWD ?? '.', values.rules)) : chartRules())
    .flatMap((text) => readRules(text))
    .map(({ definition }) => ({ ...definition.written, interval: `${values.interval}s` }));
  const queries = groups.flatMap(({ rules }) => rules.map(({ expr }) => expr));
  const series = clusterSeries(Number(values.series), queries);
  const program = values.prometheus && programAt(values.prometheus);

  await using started = new AsyncDisposableStack();
  const stop = (evaluator: Evaluator) => evaluator.stop();
  const evaluators = [started.adopt(await startSignaldbEvaluator(), stop)];
  if (program) evaluators.push(started.adopt(await startPrometheusEvaluator(program), stop));
  const sender = senderOf(series, evaluators, Date.now() - past * intervalMs, intervalMs);
  console.error('writing the past …');
  await sender.sendPast(past);
  const stopped = new AbortController();
  const sending = sender.sendLive(past, stopped.signal);
  started.defer(() => sending.catch(() => {}));
  started.defer(() => stopped.abort());
  const pass = (intervals: number) => Promise.race([sleep(intervals * intervalMs), sending]);
  const forAll = <T>(action: (evaluator: Evaluator) => Promise<T>) => Promise.all(evaluators.map(action));
  const load = (wanted: typeof groups) =>
    forAll(async (evaluator) => {
      await evaluator.load(wanted);
      await waitFor(
        `the rules of ${evaluator.name}`,
        async () => (await groupsOf(evaluator)).length === wanted.length,
        500,
        60_000,
      );
    });
  const measure = (intervals: number) =>
    forAll(async ({ pid, counts }) => {
      const [before, cpu] = [await counts(), cpuOf(pid).total];
      await pass(intervals);
      const cpuMs = (1000 * (cpuOf(pid).total - cpu)) / intervals;
      const after = await counts();
      const growth = (name: keyof typeof after): number => after[name] - before[name];
      return { cpuMs, evaluations: growth('evaluations'), missed: growth('missed'), failures: growth('failures') };
    });

  console.error('evaluating …');
  await load(groups);
  await pass(Number(values['warm-up']));
  const first = await measure(rounds);
  const results = await forAll(resultsOf);
  const peaks = evaluators.map(({ pid }) => peakMemoryOf(pid));
  console.error('warming up …');
  await load(groups.map((group) => ({ ...group, interval: `${quickIntervalMs / 1000}s` })));
  await pass((Number(values.warm) * quickIntervalMs) / intervalMs);
  await load(groups);
  await pass(Number(values['warm-up']));
  const warm = await measure(rounds);
  const busy = first.map((one, i) => ({
    evaluations: one.evaluations + warm[i]!.evaluations,
    missed: one.missed + warm[i]!.missed,
    failures: one.failures + warm[i]!.failures,
  }));
  // This comes last, because work that is left from writing the past would make the rules seem cheaper.
  console.error('measuring without rules …');
  await load([]);
  await pass(0.2);
  const idle = await measure(1);

  console.log(
    `\n${queries.length} rules over ${figure(series.length)} series, every ${values.interval} s; ${hardware()}.`,
  );
  const row = (title: string, cell: (i: number) => number | string) => [
    title,
    ...evaluators.map((_, i) => String(cell(i))),
  ];
  printTable([
    row('', (i) => evaluators[i]!.name),
    row(`evaluations of rules, of ${2 * queries.length * rounds}`, (i) => busy[i]!.evaluations),
    row('missed evaluations of groups', (i) => busy[i]!.missed),
    row('failed evaluations', (i) => busy[i]!.failures),
    row('CPU ms an interval for the rules, after the start', (i) => figure(first[i]!.cpuMs - idle[i]!.cpuMs)),
    row('**CPU ms an interval for the rules, warm**', (i) => figure(warm[i]!.cpuMs - idle[i]!.cpuMs)),
    row('CPU ms an interval in all, warm', (i) => figure(warm[i]!.cpuMs)),
    row('recorded series', (i) => results[i]!.recorded),
    row('pending and firing alerts', (i) => results[i]!.alerts),
    row('peak memory, MiB', (i) => figure(peaks[i]! / 2 ** 20)),
  ]);
  for (const [i, { errors }] of results.entries())
    for (const error of errors) console.log(`${evaluators[i]!.name}, ${error}`);
  if (busy.some(({ missed, failures, evaluations }) => missed + failures > 0 || evaluations === 0))
    process.exitCode = 1;
}

const chartRules = (): string[] =>
  ['cluster', 'component', 'recording', 'resource'].map((name) =>
    readFileSync(join(import.meta.dirname, '../helm/signaldb/files', `${name}-rules.yaml`), 'utf8'),
  );

function rulesIn(dir: string): string[] {
  const texts = readdirSync(dir)
    .filter((name) => /\.ya?ml$/.test(name))
    .map((name) => readFileSync(join(dir, name), 'utf8'))
    .filter((text) => /^kind: PrometheusRule$/m.test(text));
  if (texts.length === 0) throw new Error(`${dir} has no file with a PrometheusRule`);
  return texts;
}

/** Divides the series among requests. Each request has its own offset in the interval, as scrapes have. */
function senderOf(
  series: readonly ClusterSeries[],
  evaluators: readonly Evaluator[],
  startMs: number,
  intervalMs: number,
) {
  const parts = Math.ceil(series.length / samplesPerRequest);
  const timeOf = (step: number, part: number) => startMs + Math.round((step + part / parts) * intervalMs);
  async function send(part: number, firstStep: number, length: number): Promise<void> {
    const timesMs = Array.from({ length }, (_, i) => timeOf(firstStep + i, part));
    const own = series.slice(part * samplesPerRequest, (part + 1) * samplesPerRequest);
    const sendTo = ({ remoteWriteUrl, clockBackMs }: Evaluator) => {
      const sent = own.map(({ labels, valueAt }) => ({
        labels,
        samples: timesMs.map((ms) => [ms - clockBackMs, valueAt(ageSeconds + (ms - startMs) / 1000)] as const),
      }));
      return postUntilAccepted(remoteWriteUrl, remoteWriteHeaders[1], encodeRemoteWrite(sent, 1));
    };
    await Promise.all(evaluators.map(sendTo));
  }
  return {
    async sendPast(steps: number): Promise<void> {
      for (let step = 0; step < steps; step += pastStepsPerRequest)
        for (let part = 0; part < parts; part++) await send(part, step, Math.min(pastStepsPerRequest, steps - step));
    },
    async sendLive(firstStep: number, signal: AbortSignal): Promise<void> {
      for (let step = firstStep; ; step++)
        for (let part = 0; part < parts; part++) {
          await sleep(Math.max(0, timeOf(step, part) - Date.now()), undefined, { signal });
          await send(part, step, 1);
        }
    },
  };
}

const dataOf = async <T>({ apiUrl }: Evaluator, path: string) =>
  ((await (await fetch(`${apiUrl}/api/v1/${path}`)).json()) as { data: T }).data;

async function groupsOf(evaluator: Evaluator) {
  type Rule = { name: string; lastError?: string; alerts?: unknown[] };
  return (await dataOf<{ groups: { rules: Rule[] }[] }>(evaluator, 'rules')).groups;
}

/** Shows that both databases have done the same work. */
async function resultsOf(evaluator: Evaluator) {
  const rules = (await groupsOf(evaluator)).flatMap((group) => group.rules);
  const query = new URLSearchParams({ query: 'count({__name__=~".+:.+"})' });
  const { result } = await dataOf<{ result: { value: [number, string] }[] }>(evaluator, `query?${query}`);
  return {
    recorded: result[0]?.value[1] ?? '0',
    alerts: rules.flatMap(({ alerts }) => alerts ?? []).length,
    errors: rules.flatMap(({ name, lastError }) => (lastError ? `${name}: ${lastError}` : [])),
  };
}
