import { expect, test } from '@jest/globals';
import { OtlpDecodeError, requests, toJson } from '@signaldb/otlp';
import { jsonPush, protobufPush, type Stream } from '../testing/push-request.ts';
import { parseLabelText } from './label-text.ts';
import { pushToOtlp } from './push-to-otlp.ts';

const traceId = '0af7651916cd43dd8448eb211c80319c';
const attribute = (key: string, stringValue: string) => ({ key, value: { stringValue } });
// biome-ignore lint/suspicious/noExplicitAny: OTLP's JSON, which the tests compare
const convert = (body: Buffer | string): any => toJson(requests.logs, pushToOtlp(Buffer.from(body), 'json'));
const recordsOf = (body: Buffer | string) => convert(body).resourceLogs[0].scopeLogs[0].logRecords;

const streams: Stream[] = [
  {
    labels: { app: 'shop', note: 'a "b"\\\n😀', empty: '' },
    entries: [
      [1767225600123456789n, 'level=warn "é"\n\t\u0001😀', { trace_id: traceId, span_id: 'short', user: 'ann' }],
      [1n, ''],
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
            expect.objectContaining({ timeUnixNano: '1', body: { stringValue: '' } }),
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
  const { attributes } = convert(jsonPush([{ labels, entries: [[1n, 'x']] }])).resourceLogs[0].resource;
  expect(attributes.filter(({ key }: { key: string }) => /^service.name$/.test(key))).toEqual([
    attribute('service.name', service),
  ]);
});

test('JSON may have its members in any order, unknown members, escapes and values that are not text', () => {
  const [record] = recordsOf(
    ' {"x":[1,{"y":null}],"streams":[{"values":[["5","\\ud83d\\ude00\\ud83d\\u00e9\\/",{"n":1.5,"o":{"a":true},"z":null}]],"stream":{"a":"b"}}]}\n',
  );
  expect(record.body).toEqual({ stringValue: '😀\ufffdé/' });
  expect(record.attributes).toEqual([attribute('n', '1.5'), attribute('o', '{"a":true}')]);
});

test.each([
  ['{}', /expected "streams"/],
  ['[]', /expected \{"streams"/],
  ['{"streams":[{"stream":{},"values":[[5,"x"]]}]}', /nanoseconds since 1970, in quotes.* at byte 36/],
  ['{"streams":[{"stream":{},"values":[["1.5","x"]]}]}', /nanoseconds/],
  ['{"streams":[{"stream":{},"values":[["99999999999999999999","x"]]}]}', /nanoseconds/],
  ['{"streams":[{"stream":{},"values":[["1",{}]]}]}', /the line as a text/],
  ['{"streams":[{"stream":{},"values":[["1","\\x"]]}]}', /invalid escape/],
  ['{"streams":[{"stream":{"":"a"},"values":[]}]}', /empty name/],
  ['{"streams":[{"values":[["1","x"]]}]}', /expected "stream"/],
  ['{"streams":[{"labels":"{}","entries":[]}]}', /"entries"/],
  ['{"streams":[]}{"streams":[]}', /the end of the body/],
  [`{"a":${'['.repeat(100)}`, /nested/],
])('%s is refused', (body, message) => {
  expect(() => convert(body)).toThrow(message);
});

test.each([
  ['json', jsonPush],
  ['protobuf', protobufPush],
] as const)('%s that is cut at any byte is refused', (encoding, encode) => {
  const body = encode([{ labels: { a: 'b' }, entries: [[10n ** 18n, '"\u0001', { k: 'v' }]] }]);
  for (let end = 1; end < body.length; end++)
    expect(() => pushToOtlp(body.subarray(0, end), encoding)).toThrow(OtlpDecodeError);
});

test.each([
  ['{}', {}],
  [' { a = "1" ,b=`\\n`, "c.d"=\'x\', } ', { a: '1', b: '\\n', 'c.d': 'x' }],
  ['{a="\\xc3\\xa9\\101\\u00e9\\U0001F600\\t\\"\\\\"}', { a: 'éAé😀\t"\\' }],
  ['{path="C:\\dir"}', { path: 'C:\\dir' }],
])('the labels %s', (text, labels) => {
  expect(Object.fromEntries(parseLabelText(text))).toEqual(labels);
});

test.each(['', 'a="b"', '{a}', '{a=b}', '{a!="b"}', '{a="b" c="d"}', '{a="b', '{a="b"} x'])(
  'the labels %j are refused',
  (text) => {
    expect(() => parseLabelText(text)).toThrow(/^invalid labels/);
  },
);
