import { expect, test } from '@jest/globals';
import { OtlpDecodeError, requests, toJson } from '@signaldb/otlp';
import { jsonPush, protobufPush, type Stream } from '../testing/push-request.ts';
import { parseLabelText } from './label-text.ts';
import { pushToOtlp } from './push-to-otlp.ts';

const traceId = '0af7651916cd43dd8448eb211c80319c';
const attribute = (key: string, stringValue: string) => ({ key, value: { stringValue } });
// biome-ignore lint/suspicious/noExplicitAny: OTLP's JSON, which the tests compare
const convert = (body: Buffer | string): any => toJson(requests.logs, pushToOtlp(Buffer.from(body), 'json').otlp);
const recordsOf = (body: Buffer | string) => convert(body).resourceLogs[0].scopeLogs[0].logRecords;

const streams: Stream[] = [
  {
    labels: { app: 'shop', note: 'a "b"\\\n😀', empty: '' },
    entries: [
      [1767225600123456789n, 'level=warn "é"\n\t\u0001😀', { trace_id: traceId, span_id: 'short', user: 'ann' }],
      [0n, ''],
      [9223372035999999999n, 'x'.repeat(20_000), { level: 'ERR' }],
    ],
  },
  { labels: { job: 'unused' }, entries: [] },
];

test('labels become resource attributes, and metadata attributes of the record', () => {
  expect(convert(jsonPush(streams)).resourceLogs).toEqual([
    {
      resource: {
        attributes: [attribute('service.name', 'shop'), attribute('app', 'shop'), attribute('note', 'a "b"\\\n😀')],
      },
      scopeLogs: [
        {
          scope: { name: 'signaldb/loki-push' },
          logRecords: [
            expect.objectContaining({
              timeUnixNano: '1767225600123456789',
              severityNumber: 13,
              traceId,
              body: { stringValue: 'level=warn "é"\n\t\u0001😀' },
              attributes: [attribute('span_id', 'short'), attribute('user', 'ann')],
            }),
            expect.objectContaining({ body: { stringValue: '' } }),
            expect.objectContaining({ timeUnixNano: '9223372035999999999', severityNumber: 17 }),
          ],
        },
      ],
    },
  ]);
});

test('protobuf and JSON give the same bytes', () => {
  expect(pushToOtlp(protobufPush(streams), 'protobuf')).toEqual(pushToOtlp(jsonPush(streams), 'json'));
});

test.each([
  [{ job: 'j', app: 'a' }, 'a'],
  [{ service: 's', service_name: 'own' }, 'own'],
  [{ 'service.name': 'dotted', app: 'a' }, 'dotted'],
  [{ host: 'h' }, 'unknown_service'],
])('the service of %j is %s', (labels, service) => {
  const { attributes } = convert(jsonPush([{ labels, entries: [[0n, 'x']] }])).resourceLogs[0].resource;
  expect(attributes.filter(({ key }: { key: string }) => /^service.name$/.test(key))).toEqual([
    attribute('service.name', service),
  ]);
});

test('JSON may have its members in any order, unknown members, escapes and values that are not text', () => {
  const [record] = recordsOf(
    ' {"x":[1,{"y":null}],"streams":[{"values":[["0","\\ud83d\\ude00\\ud83d\\u00e9\\/",{"n":1.5,"o":{"a":true},"z":null}]],"stream":{"a":"b"}}]}\n',
  );
  expect(record.body).toEqual({ stringValue: '😀\ufffdé/' });
  expect(record.attributes).toEqual([attribute('n', '1.5'), attribute('o', '{"a":true}')]);
});

