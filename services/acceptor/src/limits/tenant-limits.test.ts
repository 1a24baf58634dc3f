import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { remoteWritePayload } from '@signaldb/otlp-rows';
import { remoteWriteProtobuf } from '@signaldb/otlp-rows/testing/remote-write';
import { createLogger, createMetrics } from '@signaldb/runtime';
import { Rejections } from './rejections.ts';
import { openTenantLimits } from './tenant-limits.ts';

const dataDir = mkdtempSync(join(tmpdir(), 'signaldb-limits-'));
afterAll(() => rmSync(dataDir, { recursive: true }));

it('logs the first rejection of each tenant and limit, without the values of labels', async () => {
  const file = join(dataDir, 'limits.yaml');
  writeFileSync(file, 'defaults: {bytesPerSecond: 1, activeSeries: 1}');
  const warnings: unknown[] = [];
  const logger = Object.assign(createLogger({ level: 'silent' }), { warn: (fields: unknown) => warnings.push(fields) });
  const alone = { membership: { serviceId: 'a', services: () => [] }, clients: undefined as never };
  const limits = await openTenantLimits({
    rejections: new Rejections(createMetrics()),
    file,
    dataDir,
    repeatMsMax: 1,
    metrics: createMetrics(),
    logger,
    ...alone,
  });
  try {
    limits.takeBytes('shop', 1000);
    for (const attempt of ['1', '2']) {
      expect(() => limits.checkRate('shop', 1e6)).toThrow('bytesPerSecond');
      const series = ['ada', 'bob'].map((user) => ({
        labels: { __name__: 'm', user },
        samples: [[Date.now(), 1] as const],
      }));
      const payload = remoteWritePayload(remoteWriteProtobuf(series, 1), { arrivalMs: Date.now(), isSnappy: false });
      await limits.admit(
        {
          tenant: 'shop',
          signal: 'metrics',
          payload,
          encoding: 'remote-write-1',
          bodyIdentity: () => attempt,
        },
        0,
      );
    }
  } finally {
    await limits.close();
  }
  expect(warnings).toMatchObject([
    { tenant: 'shop', limit: 'bytesPerSecond' },
    { tenant: 'shop', limit: 'activeSeries', reason: expect.not.stringContaining('bob') },
  ]);
});
