import type { PlainSpan } from '@signaldb/traceql/reference';

/** The beginning of the tests' spans, in nanoseconds since 1970. */
export const epochNs = 1_700_000_000_000_000_000n;

/** The id of the span with a number. */
export const spanIdOf = (number: number): string => number.toString(16).padStart(16, '0');

/** A span of which only what matters to a test is said. */
export const plainSpan = (number: number, span: Partial<PlainSpan> = {}): PlainSpan => ({
  spanId: spanIdOf(number),
  name: 'work',
  kind: 1,
  status: 0,
  statusMessage: '',
  startNs: epochNs + BigInt(number),
  durationNs: 1000n,
  attributes: {},
  resource: {},
  scope: { name: '', version: '', attributes: {} },
  events: [],
  links: [],
  ...span,
});
