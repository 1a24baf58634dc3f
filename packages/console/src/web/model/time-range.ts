/** The times that a page shows, with the step of a chart that is as wide as the page. */
export interface ViewRangeMs {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepSeconds: number;
}

export const defaultFrom = 'now-15m';

const unitsMs = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };
const steps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, 86_400];

/** The shortest round step, in seconds, that divides a range into at most this many. */
export function fittedStep({ fromMs, toMs }: Pick<ViewRangeMs, 'fromMs' | 'toMs'>, stepsMax: number): number {
  const leastSeconds = (toMs - fromMs) / 1000 / stepsMax;
  return steps.find((step) => step >= leastSeconds) ?? Math.ceil(leastSeconds / 86_400) * 86_400;
}

/** Reads `now`, `now-15m`, Unix time in milliseconds or a date. NaN for anything else. */
function timeOf(text: string, nowMs: number): number {
  const relative = /^now(?:-(\d{1,5})([smhdw]))?$/.exec(text);
  if (/^\d{1,13}$/.test(text)) return Number(text);
  // Date.parse finds a date in nearly any string, such as the year 2001 in `now-1`.
  if (!relative) return /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Number.NaN;
  return Math.max(0, nowMs - Number(relative[1] ?? 0) * unitsMs[(relative[2] ?? 's') as keyof typeof unitsMs]);
}

/** The range that a URL names. An invalid one gives undefined. */
export function parseRange(from: string, to: string, nowMs: number, stepsMax = 80): ViewRangeMs | undefined {
  const [fromMs, toMs] = [timeOf(from, nowMs), timeOf(to, nowMs)];
  if (!(fromMs >= 0 && fromMs < toMs)) return undefined;
  return { fromMs, toMs, stepSeconds: fittedStep({ fromMs, toMs }, stepsMax) };
}

/** The range as the parameters `start` and `end`, in whole seconds. */
export const secondsOf = ({ fromMs, toMs }: Pick<ViewRangeMs, 'fromMs' | 'toMs'>): { start: number; end: number } => ({
  start: Math.floor(fromMs / 1000),
  end: Math.ceil(toMs / 1000),
});
