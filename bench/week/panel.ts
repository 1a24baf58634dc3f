// A panel of a dashboard, as Grafana asks for it.
import type { Signal, Week } from './requests.ts';

/** Unix times and a step, in seconds. */
export interface Range {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

/** A request that has been timed. */
export interface Asked {
  readonly week: Week;
  readonly range: Range;
  /** The number of refreshes so far. Before each, `requestsOf` was sent for one more step after the week's end. */
  readonly refresh: number;
  readonly tenant: string | undefined;
  readonly body: string;
  /** Undefined if no peer runs. */
  readonly peerBody: string | undefined;
  /** Sends another request to SignalDB. All times have been measured by then, and all refreshes have sent their data. */
  ask(path: string, postedBody?: string): Promise<string>;
}

export interface Panel {
  readonly name: string;
  readonly signal: Signal;
  /** The path and the parameters of its request. */
  own(range: Range): string;
  peer?(range: Range): string;
  /** Returns what is wrong with a response. */
  check?(asked: Asked): string | undefined | Promise<string | undefined>;
}

/** The range of 720 steps that ends before a time. Grafana moves both ends to multiples of the step. */
export function rangeBefore(time: number, seconds: number): Range {
  const step = seconds / 720;
  const end = Math.floor(time / step) * step;
  return { start: end - seconds, end, step };
}

export const request = (path: string, parameters: object): string =>
  `${path}?${new URLSearchParams(parameters as Record<string, string>)}`;
