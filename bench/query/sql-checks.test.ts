import { expect, it } from '@jest/globals';
import { samplesAre } from './sql-checks.ts';

const check = (value: number, rows: object[]) => {
  const labels = [{ key: 'name', value: { stringValue: 'GET' } }];
  const body = JSON.stringify({
    series: [{ labels, samples: [{ timestampMs: '0' }, { timestampMs: '10000', value }] }],
  });
  return samplesAre({ by: ['name'] })(body, async () => JSON.stringify({ rows }), { start: 0, end: 10, step: 10 });
};

it('reports each sample that differs from SQL or is missing, and a comparison with nothing', async () => {
  const row = { name: 'GET at 10000', amount: 2 };
  expect(await check(2, [row])).toEqual([]);
  expect(await check(2.001, [row])).toEqual(['GET at 10000 is 2.001, not 2']);
  expect(await check(2, [row, { name: 'PUT at 0', amount: 1 }])).toEqual(['PUT at 0 is 0, not 1']);
  expect(await check(0, [])).toEqual(['SQL finds nothing']);
});
