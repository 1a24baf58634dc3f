import { expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import { MemoryBudget } from '@signaldb/runtime';
import { until } from '@signaldb/runtime/testing/until';
import { createHarness } from './testing/harness.ts';
import { traceRequest } from './testing/spans.ts';

it('asks clients to retry while memory is short, and stores their requests afterwards', async () => {
  let usedBytes = 0.9 * 2 ** 30;
  const process = { bytes: () => usedBytes, heapShare: () => 0, collectGarbage() {}, releaseFreed() {} };
  const memory = new MemoryBudget({ services: ['acceptor'], bytesMax: 2 ** 30, process });
  const harness = await createHarness('inproc', memory);
  try {
    const { writer } = await harness.startWriter();
    const { otlp, otlpHttpPort } = await harness.start();
    memory.guard.check();
    const refusal = await otlp.traces(['a']).catch((error) => error);
    expect(refusal).toMatchObject({
      code: Status.RESOURCE_EXHAUSTED,
      details: expect.stringContaining('memory.bytesMax'),
    });
    expect(String(refusal.metadata.get('grpc-status-details-bin')[0])).toContain('google.rpc.RetryInfo');
    const response = await otlp.http('/v1/traces', traceRequest(['b']).json, { 'content-type': 'application/json' });
    expect([response.status, response.headers.get('retry-after')]).toEqual([429, '1']);
    // Prometheus would drop its samples after a 429.
    const samples = await sendRemoteWrite(`http://127.0.0.1:${otlpHttpPort}`, [
      { labels: ['__name__', 'up'], samples: [[1, 1]] },
    ]);
    expect([samples.status, samples.headers.get('retry-after')]).toEqual([503, '1']);

    usedBytes /= 2;
    memory.guard.check();
    await otlp.traces(['c']);
    await until(() => writer.rows.length > 0, 'the writer has rows');
    expect(writer.rows).toHaveLength(1);
  } finally {
    await harness.close();
  }
});
