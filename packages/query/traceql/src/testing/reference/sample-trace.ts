// A small trace for tests and for the examples in the documentation. Its spans are called a to e.
import type { PlainSpan, PlainTrace } from './plain-trace.ts';

const startNs = 1_700_000_000_000_000_000n;
const ms = 1_000_000n;

/** An id that ends with this letter. */
export const idOf = (letter: string): string => letter.padStart(16, '0');

type Some = Partial<Omit<PlainSpan, 'spanId' | 'parentSpanId'>>;

function span(letter: string, parent: string | undefined, from: bigint, duration: bigint, some: Some): PlainSpan {
  return {
    spanId: idOf(letter),
    ...(parent !== undefined && { parentSpanId: idOf(parent) }),
    name: '',
    kind: 0,
    status: 0,
    statusMessage: '',
    startNs: startNs + from * ms,
    durationNs: duration * ms,
    attributes: {},
    resource: {},
    scope: { name: '', version: '', attributes: {} },
    events: [],
    links: [],
    ...some,
  };
}

const shop = { 'service.name': 'shop', region: 'eu' };
const db = { 'service.name': 'db' };

/**
 * ```
 * a  GET /        server  100 ms  shop
 * └ b  POST /cart client   50 ms  shop  ok
 *   ├ c  query    client   20 ms  db    error
 *   └ d  query    client    5 ms  db
 * e  late         internal  1 ms        its parent, f, is missing
 * ```
 */
export const sampleTrace: PlainTrace = {
  traceId: 'abc'.padStart(32, '0'),
  spans: [
    span('a', undefined, 0n, 100n, {
      name: 'GET /',
      kind: 2,
      attributes: { n: 1n, s: 'x', cached: true, 'a b': 'quoted' },
      resource: shop,
      scope: { name: 'lib', version: '1.0', attributes: { language: 'go' } },
    }),
    span('b', 'a', 10n, 50n, {
      name: 'POST /cart',
      kind: 3,
      status: 1,
      attributes: { n: 2n, s: 'y', cached: false, tags: ['x', 'y'] },
      resource: shop,
    }),
    span('c', 'b', 20n, 20n, {
      name: 'query',
      kind: 3,
      status: 2,
      statusMessage: 'boom',
      attributes: { n: 2.5, s: '2', region: 'us' },
      resource: db,
      events: [
        { name: 'exception', timeNs: startNs + 25n * ms, attributes: { message: 'bad\nluck' } },
        { name: 'retry', timeNs: startNs + 30n * ms, attributes: { count: 3n } },
      ],
    }),
    span('d', 'b', 45n, 5n, {
      name: 'query',
      kind: 3,
      attributes: { n: 503n, codes: [1n, 2n] },
      resource: db,
      links: [{ traceId: 'ff'.padStart(32, '0'), spanId: idOf('ee'), attributes: { kind: 'follows' } }],
    }),
    span('e', 'f', 200n, 1n, { name: 'late', kind: 1 }),
  ],
};
