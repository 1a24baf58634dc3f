import { hash } from 'node:crypto';
import { gunzipSync } from 'node:zlib';
import { expect, it } from '@jest/globals';
import { ExportLogsServiceRequest } from '@signaldb/proto/opentelemetry/proto/collector/logs/v1/logs_service';
import { logFlood, rowsPerBatch } from './storms.ts';

it('floods with whole batches that are no duplicates of each other', () => {
  const next = logFlood('noisy');
  const batches = [next(), next()].flatMap((body) => ExportLogsServiceRequest.decode(gunzipSync(body)).resourceLogs);
  expect(batches.map(({ scopeLogs }) => scopeLogs[0]!.logRecords.length)).toEqual([rowsPerBatch, rowsPerBatch]);
  expect(batches[0]!.resource).not.toEqual(batches[1]!.resource);
});

it('repeats no request, however many it makes in a second', () => {
  const next = logFlood('noisy');
  const digests = Array.from({ length: 450 }, () => hash('sha1', next()));
  expect(new Set(digests).size).toBe(450);
});
