import { tmpdir } from 'node:os';
import { expect, it } from '@jest/globals';
import { createMetrics } from '@signaldb/runtime';
import { acceptorMetrics } from './metrics.ts';
import { createRefusalRecord } from './refusal-record.ts';

it('knows that the log is full until it is trimmed, whatever else is rejected meanwhile', async () => {
  const log = { failure: undefined, trimmedLsn: 5 };
  const refusals = createRefusalRecord({ log, dataDir: tmpdir(), metrics: acceptorMetrics(createMetrics()) });
  expect(await refusals.logProblem()).toBeUndefined();
  refusals.add('log_full');
  refusals.add('unauthenticated');
  expect(await refusals.logProblem()).toContain('is full');
  log.trimmedLsn = 6;
  expect(await refusals.logProblem()).toBeUndefined();
});
