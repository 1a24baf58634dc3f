import { expect, it } from '@jest/globals';
import { jsonRows } from '@signaldb/pipeline';
import { signalTableOf } from '@signaldb/tables';
import { localQueries } from '../testing/local-queries.ts';
import { fitMetricRows } from './metric-rows.ts';

const queries = localQueries();
const fit = async (list: string) =>
  jsonRows(fitMetricRows((await queries.all({ sql: `SELECT ${list}` })).batches[0]!, signalTableOf('metrics_gauge')!));
const point = `'up' AS name, epoch_ns(TIMESTAMP '2026-01-01 10:30:00') AS time, 1.0::DOUBLE AS value`;

it('adds the hour and the flags to a point', async () => {
  expect(await fit(`${point}, 'a' AS "metric.job"`)).toMatchObject([
    { hour: expect.stringContaining('2026-01-01T10:00:00'), flags: 0, name: 'up', 'metric.job': 'a' },
  ]);
});

it.each([
  [`${point}, 1::SMALLINT AS "metric.code"`, 'cast it to VARCHAR'],
  [`${point}, 1 AS other`, 'no column "other"'],
  [point.replace("'up'", 'NULL::VARCHAR'), '"name" may not be null'],
])('rejects %s', async (list, message) => {
  await expect(fit(list)).rejects.toThrow(message);
});
