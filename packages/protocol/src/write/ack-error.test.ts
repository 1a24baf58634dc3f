import { expect, it } from '@jest/globals';
import { ackHeadersFor, writeAck, writeAckFor } from './write-stream.ts';

const ack = { lsn: 1, durabilityLevel: 'disk', timestampUs: 2, error: '' } as const;
const old = new Map([['user-agent', 'signaldb-flight']]);

it.each([
  ['any client', new Map([['user-agent', 'grpc-c++/1.62']]), null],
  ['a client of SignalDB 0.1', old, ''],
  ['a router that forwards its call', new Map(Object.entries(ackHeadersFor(old))), ''],
])('an acknowledgement without an error, for %s', (_who, headers, error) => {
  const bytes = writeAckFor(headers).encode(ack);
  expect(JSON.parse(Buffer.from(bytes).toString()).error).toBe(error);
  expect(writeAck.parse(bytes)).toEqual(ack);
});

it('an acknowledgement keeps its error', () => {
  expect(writeAck.parse(writeAck.encode({ ...ack, error: 'why' })).error).toBe('why');
});
