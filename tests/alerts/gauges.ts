// Rules on gauges that flap, partly through a chain of recording rules. Each query is also given as a function, which
// the simulated querier applies to the data that has arrived, and the oracle to the complete data.
import { isDuring, type Scenario, second } from './scenario.ts';

/** What a query finds of one host at its time. */
export interface HostData {
  /** The value of `load`, this many scrapes ago. Undefined if it hasn't arrived. */
  scrape(age: number): number | undefined;
  /** The last value of a recorded metric. */
  recorded(metric: string): number | undefined;
}

export interface GaugeRule {
  readonly group: keyof typeof gaugeIntervalsMs;
  readonly record?: string;
  readonly alert?: string;
  readonly expr: string;
  readonly forMs?: number;
  /** Whether a hole in the data would match. */
  readonly matchesHole?: boolean;
  evaluate(data: HostData): number | undefined;
}

const scrapeMs = 10 * second;
export const gaugeIntervalsMs = { inputs: 30 * second, flaps: 30 * second } as const;
/** The series of this metric are beyond the limit of live series during the fault `series-limit`. */
export const rejectedMetric = 'host:load:high';

const scrapesOf = (data: HostData, count: number): number[] =>
  Array.from({ length: count }, (_, age) => data.scrape(age)).filter((value) => value !== undefined);

function lastOf(data: HostData): number | undefined {
  for (let age = 0; age < 30; age++) if (data.scrape(age) !== undefined) return data.scrape(age);
  return undefined;
}

const above = (limit: number, value = -Infinity) => (value > limit ? value : undefined);
const below = (limit: number, value = Infinity) => (value < limit ? value : undefined);

/** `load` is 9 during a spike, and else 1. */
export const gaugeRules: readonly GaugeRule[] = [
  {
    group: 'inputs',
    record: 'host:work',
    expr: 'sum_over_time(load[30s]) or on (host) 0 * hosts',
    evaluate: (data) => scrapesOf(data, 3).reduce((sum, value) => sum + value, 0),
  },
  { group: 'inputs', record: rejectedMetric, expr: 'load > 8', evaluate: (data) => above(8, lastOf(data)) },
  { group: 'flaps', record: 'host:copy', expr: 'host:work', evaluate: (data) => data.recorded('host:work') },
  { group: 'flaps', alert: 'Spike', expr: 'load > 5', forMs: 60 * second, evaluate: (data) => above(5, lastOf(data)) },
  {
    group: 'flaps',
    alert: 'Loaded',
    expr: 'host:copy > 12',
    forMs: 30 * second,
    evaluate: (data) => above(12, data.recorded('host:copy')),
  },
  {
    group: 'flaps',
    alert: 'Idle',
    expr: 'host:copy < 4',
    matchesHole: true,
    evaluate: (data) => below(4, data.recorded('host:copy')),
  },
];

/** The scrapes of a host up to a time, of which those after `sentMs` haven't arrived. */
export function scrapesAt({ spikes }: Scenario, host: string, timeMs: number, sentMs = Infinity): HostData['scrape'] {
  return (age) => {
    const atMs = timeMs - (timeMs % scrapeMs) - age * scrapeMs;
    if (atMs > sentMs) return undefined;
    return spikes[host]!.some((spike) => isDuring(spike, atMs)) ? 9 : 1;
  };
}
