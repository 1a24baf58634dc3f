import { describe, expect, it } from '@jest/globals';
import type { DurabilityLevel } from '@signaldb/protocol/client';
import { Int64, type RecordBatch, Table, vectorFromArray } from 'apache-arrow';
import { PendingBatch } from './pending-batch.ts';
import { SentBatches } from './sent-batches.ts';

const batch = new Table({ id: vectorFromArray([1n], new Int64()) }).batches[0] as RecordBatch;

/** Batches that were sent, and a log of what they reach. */
function sending(count: number, durability: DurabilityLevel) {
  const sent = new SentBatches(durability);
  const ended: string[] = [];
  const batches = Array.from({ length: count }, (_, i) => {
    const idempotencyKey = `batch ${i + 1}`;
    return new PendingBatch({ batch, idempotencyKey, durability, onEnd: () => ended.push(idempotencyKey) });
  });
  for (const one of batches) sent.add(one);
  const acknowledge = (lsn: number, durabilityLevel: DurabilityLevel, error = '') =>
    sent.acknowledge({ lsn, durabilityLevel, error, timestampUs: 1_000_000 });
  return { sent, batches, ended, acknowledge };
}

describe('acknowledgements', () => {
  it('tell each batch its LSN and its levels', async () => {
    const { sent, batches, ended, acknowledge } = sending(2, 'object_storage');
    acknowledge(7, 'memory');
    acknowledge(9, 'memory');
    acknowledge(7, 'disk');
    expect(await batches[0]!.reached('disk')).toEqual({ lsn: 7, level: 'disk', time: new Date(1000) });
    expect(ended).toEqual([]);
    acknowledge(7, 'object_storage');
    expect([ended, sent.isDone]).toEqual([['batch 1'], false]);
    acknowledge(9, 'disk');
    acknowledge(9, 'object_storage');
    expect([ended, sent.isDone]).toEqual([['batch 1', 'batch 2'], true]);
  });

  it('apply to all batches before, as the server leaves some out', async () => {
    const { batches, ended, acknowledge } = sending(3, 'iceberg_committed');
    for (const lsn of [1, 2, 3]) acknowledge(lsn, 'memory');
    acknowledge(2, 'iceberg_committed');
    expect(ended).toEqual(['batch 1', 'batch 2']);
    expect(await batches[0]!.reached('replicated')).toMatchObject({ lsn: 1, level: 'iceberg_committed' });
  });

  it('find a batch that the server knew already, by its old LSN', () => {
    const { ended, acknowledge } = sending(2, 'disk');
    acknowledge(20, 'memory');
    acknowledge(4, 'memory');
    acknowledge(4, 'disk');
    expect(ended).toEqual(['batch 2']);
    acknowledge(20, 'disk');
    expect(ended).toEqual(['batch 2', 'batch 1']);
  });

  it('with an error fail their batch alone', async () => {
    const { batches, acknowledge, sent } = sending(2, 'iceberg_committed');
    for (const lsn of [1, 2]) acknowledge(lsn, 'memory');
    acknowledge(1, 'disk', 'the table was dropped');
    acknowledge(2, 'iceberg_committed');
    await expect(batches[0]!.reached('iceberg_committed')).rejects.toThrow('the table was dropped');
    expect(await batches[1]!.reached('iceberg_committed')).toMatchObject({ lsn: 2 });
    expect(sent.isDone).toBe(true);
  });

  it('for nothing are an error of the server', () => {
    const { acknowledge } = sending(0, 'disk');
    expect(() => acknowledge(1, 'memory')).toThrow('no batch waits for a response');
  });
});
