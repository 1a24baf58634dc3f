import { describe, expect, it } from '@jest/globals';
import { greeting } from './greeting.ts';

const facts = {
  version: '1.2.3',
  dataDir: '/data',
  storeUrl: 's3://bucket',
  otlpGrpcPort: 1,
  otlpHttpPort: 2,
  tempoPort: 3,
  flightPort: 4,
  catalogPort: 5,
  controlPlanePort: 6,
  opsPort: 7,
  isOpenToNetwork: false,
  hasTls: false,
  hasUsers: false,
};

describe('greeting', () => {
  it('says what listens where', () => {
    const text = greeting(facts);
    for (const part of ['1.2.3', '/data', 's3://bucket', 'localhost:1,', ':2', ':3', ':4', ':5', ':6', ':7/metrics'])
      expect(text).toContain(part);
  });

  it('says how to open it to the network, unless it is open', () => {
    expect(greeting(facts)).toContain('--listen-host 0.0.0.0');
    expect(greeting({ ...facts, hasUsers: true })).not.toContain('--auth-file');
    expect(greeting({ ...facts, isOpenToNetwork: true })).not.toContain('--listen-host');
  });

  it('names TLS and credentials where they are needed', () => {
    const text = greeting({ ...facts, hasTls: true, hasUsers: true }).replace(/http:\/\/localhost:7\S*/, '');
    expect(text).toContain('https://localhost:3');
    expect(text).toContain('grpc+tls://localhost:4');
    expect(text).not.toContain('http://');
    expect(text.match(/curl -u USER:PASSWORD/g)).toHaveLength(2);
    expect(greeting(facts)).not.toContain('PASSWORD');
  });

  it('gives a trace to send that a shell passes on as it is, and the way to read it', () => {
    const text = greeting(facts, 1_700_000_000_000, 'ab'.repeat(16));
    const body = /-d '([^']*)'/.exec(text)![1]!;
    const [span] = JSON.parse(body).resourceSpans[0].scopeSpans[0].spans;
    expect(span).toMatchObject({
      traceId: 'ab'.repeat(16),
      startTimeUnixNano: '1699999999750000000',
      endTimeUnixNano: '1700000000000000000',
    });
    expect(text).toContain(`/api/traces/${span.traceId}`);
  });
});
