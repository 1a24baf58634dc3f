import type { QueryOutcome } from '../../chaos/clients/query-load.ts';

/** What clients have noticed of one change of the cluster. */
export interface Impact {
  readonly change: string;
  readonly queries: readonly QueryOutcome[];
  readonly requests: number;
  /** Write requests that needed more than one attempt. */
  readonly repeated: number;
  readonly givenUp: number;
  /** The share of the time in which processes waited for a CPU. */
  readonly cpuPressure: number;
}

const reasonsShown = 3;

/** A line with the figures, and the most frequent reasons of failed queries. */
export function describeImpact({ queries, requests, repeated, givenUp, cpuPressure }: Impact): string {
  const failures = queries.flatMap(({ failure }) => failure ?? []);
  const [longest = { kind: 'none', tookMs: 0 }] = queries.toSorted((a, b) => b.tookMs - a.tookMs);
  const figures = [
    `${failures.length} of ${queries.length} queries failed, the longest (${longest.kind}) took ${(longest.tookMs / 1000).toFixed(1)} s`,
    `${givenUp} of ${requests} writes given up, ${repeated} repeated`,
    `CPU pressure ${Math.round(100 * cpuPressure)} %`,
  ];
  const byReason = Map.groupBy(failures, (failure) => failure.replace(/^[^:]*/, '').replace(/[\da-f-]{2,}/g, ''));
  const reasons = [...byReason.values()]
    .sort((a, b) => b.length - a.length)
    .slice(0, reasonsShown)
    .map((same) => `\n      ${same.length} × ${same[0]!.replace(/\s+/g, ' ').slice(0, 300)}`);
  return `    ${figures.join('; ')}${reasons.join('')}`;
}

/** A violation if a query has failed or a sender has given up. */
export function noticedFailures({ change, queries, givenUp }: Impact): string[] {
  const failed = queries.filter(({ failure }) => failure !== undefined).length;
  return failed + givenUp === 0 ? [] : [`${failed} queries failed and ${givenUp} writes were given up: ${change}`];
}
