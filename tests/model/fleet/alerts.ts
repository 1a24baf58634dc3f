import type { ResultSeries } from '@signaldb/promql/testing/expectations';
import { ruleClient } from '../../system/rule-client.ts';
import { type CheckContext, orError } from '../checks/context.ts';
import { differenceOf } from '../finding.ts';
import { fleetHeaders } from './fleet.ts';

/** A time in which an alert was pending, and then perhaps firing. */
interface Episode {
  readonly labels: Readonly<Record<string, string>>;
  readonly activeAtMs: number;
  readonly firedAtMs?: number | undefined;
  readonly endedAtMs?: number | undefined;
}

const stepMs = 60_000;

/** Each has the labels `job` and `instance`. */
const expressions = [
  'max by (job, instance) (temperature) > 400',
  'sum by (job, instance) (increase(errors_total[5m])) > 150',
  'count by (job, instance) (requests_total offset 5m) unless count by (job, instance) (requests_total)',
];

const spell = ({ labels, activeAtMs, firedAtMs, endedAtMs }: Episode): string =>
  JSON.stringify([labels.job, labels.instance, activeAtMs, firedAtMs, endedAtMs]);

/** Compares when a rule would have fired with the runs of steps in which its expression has a series. */
export async function checkAlerts({ random, fleet, ports, report }: CheckContext): Promise<void> {
  const { startMs, endMs } = fleet;
  const expr = random.pick(expressions);
  const forMs = random.between(0, 3) * stepMs;
  const group = { name: 'model', interval: '1m', query_offset: '0s', rules: [{ alert: 'A', expr, for: `${forMs}ms` }] };
  const difference = await orError(async () => {
    const path = `/api/rule-preview?start=${startMs / 1000}&end=${endMs / 1000}`;
    const { alerts } = await ruleClient(`http://127.0.0.1:${ports.tempo}`, fleetHeaders).json('POST', path, group);
    const { series } = await fleet.samples.query(expr, { startMs, endMs, stepMs });
    return differenceOf(series.flatMap((each) => episodesOf(each, forMs, endMs)).map(spell), alerts.map(spell));
  });
  if (difference) report({ through: 'the preview of a rule', question: JSON.stringify(group), difference });
}

function episodesOf({ labels: pairs, samples }: ResultSeries, forMs: number, endMs: number): Episode[] {
  const labels = { job: pairs[pairs.indexOf('job') + 1]!, instance: pairs[pairs.indexOf('instance') + 1]! };
  const timesMs = new Set(samples.map(([timeMs]) => timeMs));
  return [...timesMs]
    .filter((timeMs) => !timesMs.has(timeMs - stepMs))
    .map((activeAtMs) => {
      let goneAtMs = activeAtMs;
      while (timesMs.has(goneAtMs)) goneAtMs += stepMs;
      const firedAtMs = activeAtMs + forMs < goneAtMs ? activeAtMs + forMs : undefined;
      return { labels, activeAtMs, firedAtMs, endedAtMs: goneAtMs <= endMs ? goneAtMs : undefined };
    });
}
