import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createMetrics } from '@signaldb/runtime';
import { type Append, type Log, openLog } from '@signaldb/wal';
import { createLiveBuffer } from './forward/live-buffer.ts';
import { createIntake } from './intake.ts';
import { acceptorMetrics } from './metrics.ts';
import { traceRequest } from './testing/spans.ts';

let dir: string;
let log: Log;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'intake-'));
  log = await openLog({ dir });
});
afterEach(async () => {
  await log.close();
  await rm(dir, { recursive: true });
});

const limits = { rowsMax: 1000, bytesMax: 1e6, ageMsMax: 20, waitingBytesMax: 1e7, attributeColumnsMax: 100 };
const bodyOf = (name: string): Uint8Array => traceRequest([name]).protobuf;
const [a, b, c, large] = [bodyOf('a'), bodyOf('b'), bodyOf('c'), bodyOf('x'.repeat(70_000))];
const invalid = Buffer.from('invalid');

it.each([
  ['share one write', [a, b, c], [false, false, true]],
  ['are written although the last one is invalid', [a, b, invalid], [false, false, undefined]],
  ['do not delay a large one', [large, a, b], [true, false, true]],
])('small requests that wait together %s', async (_, bodies, expected) => {
  const startsWrite = new Map<unknown, boolean | undefined>();
  const append = (record: Append) => {
    startsWrite.set(record.payload, record.isAwaited);
    return log.append(record);
  };
  const intake = createIntake({
    log: { append, findWrite: log.findWrite },
    live: createLiveBuffer(limits, log),
    recognisesRepeats: false,
    wasDropped: async () => false,
    metrics: acceptorMetrics(createMetrics()),
  });
  intake.open();
  const outcomes = bodies.map(async (body) => {
    const about = { tenant: 'a', signal: 'traces' } as const;
    await intake.turns.wait({ ...about, bytes: body.length }, () => false);
    await intake.otlp({ ...about, protocol: 'http', encoding: 'protobuf', body });
    for await (const { payload } of log.read(1)) if (Buffer.compare(payload, body) === 0) return 'on disk';
    return 'not on disk';
  });
  expect(await Promise.all(outcomes.map((outcome) => outcome.catch(({ reason }) => reason)))).toEqual(
    bodies.map((body) => (body === invalid ? 'invalid' : 'on disk')),
  );
  expect(bodies.map((body) => startsWrite.get(body))).toEqual(expected);
});
