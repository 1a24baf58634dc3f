import { describe, expect, it } from '@jest/globals';
import { createMetrics } from '@signaldb/runtime';
import { Int32, Table, vectorFromArray } from 'apache-arrow';
import { arrowMetricHelp } from './arrow-figures.ts';
import { ArrowMeter } from './arrow-meter.ts';
import { createArrowMeter } from './arrow-metrics.ts';

const column = (...values: (number | null)[]) => vectorFromArray(values, new Int32());
const batch = new Table({ a: column(1, 2, 3, 4), b: column(1, null, null, 4) }).batches[0]!;

describe('a meter of Arrow data', () => {
  it('reports rates over the last minute, and keeps means while it is idle', () => {
    let nowMs = 0;
    const meter = new ArrowMeter({ now: () => nowMs, memoryBytes: () => 7 });
    meter.batch(batch, 100);
    meter.rows(16, 300);
    meter.serialized(2);
    meter.serialized(4);
    meter.deserialized(5);
    meter.compressed({ encodedBytes: 25, plainBytes: 100 });
    meter.schemaChanged();
    meter.validationFailed();
    meter.compatibilityFailed();
    nowMs = 10_000;
    const lasting = {
      arrow_compression_ratio: 0.25,
      arrow_null_percentage: 25,
      arrow_schema_evolution_events: 1,
      arrow_serialization_time_ms: 3,
      arrow_deserialization_time_ms: 5,
      arrow_memory_usage_bytes: 7,
      arrow_schema_validation_errors: 1,
      arrow_compatibility_check_failures: 1,
      arrow_batch_size_avg: 10,
    };
    const rates = { arrow_batches_per_second: 0.2, arrow_rows_per_second: 2, arrow_bytes_per_second: 40 };
    expect(meter.figures()).toMatchObject({ ...lasting, ...rates });
    nowMs = 100_000;
    const idle = { ...lasting, arrow_rows_per_second: 0 };
    expect(meter.figures()).toMatchObject({ ...idle, recent_processing_errors: 1 });
    nowMs = 1_000_000;
    expect(meter.figures()).toMatchObject({ ...idle, recent_processing_errors: 0 });
  });

  it.each([
    ['a burst at the start', [9000, 10], 0],
    ['a burst in steady traffic', [...Array(12).fill(10), 9000, 9000, 10], 10],
    ['a drop', [...Array(20).fill(500), 10, 10], 500],
    ['a long pause', [...Array(20).fill(500), ...Array(8).fill(0)], 0],
  ])('knows the usual rate after %s', (_, ratesByMinute: number[], usual) => {
    let nowMs = -30_000;
    const meter = new ArrowMeter({ now: () => Math.max(0, nowMs) });
    for (const rate of ratesByMinute) {
      nowMs += 60_000;
      meter.rows(rate * 60, 0);
    }
    expect(meter.figures().usual_rows_per_second).toBe(usual);
  });

  it('counts overlapping waits once, also before they end', async () => {
    let nowMs = 0;
    const meter = new ArrowMeter({ now: () => nowMs });
    const { promise, resolve } = Promise.withResolvers<void>();
    nowMs = 5000;
    const waits = [meter.blockedBy(promise), meter.blockedBy(promise)];
    nowMs = 10_000;
    expect(meter.figures().blocked_ratio).toBe(0.5);
    resolve();
    await Promise.all(waits);
    nowMs = 20_000;
    expect(meter.figures().blocked_ratio).toBe(0.25);
  });

  it('is on /metrics beside others until it is closed', async () => {
    const metrics = createMetrics();
    const step = createArrowMeter(metrics, { service: 'pipeline', pipeline: 'p', step: 's' });
    createArrowMeter(metrics, { service: 'writer' });
    step.batch(batch);
    const text = await metrics.registry.metrics();
    expect(text).toContain('arrow_batch_size_avg{service="pipeline",pipeline="p",step="s"} 4');
    for (const name of Object.keys(arrowMetricHelp)) expect(text).toContain(`\n${name}{service="writer"} `);
    step.close();
    expect(await metrics.registry.metrics()).not.toContain('step="s"');
  });
});
