import type { Pair, PrometheusApi, Steps } from './prometheus-api.ts';
import type { Stack } from './stack.ts';

/** What all parts of a comparison use. */
export interface Comparison {
  readonly servers: Pair<PrometheusApi>;
  /** The last scrapes. */
  readonly steps: Steps;
  /** Whether the user has excluded a job, a metric, a rule or a group. */
  readonly isIgnored: (name: string) => boolean;
  /** Undefined unless the chart replaces kube-prometheus-stack. */
  readonly stack: Stack | undefined;
}

/** A job, a metric or a rule, and what was found about it. */
export interface Finding {
  readonly name: string;
  readonly detail: string;
}

/** A regular expression for these texts, as a string of PromQL. */
export const anyOf = (texts: readonly string[]): string =>
  JSON.stringify(texts.map((text) => text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')).join('|'));

/** Ten intervals up to a time, in seconds. */
export const stepsUntil = (end: number, step: number): Steps => ({ start: end - 10 * step, end, step });
