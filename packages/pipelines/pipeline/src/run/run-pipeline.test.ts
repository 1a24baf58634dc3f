import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { ArrowMeter } from '@signaldb/cluster';
import { createLogger } from '@signaldb/runtime';
import { type RecordBatch, tableFromArrays } from 'apache-arrow';
import { z } from 'zod';
import { readPipeline } from '../spec/read-pipeline.ts';
import {
  arrowBatchType,
  type Checkpoint,
  type Processor,
  type Sink,
  type Source,
  type StepType,
} from '../spec/step.ts';
import { StepMonitor } from './monitor.ts';
import { stringRows } from './rows.ts';
import { newRunState, runPipeline, type SavedProgress } from './run-pipeline.ts';

const logger = createLogger({ level: 'silent' });
const numbers = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i);
const batchOf = (values: number[], name = 'n') => ({
  eventType: arrowBatchType,
  rows: tableFromArrays({ [name]: Int32Array.from(values) }).batches[0]!,
});
const valuesOf = (rows: RecordBatch): number[] => [...rows.getChildAt(0)!];

interface Steps {
  readonly source: () => Source;
  readonly processor?: () => Processor;
  readonly sink: (id: string) => Sink;
  readonly config?: object;
  readonly batchBytesMax?: number | undefined;
  readonly stepBytesMax?: number;
}

/** A source, a processor and the sinks `a` and `b`. `store` stands for the control plane. */
function run(steps: Steps, store: { saved?: SavedProgress; onSave?: () => void } = {}): Promise<void> {
  const base = { name: 'test', description: '', config: z.strictObject({}) };
  const passing: Processor = { process: (batch, emit) => emit(batch) };
  const types: StepType[] = [
    { ...base, role: 'source', canReplay: () => true, open: async () => steps.source() },
    {
      ...base,
      role: 'processor',
      batchBytesMax: steps.batchBytesMax,
      open: async () => steps.processor?.() ?? passing,
    },
    { ...base, role: 'sink', delivery: () => 'exactly once', open: async ({ id }) => steps.sink(id) },
  ];
  const step = (id: string, ...inputs: string[]) => ({ id, type: 'test', inputs, config: steps.config ?? {} });
  const lists = { sources: [step('in')], processors: [step('p', 'in')], sinks: [step('a', 'p'), step('b', 'p')] };
  const spec = readPipeline(
    JSON.stringify({ apiVersion: 'flowctl/v1', kind: 'Pipeline', metadata: { name: 't' }, spec: lists }),
    types,
  );
  return runPipeline({
    ...{ spec, types, logger, host: undefined, tenant: 't', pipelineId: 'id', epoch: 1, baseDir: '', replayThrough: 0 },
    signal: new AbortController().signal,
    monitors: new Map(spec.steps.map(({ id }) => [id, new StepMonitor(() => new ArrowMeter())])),
    stepBytesMax: () => steps.stepBytesMax ?? 1000,
    state: newRunState(),
    saved: store.saved,
    async save(progress) {
      store.saved = JSON.parse(JSON.stringify(progress));
      store.onSave?.();
    },
  });
}

/** The numbers below `end`. It always reports lag, so that rounds follow each other at once. */
const counting = (end: number, size: () => number, onBatch = (_last: number) => {}): Source => ({
  poll: async (from) => (Number(from ?? 0) < end ? 'ready' : 'ended'),
  lagSeconds: () => 1,
  async read({ from = '0', to = String(Math.min(end, Number(from) + size())) }, emit) {
    for (let first = Number(from); first < Number(to); first += 50) {
      onBatch(first);
      await emit(batchOf(numbers(first, Math.min(first + 50, Number(to)))));
    }
    return to;
  },
});

function tables(fault = () => {}) {
  const stored = new Map<string, { rows: number[]; mark?: Checkpoint }>(['a', 'b'].map((id) => [id, { rows: [] }]));
  const sink = (id: string): Sink => {
    const table = stored.get(id)!;
    const staged: number[] = [];
    const commit = async (checkpoint: Checkpoint) => {
      fault();
      const rows = staged.splice(0);
      if ((table.mark?.round ?? 0) < checkpoint.round)
        Object.assign(table, { rows: [...table.rows, ...rows], mark: checkpoint });
      fault();
    };
    return {
      write: async ({ rows }) => void staged.push(...valuesOf(rows)),
      transaction: { committed: async () => table.mark, commit },
    };
  };
  return { sink, rows: () => [...stored.values()].map(({ rows }) => rows) };
}

