import { randomBytes } from 'node:crypto';
import { mkdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { arrowBatchType, type Batch, type Sink, type StepContext, type StepSpec } from '@signaldb/pipeline';
import { replaceFile, syncPath } from '@signaldb/runtime';
import { fingerprint } from '@signaldb/schema';
import type { RecordBatch } from 'apache-arrow';
import type { FileEngine } from './file-engine.ts';

/** The sink `parquet`. Each round writes one file for each event type and schema. A file appears only when it is whole. */
export function parquetSink(
  { config, arrow }: StepSpec<{ path: string }>,
  context: StepContext,
  engine: FileEngine,
): Sink {
  const { baseDir, meter } = context;
  const folder = resolve(baseDir, config.path);
  /** Its rows are written early when those of all such sinks reach this size. */
  const bytesMax = engine.memory.bytesMax / (arrow.memoryOptimization ? 16 : 4);
  const waiting = new Map<string, { readonly eventType: string; readonly batches: RecordBatch[] }>();
  let bytes = 0;
  let lastMs = 0;

  async function writeFile(eventType: string, batches: readonly RecordBatch[]): Promise<void> {
    // Components choose their event types, so these can't be trusted as paths.
    const target = eventType === arrowBatchType ? folder : join(folder, eventType.replace(/^\.|[^\w.-]/g, '-'));
    // Names rise, so that a file source can follow the folder.
    lastMs = Math.max(Date.now(), lastMs + 1);
    const name = `${new Date(lastMs).toISOString().replace(/[-:.]/g, '')}-${randomBytes(4).toString('hex')}.parquet`;
    await mkdir(target, { recursive: true });
    const write = async (temporary: string) => {
      const startMs = performance.now();
      await engine.writeParquet(temporary, batches, arrow.compression);
      meter.serialized(performance.now() - startMs);
      const plainBytes = batches.reduce((sum, { data }) => sum + data.byteLength, 0);
      meter.compressed({ encodedBytes: (await stat(temporary)).size, plainBytes });
    };
    await replaceFile(join(target, name), write, { temporary: join(target, `.${name}.tmp`) });
    if (target !== folder) await syncPath(folder);
  }

  async function flush(): Promise<void> {
    const groups = [...waiting.values()];
    discard();
    for (const { eventType, batches } of groups) await writeFile(eventType, batches);
  }

  function discard(): void {
    waiting.clear();
    engine.memory.waitingBytes -= bytes;
    bytes = 0;
  }

  return {
    async write({ eventType, rows }: Batch) {
      if (rows.numRows === 0) return;
      const key = `${fingerprint(rows.schema)} ${eventType}`;
      const group = waiting.get(key) ?? { eventType, batches: [] };
      waiting.set(key, group);
      group.batches.push(rows);
      bytes += rows.data.byteLength;
      engine.memory.waitingBytes += rows.data.byteLength;
      if (engine.memory.waitingBytes >= bytesMax) await flush();
    },
    flush,
    close: async () => discard(),
  };
}
