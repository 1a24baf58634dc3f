import { expect, it } from '@jest/globals';
import { parseUnfinished } from '@signaldb/traceql';
import { seededRandom } from '@signaldb/traceql/reference';
import type { AttributePlace } from './summary/attribute-names.ts';
import { attributeNames } from './tags.ts';
import { epochNs, plainSpan, spanIdOf } from './testing/plain-span.ts';
import { storeTraces } from './testing/store-traces.ts';

const event = (name: string) => ({ name: 'event', timeNs: epochNs, attributes: { [name]: 'x' } });
const traces = [
  {
    traceId: 'a'.repeat(32),
    spans: [
      plainSpan(1, { attributes: { 'http.route': '/', n: 1n }, resource: { 'service.name': 'shop', region: 'eu' } }),
      plainSpan(2, {
        parentSpanId: spanIdOf(1),
        attributes: { n: 2n, 'db.system': 'sqlite' },
        resource: { 'service.name': 'db' },
        events: [event('rows')],
      }),
    ],
  },
  { traceId: 'b'.repeat(32), spans: [plainSpan(1000, { attributes: { late: true }, events: [event('late')] })] },
];

async function namesOf(q: string, times: { min?: bigint; max?: bigint } = {}) {
  const wanted: readonly AttributePlace[] = ['span', 'resource', 'event'];
  const { names } = await attributeNames(wanted, {
    condition: parseUnfinished(q),
    groups: storeTraces(traces, { groups: 2, random: seededRandom(1) }),
    times,
  });
  return wanted.map((place) => [...names.get(place)!].sort().join(' '));
}

it.each([
  ['', ['db.system http.route late n', 'region service.name', 'late rows']],
  ['{ .n = 1 && span.', ['http.route n', 'region service.name', '']],
  ['{ .n > 1 }', ['db.system n', 'service.name', 'rows']],
  ['{ .n > 0 }', ['db.system http.route n', 'region service.name', 'rows']],
  ['{ nestedSetParent > 0 && ', ['db.system n', 'service.name', 'rows']],
  ['{ .n = 3 }', ['', '', '']],
])('the spans of "%s" have these attributes', async (q, names) => {
  expect(await namesOf(q)).toEqual(names);
});

it('considers only spans that are running in the range of times, if there is a condition', async () => {
  expect(await namesOf('{ duration > 0 }', { min: epochNs + 1003n })).toEqual(['late', '', 'late']);
  expect(await namesOf('{ .n > 0 }', { min: epochNs + 1002n })).toEqual(['db.system n', 'service.name', 'rows']);
});
