import { expect, it } from '@jest/globals';
import { parseSearch } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import { epochNs, plainSpan } from '../testing/plain-span.ts';
import { storeTraces } from '../testing/store-traces.ts';
import { searchTraces } from './search-traces.ts';

const span = plainSpan(1, {
  startNs: epochNs,
  attributes: { one: ['acme'], tags: ['x', 'y'], codes: [200n, 404n, 500n], none: [] },
  events: [
    { name: 'retry', timeNs: epochNs + 1n, attributes: {} },
    { name: 'exception', timeNs: epochNs + 2n, attributes: { type: 'Timeout', message: 'slow' } },
    { name: 'exception', timeNs: epochNs + 3n, attributes: { type: 'Refused', message: 'shut', ports: [1n, 2n] } },
  ],
  links: ['1', '2'].map((digit) => ({ traceId: digit.repeat(32), spanId: digit.repeat(16), attributes: { n: digit } })),
});
const groups = storeTraces([{ traceId: 'a'.repeat(32), spans: [span] }], { groups: 1, random: seededRandom(1) });
const text = (stringValue: string) => ({ stringValue });

it.each<[string, object[]]>([
  ['{ event.type = "Refused" }', [text('Refused')]],
  ['{ event.type =~ "R.*" } | select(event.message, event:name)', [text('Refused'), text('shut'), text('exception')]],
  ['{ event:timeSinceStart > 2ns } | select(event.type)', [{ intValue: '3' }, text('Refused')]],
  ['{ event.type = "Refused" && event.message = "slow" }', [text('Refused'), text('slow')]],
  ['{ event.ports = 2 }', [{ intValue: '2' }]],
  ['select(event:name, event.type)', [text('retry'), text('Timeout')]],
  ['{ link:spanID = "2222222222222222" } | select(link.n)', [text('2222222222222222'), text('2')]],
  ['{ span.one = "acme" }', [text('acme')]],
  ['{ .tags = "y" }', [text('y')]],
  ['{} | { .codes > 400 && .codes > 450 }', [{ intValue: '500' }]],
  ['{ .tags != "z" }', [text('["x", "y"]')]],
  ['select(.one, .codes, .none)', [text('acme'), text('[200, 404, 500]')]],
  ['by(.tags)', [text('["x", "y"]'), text('["x", "y"]')]],
])('%s shows the matching value, and only scalars', async (q, values) => {
  const options = { groups, times: {}, limit: 1, spansMax: 1 };
  const { traces } = await searchTraces({ query: parseSearch(q), ...options });
  const { spans, attributes } = traces[0]!.spansets[0]!;
  expect([...attributes, ...spans[0]!.attributes].map(({ value }) => value)).toEqual(values);
});
