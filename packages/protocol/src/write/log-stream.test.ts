import { describe, expect, it } from '@jest/globals';
import { logStreamMessage } from './log-stream.ts';

const parse = (json: object) => logStreamMessage.parse(Buffer.from(JSON.stringify(json)));
const header = {
  kind: 'batch',
  tenant: 'default',
  table_name: 'traces',
  first_lsn: 1,
  last_lsn: 3,
  runs: [
    [1, 5],
    [3, 1],
  ],
};

describe('a message of a log stream', () => {
  it('has defaults for its lists', () => {
    expect(parse({ kind: 'opening', log_id: 'a', epoch: 1, acceptor_id: 'x' })).toEqual({
      kind: 'opening',
      logId: 'a',
      epoch: 1,
      acceptorId: 'x',
      lostLsns: [],
    });
    expect(parse(header)).toMatchObject({ kind: 'batch', tableName: 'traces', repeatKeys: [] });
  });

  it.each<[string, object, string]>([
    ['nothing known', {}, 'kind: must be one of'],
    ['an LSN below 0', { ...header, first_lsn: -1 }, 'first_lsn: '],
    ['no runs', { ...header, runs: [] }, 'runs: '],
    [
      'runs in another order',
      {
        ...header,
        runs: [
          [3, 1],
          [1, 5],
        ],
      },
      'runs: must be in the order of their LSNs',
    ],
    [
      'a run beyond the last LSN',
      {
        ...header,
        runs: [
          [1, 5],
          [4, 1],
        ],
      },
      'runs: must be in the order of their LSNs',
    ],
    ['times for some runs only', { ...header, accepted_ms: [1] }, 'accepted_ms: must have one time for each run'],
    ['a repeat key without end', { ...header, repeat_keys: [[1, 'x'.repeat(2000)]] }, 'repeat_keys.0.1: '],
    [
      'lost LSNs without end',
      { kind: 'opening', log_id: 'a', epoch: 1, acceptor_id: 'x', lost_lsns: Array(1e5).fill([1, 2]) },
      'lost_lsns: ',
    ],
  ])('rejects %s', (_what, json, error) => {
    expect(() => parse(json)).toThrow(`invalid message of a log stream: ${error}`);
  });
});
