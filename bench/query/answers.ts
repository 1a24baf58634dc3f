// Reduces responses to named amounts, and compares these.
import { TraceByIDResponse } from '@signaldb/proto/tempopb/tempo';

/** Named amounts, such as `{ spans: 12 }`. */
export type Summary = Readonly<Record<string, number>>;

export const searchLimit = 20;

export const spansOfTrace = (body: Buffer): Summary => {
  const resources = TraceByIDResponse.decode(body).trace?.resourceSpans ?? [];
  return { spans: resources.flatMap(({ scopeSpans }) => scopeSpans).flatMap(({ spans }) => spans).length };
};

/** Describes each amount in which two summaries differ by more than a share. A missing amount counts as 0. */
export function differences(expected: Summary, actual: Summary, tolerance: number): string[] {
  return Object.keys({ ...expected, ...actual }).flatMap((name) => {
    const [a, b] = [expected[name] ?? 0, actual[name] ?? 0];
    return Math.abs(a - b) > tolerance * Math.max(a, b) ? [`${name} is ${b}, not ${a}`] : [];
  });
}