test.each([
  ['{}', /expected "streams"/],
  ['[]', /expected \{"streams"/],
  ['{"streams":[{"stream":{},"values":[["0","\\x"]]}]}', /invalid escape/],
  ['{"streams":[]}{"streams":[]}', /the end of the body/],
  [`{"a":${'['.repeat(100)}`, /nested/],
])('%s is rejected as a whole', (body, message) => {
  expect(() => convert(body)).toThrow(message);
});

test('too many invalid streams are rejected as a whole', () => {
  expect(() => convert(`{"streams":[${'1,'.repeat(10_000)}1]}`)).toThrow('more than 10000 streams and entries');
});

const linesOf = (otlp: Uint8Array) => JSON.stringify(toJson(requests.logs, otlp)).match(/line \d/g);
const valid = (line: number) => `{"stream":{"a":"b"},"values":[["0","line ${line}"]]}`;

test.each([
  ['1', /expected a stream at byte 59/],
  ['{"stream":{"":"a"},"values":[["0","line 0"]]}', /empty name/],
  ['{"values":[["0","line 0"]]}', /expected "stream"/],
  ['{"stream":{},"values":[["0","line 0"]],"entries":[]}', /"entries"/],
  ['{"stream":{},"values":{}}', /an array of entries/],
])('the stream %s is left out, and the others are kept', (stream, reason) => {
  const { otlp, rejected } = pushToOtlp(Buffer.from(`{"streams":[${valid(1)},${stream},${valid(2)}]}`), 'json');
  expect([linesOf(otlp), rejected]).toEqual([
    ['line 1', 'line 2'],
    { count: 1, reason: expect.stringMatching(reason) },
  ]);
});

test.each([
  ['[5,"line 0"]', /Unix time in nanoseconds, in quotes/],
  ['["1.5","line 0"]', /nanoseconds/],
  ['["5","line 0"]', /the time 5 is outside the years 1973 to 2262/],
  ['["99999999999999999999","line 0"]', /outside the years/],
  ['["0",{}]', /the line as a string/],
  ['["0","line 0",{"k":"v"},4]', /expected \]/],
  ['null', /an entry/],
])('the entry %s is left out, and the others are kept', (entry, reason) => {
  const body = `{"streams":[{"stream":{},"values":[["0","line 1"],${entry},["0","line 2"]]}]}`;
  const { otlp, rejected } = pushToOtlp(Buffer.from(body), 'json');
  expect([linesOf(otlp), rejected]).toEqual([
    ['line 1', 'line 2'],
    { count: 1, reason: expect.stringMatching(reason) },
  ]);
});

test('in protobuf, invalid labels and times are left out, and the rest is kept', () => {
  const body = protobufPush([
    { labels: { a: 'b' }, entries: [[0n, 'line 1']] },
    { labels: { 'a b': 'c' }, entries: [[0n, 'line 0']] },
    { labels: { a: 'b' }, entries: [[5n, 'line 0', { k: 'v' }] as const, [0n, 'line 2']] },
  ]);
  const { otlp, rejected } = pushToOtlp(body, 'protobuf');
  expect(linesOf(otlp)).toEqual(['line 1', 'line 2']);
  expect(rejected).toEqual({ count: 2, reason: expect.stringMatching(/^invalid labels/) });
});

test.each([
  [1767225600n, '1767225600000000000'],
  [1767225600123n, '1767225600123000000'],
  [1767225600123456n, '1767225600123456000'],
  [94694400000000000n, '94694400000000000'],
])('the time %s is %s in nanoseconds', (time, timeUnixNano) => {
  const streams = [{ labels: {}, entries: [[time, 'x'] as const] }];
  expect(recordsOf(jsonPush(streams))).toMatchObject([{ timeUnixNano }]);
  expect(pushToOtlp(protobufPush(streams), 'protobuf')).toEqual(pushToOtlp(jsonPush(streams), 'json'));
});

test.each([
  ['json', jsonPush],
  ['protobuf', protobufPush],
] as const)('%s that is cut at any byte is rejected', (encoding, encode) => {
  const body = encode([{ labels: { a: 'b' }, entries: [[10n ** 18n, '"\u0001', { k: 'v' }]] }]);
  for (let end = 1; end < body.length; end++)
    expect(() => pushToOtlp(body.subarray(0, end), encoding)).toThrow(OtlpDecodeError);
});

test.each([
  ['{}', {}],
  [' { a = "1" ,b=`\\n`, "c.d"=\'x\', } ', { a: '1', b: '\\n', 'c.d': 'x' }],
  ['{a="\\xc3\\xa9\\101\\u00e9\\U0001F600\\t\\"\\\\"}', { a: 'éAé😀\t"\\' }],
  [
    '{level="info",term="12" pizza",dir="C:\\",o="{"a":"b","c":1}"}',
    { level: 'info', term: '12" pizza', dir: 'C:\\', o: '{"a":"b","c":1}' },
  ],
  ['{path="C:\\dir"}', { path: 'C:\\dir' }],
])('the labels %s', (text, labels) => {
  expect(Object.fromEntries(parseLabelText(text))).toEqual(labels);
});

test.each(['', 'a="b"', '{a}', '{a=b}', '{a!="b"}', '{a="b" c="d"}', '{a="b', '{a="b"} x'])(
  'the labels %j are rejected',
  (text) => {
    expect(() => parseLabelText(text)).toThrow(/^invalid labels/);
  },
);
