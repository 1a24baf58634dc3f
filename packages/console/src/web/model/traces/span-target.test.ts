import { expect, it } from '@jest/globals';
import { spanTree } from './span-tree.ts';

const [server, client] = [2, 3];
const rowsOf = (...spans: object[]) =>
  spanTree({ resourceSpans: spans.map((span) => ({ resource: { attributes: [] }, scopeSpans: [{ spans: [span] }] })) })
    .rows;

it.each([
  ['GET', client, { 'url.full': 'https://ann:secret@rates.example/v1?key=1' }, 'rates.example/v1'],
  ['GET', client, { 'net.peer.name': 'rates', 'http.target': '/v1?a' }, 'rates/v1'],
  ['SELECT', client, { 'db.statement': 'SELECT *\n  FROM orders', 'server.address': 'db' }, '* FROM orders'],
  ['GET', server, { 'url.path': '/cart/7', 'server.address': 'self' }, '/cart/7'],
  ['GET /cart/{id}', server, { 'url.path': '/cart/7' }, ''],
  ['publish orders', 4, { 'messaging.destination.name': 'orders' }, ''],
])('names the target of %s of kind %d with %j', (name, kind, values, target) => {
  const attributes = Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));
  expect(rowsOf({ name, kind, attributes })[0]!.target).toBe(target);
});

it.each([
  [950, server, '50 ms before its parent'],
  [1300, server, '200 ms after its caller'],
  [999, server, undefined],
  [1300, 5, undefined],
])('finds the skew of a child at %d ms of kind %d', (startMs, kind, evidence) => {
  const at = (ms: number) => ({ startTimeUnixNano: `${ms}000000`, endTimeUnixNano: `${ms + 100}000000` });
  const [parent, child] = ['1'.repeat(16), '2'.repeat(16)];
  const rows = rowsOf(
    { spanId: parent, kind: client, ...at(1000) },
    { spanId: child, parentSpanId: parent, kind, ...at(startMs) },
  );
  expect(rows.map(({ skew }) => skew)).toEqual([undefined, evidence && expect.stringContaining(evidence)]);
});
