import { describe, expect, it } from '@jest/globals';
import { cancellationsIn, protocolOf } from './protocol-detection.ts';

const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

describe('protocolOf', () => {
  it('needs the whole preface to see HTTP/2', () => {
    for (let length = 0; length < preface.length; length++)
      expect(protocolOf(Buffer.from(preface.slice(0, length)))).toBeUndefined();
    expect(protocolOf(Buffer.from(preface))).toBe('http2');
    expect(protocolOf(Buffer.from(`${preface}and frames`))).toBe('http2');
  });

  it.each(['G', 'GET / HTTP/1.1\r\n', 'POST', 'PR ', 'PRINT', 'PRI * HTTP/2.1', '\r\nGET'])(
    'takes %j for HTTP/1',
    (bytes) => {
      expect(protocolOf(Buffer.from(bytes, 'latin1'))).toBe('http1');
    },
  );

  it.each(['pri', '\x16\x03\x01', '\0', '{}'])('sees that %j is no HTTP', (bytes) => {
    expect(protocolOf(Buffer.from(bytes, 'latin1'))).toBe('unknown');
  });
});

it('cancellationsIn counts the RST_STREAM frames that have begun', () => {
  const settings = '000000040000000000';
  const data = '000003000000000001010101';
  const headers = '000003010400000001838684';
  const reset = '00000403000000000100000008';
  const frames = settings + headers + reset + data + reset;
  const bytes = Buffer.concat([Buffer.from(preface), Buffer.from(frames, 'hex')]);
  expect(cancellationsIn(bytes)).toBe(2);
  expect(cancellationsIn(bytes.subarray(0, -4))).toBe(2);
  expect(cancellationsIn(bytes.subarray(0, -5))).toBe(1);
  expect(cancellationsIn(Buffer.from(preface))).toBe(0);
});
