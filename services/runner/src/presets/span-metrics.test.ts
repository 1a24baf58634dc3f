import { expect, it } from '@jest/globals';
import { jsonRows, readPipeline } from '@signaldb/pipeline';
import { withInput } from '../steps/sql-syntax.ts';
import { stepTypes } from '../steps/step-types.ts';
import { localQueries } from '../testing/local-queries.ts';
import { spanMetricsName, spanMetricsPipeline } from './span-metrics.ts';

const queries = localQueries();

it('counts a duration in the first bucket that it doesn’t exceed, and takes the exemplar from one slowest span', async () => {
  const { steps } = readPipeline(spanMetricsPipeline('now'), stepTypes, spanMetricsName);
  const { query } = steps.find(({ id }) => id === 'latency')!.config as { query: string };
  const input = `SELECT 't' || n AS trace_id, 's' || n AS span_id, n::BIGINT AS end_time, seconds::DOUBLE AS seconds, 'a' AS "metric.service"
    FROM (VALUES (1, 0), (2, 0.002), (3, 20), (4, 0.0021), (5, 16.384), (6, 20), (7, NULL)) spans(n, seconds)`;
  const sql = `SELECT count::INT AS count, bucket_counts::VARCHAR AS buckets, exemplars::VARCHAR AS exemplars FROM (${withInput(query, input)})`;
  expect((await queries.all({ sql })).batches.flatMap(jsonRows)).toEqual([
    {
      count: 6,
      buckets: '[2, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2]',
      exemplars: `[{'time': 3, 'value': 20.0, 'value_int': NULL, 'trace_id': t3, 'span_id': s3, 'attributes': [{'key': traceID, 'value': '{"stringValue":"t3"}'}]}]`,
    },
  ]);
});