describe('runPipeline', () => {
  it.each(numbers(1, 15))(
    'stores each row once if it fails at point %i, although later rounds have other sizes',
    async (point) => {
      let calls = 0;
      const fault = () => {
        if (++calls === point) throw new Error('killed');
      };
      const { sink, rows } = tables(fault);
      const store = { onSave: fault };
      await expect(run({ source: () => counting(120, () => 70, fault), sink }, store)).rejects.toThrow('killed');
      await run({ source: () => counting(120, () => 30), sink }, store);
      expect(rows()).toEqual([numbers(0, 120), numbers(0, 120)]);
    },
  );

  it('continues from the tables if the control plane has lost its checkpoint', async () => {
    const { sink, rows } = tables();
    await run({ source: () => counting(60, () => 20), sink });
    await run({ source: () => counting(90, () => 45), sink });
    expect(rows()).toEqual([numbers(0, 90), numbers(0, 90)]);
  });

  it('ends without a pause after its last round', async () => {
    const { sink, rows } = tables();
    let [hasEnded, turns] = [false, 0];
    const source = (): Source => ({ ...counting(60, () => 60), lagSeconds: () => 0 });
    const ended = run({ source, sink }).finally(() => (hasEnded = true));
    for (; !hasEnded; turns++) await nextTurn();
    await ended;
    expect(rows()[0]).toEqual(numbers(0, 60));
    expect(turns).toBeLessThan(20);
  });

  it('lets a slow sink slow the source, with batches of the wanted size', async () => {
    let [written, aheadMax] = [0, 0];
    const sizes = new Set<number>();
    const slow: Sink = {
      async write({ rows }) {
        await nextTurn();
        sizes.add(rows.numRows);
        written += rows.numRows;
      },
    };
    const onBatch = (first: number) => {
      aheadMax = Math.max(aheadMax, first - written);
    };
    const sink = (id: string) => (id === 'a' ? slow : { write: async () => {} });
    await run({
      source: () => counting(4000, () => 4000, onBatch),
      sink,
      config: { arrow: { batch_size: 40 }, performance: { batch_accumulation_timeout: '1m' } },
    });
    expect([written, [...sizes]]).toEqual([4000, [40]]);
    expect(aheadMax).toBeLessThan(700); // Two inboxes of 250 rows, and the batches on their way.
  });

  it.each([
    [undefined, 100 << 20, 4],
    [12 << 20, 100 << 20, 1],
    [12 << 20, 12 << 20, 3],
  ])(
    'with batches of %s bytes and %i bytes for the step, joins 12 MiB to %i',
    async (batchBytesMax, stepBytesMax, count) => {
      const rows = stringRows([['text', ['x'.repeat(1 << 20)]]]);
      let batches = 0;
      await run({
        source: () => ({
          poll: async (from) => (from ? 'ended' : 'ready'),
          async read(_, emit) {
            for (let i = 0; i < 12; i++) await emit({ eventType: arrowBatchType, rows });
            return 'end';
          },
        }),
        processor: () => ({ process: async () => void batches++ }),
        sink: tables().sink,
        config: { performance: { batch_accumulation_timeout: '1m' } },
        ...{ batchBytesMax, stepBytesMax },
      });
      expect(batches).toBe(count);
    },
  );

  it('gives a step the last rows of a round without waiting for the steps beside it', async () => {
    const order: string[] = [];
    await run({
      source: () => counting(10, () => 10),
      sink: (id) => ({
        async write() {
          if (id === 'a') await nextTurn();
          order.push(id);
        },
      }),
      config: { performance: { batch_accumulation_timeout: '1m' } },
    });
    expect(order).toEqual(['b', 'a']);
  });

  it('keeps the order of batches that are processed at once', async () => {
    let [running, runningMax] = [0, 0];
    const processor = (): Processor => ({
      async process(batch, emit) {
        runningMax = Math.max(runningMax, ++running);
        for (let turn = valuesOf(batch.rows)[0]!; turn < 40; turn += 5) await nextTurn();
        running--;
        await emit(batch);
      },
    });
    const { sink, rows } = tables();
    await run({
      source: () => counting(40, () => 40),
      processor,
      sink,
      config: { arrow: { batch_size: 5 }, performance: { parallel_conversion: true } },
    });
    expect([runningMax, rows()[0]]).toEqual([4, numbers(0, 40)]);
  });

  it('rejects a forbidden change of schema, also after a restart', async () => {
    const { sink, rows } = tables();
    const store = {};
    const config = { arrow: { schema_evolution: 'strict' } };
    await run({ source: () => counting(5, () => 5), sink, config }, store);
    const renamed = (): Source => ({
      poll: async () => 'ready',
      read: (_, emit) => emit(batchOf([9], 'other')).then(() => '6'),
    });
    await expect(run({ source: renamed, sink, config }, store)).rejects.toMatchObject({
      isPermanent: true,
      message: expect.stringMatching(/step "in": the schema of .* has changed.*other/),
    });
    expect(rows()[0]).toEqual(numbers(0, 5));
  });
});
