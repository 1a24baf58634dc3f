import { describe, expect, it } from '@jest/globals';
import { z } from 'zod';
import { nameOfFile, readPipeline } from './read-pipeline.ts';
import type { StepType } from './step.ts';
import { deliveryOf } from './wiring.ts';

const base = { description: '', open: () => Promise.reject(new Error('not opened here')) };
const table = z.strictObject({ table: z.string() });
const types: StepType[] = [
  { ...base, role: 'source', name: 'table', config: table, canReplay: () => true },
  { ...base, role: 'source', name: 'component', config: z.looseObject({}), canReplay: () => false },
  { ...base, role: 'processor', name: 'sql', config: z.strictObject({}) },
  { ...base, role: 'sink', name: 'table', config: table, delivery: () => 'exactly once' },
];

const file = `apiVersion: flowctl/v1
kind: Pipeline
metadata: {name: test}
spec:
  sinks:
    - id: out
      type: table
      inputs: filter
      config: {table: 2024}
  sources:
    - id: in
      type: table
      output_event_types: [a]
      config:
        table: events
        arrow:
          batch_size: 10_000
          memory_optimization: yes
  processors:
    - id: filter
      type: sql
      inputs: [in]
      config:
        performance: {batch_accumulation_timeout: 2s}
`;

describe('readPipeline', () => {
  it('orders the steps, gives values the types that they need, and passes the batch size on', () => {
    expect(readPipeline(file, types).steps).toMatchObject([
      { id: 'in', line: 11, config: { table: 'events' }, arrow: { batchSize: 10_000, memoryOptimization: true } },
      { id: 'filter', performance: { batchAccumulationTimeout: 2000 }, arrow: { batchSize: 10_000 } },
      { id: 'out', inputs: ['filter'], config: { table: '2024' } },
    ]);
  });

  it('promises exactly once only from sources that can replay', () => {
    const delivery = (text: string) => {
      const spec = readPipeline(text, types);
      return deliveryOf(spec.steps.at(-1)!, spec, types);
    };
    expect(delivery(file)).toBe('exactly once');
    expect(delivery(file.replace('output_event_types: [a]', 'command: [feed]'))).toBe('at least once');
  });

  it('takes a file without a header, and warns of a program whose output nobody reads', () => {
    const text = 'spec:\n  sources: [{id: feed, image: feed}]';
    expect(readPipeline(text, types, nameOfFile('/orders/pipeline.yaml'))).toMatchObject({
      name: 'orders',
      warnings: [{ line: 2, message: expect.stringContaining('no step reads "feed"') }],
    });
    expect(readPipeline(text, types, nameOfFile('/orders/by day.yml')).name).toBe('by-day');
    expect(() => readPipeline(text, types, nameOfFile('/pipeline.yaml'))).toThrow('metadata.name: this is missing');
  });

  it.each([
    ['kind: Pipeline', 'kind: pipeline', 'line 2: kind: unknown value "pipeline". Did you mean "Pipeline"?'],
    ['{name: test}', '{name: ../x}', 'line 3: metadata.name: write 1 to 63 letters'],
    [
      'batch_size',
      'batchsize',
      'line 17: spec.sources[0].config.arrow.batchsize: unknown key "batchsize". Did you mean "batch_size"?',
    ],
    ['10_000', '0', 'line 17: spec.sources[0].config.arrow.batch_size: write at least 1'],
    ['arrow:', 'arow:', 'line 16: spec.sources[0].config.arow: unknown key "arow". Did you mean "arrow"?'],
    [
      '2s}',
      '2}',
      'line 24: spec.processors[0].config.performance.batch_accumulation_timeout: write a time with its unit',
    ],
    ['{table: 2024}', '{}', 'line 9: spec.sinks[0].config.table: this is missing. Add it, with a text'],
    [
      'type: sql',
      'type: sqll',
      'line 21: spec.processors[0].type: unknown type of processor "sqll". Did you mean "sql"?',
    ],
    ['type: sql', 'type: table', '"table" is a source. Move the step to spec.sources'],
    [
      'inputs: filter',
      'inputs: filtr',
      'line 8: spec.sinks[0].inputs[0]: unknown step "filtr". Did you mean "filter"?',
    ],
    ['inputs: filter', 'inputs: in', 'line 20: spec.processors[0].id: no step reads "filter"'],
    ['inputs: [in]', 'inputs: [in, filter]', 'the inputs form a circle'],
    ['inputs: [in]', 'inputs: [in, in]', '"in" is named twice'],
    ['inputs: [in]', 'inputs: [out]', '"out" is a sink'],
    ['inputs: [in]', 'inputs: [in]\n      input_event_types: [b]', '"in" sends a, but this step takes b'],
    ['id: out', 'id: in', 'two steps have the id "in"'],
    ['      type: sql', '\ttype: sql', 'line 21: not valid YAML'],
  ])('rejects %j as %j', (from, to, message) => {
    expect(() => readPipeline(file.replace(from, to), types)).toThrow(message);
  });
});

it('names a limited number of problems, and rejects a file with too many values', () => {
  const keys = (count: number) => Array.from({ length: count }, (_, i) => `key${i}: 1`).join('\n');
  expect(() => readPipeline(keys(500), [], 'p')).toThrow(/^(line .*\n){24}line .*$/);
  expect(() => readPipeline(keys(10_000), [], 'p')).toThrow('more than 30000 tokens');
});
