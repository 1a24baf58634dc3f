import { expect, it } from '@jest/globals';
import { bytesText, statusText } from './status-text.ts';

it.each([
  [0, '0 B'],
  [1023, '1023 B'],
  [1536, '1.5 KiB'],
  [5 * 2 ** 30, '5 GiB'],
  [2 ** 62, '4096 PiB'],
])('%d bytes are %s', (bytes, text) => {
  expect(bytesText(bytes)).toBe(text);
});

it('shows what needs an operator', () => {
  const text = statusText({
    components: [],
    connections: [],
    alerts: [],
    advice: [],
    services: [
      {
        serviceId: 'writer-1',
        role: 'writer',
        version: null,
        healthy: false,
        lastHeartbeat: '2026-01-01T00:00:00.000Z',
        location: '',
      },
    ],
    writeAheadLogs: [
      {
        logId: 'l',
        acceptorId: 'acceptor-l',
        writerId: '',
        epoch: 1,
        state: 'behind',
        tables: ['default.traces'],
        rows: 7,
        bytes: 700,
        since: null,
        copies: [
          { acceptorId: 'a', missingRecords: 0 },
          { acceptorId: 'b', missingRecords: 40 },
        ],
        waitingBytes: 2048,
        oldestAgeSeconds: 61.2,
      },
    ],
    refusedWrites: [{ acceptorId: 'acceptor-l', reason: 'log_full', requests: 3 }],
    lostRecords: [{ acceptorId: 'acceptor-x', records: 12 }],
    memory: [
      {
        serviceId: 'all',
        budgetBytes: 2 ** 30,
        usedBytes: 3 * 2 ** 20,
        parts: [{ part: 'writer.keys', usedBytes: null, limitBytes: 2048 }],
      },
    ],
    storage: [],
  });
  expect(text).toMatch(/writer-1 +writer +- +UNHEALTHY/);
  expect(text).toMatch(/behind +2 KiB +61 s .*2, one lacks 40 records +up to 7 rows \(700 bytes\) of default\.traces/);
  expect(text).toMatch(/acceptor-l +log_full +3/);
  expect(text).toMatch(/acceptor-x +up to 12/);
  expect(text).toMatch(/all +total +3 MiB +1 GiB\nall +writer\.keys +- +2 KiB/);
  expect(text).toContain('Storage\nnone\n');
});
