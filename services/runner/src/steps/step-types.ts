import type { StepType } from '@signaldb/pipeline';
import { outerStepTypes } from '@signaldb/pipeline-steps';
import type { RunnerHost } from '../host.ts';
import { deadLetterSink } from './dead-letters.ts';
import { rollupProcessor } from './rollup.ts';
import { sqlProcessor } from './sql.ts';
import { tableSink } from './table-sink.ts';
import { tableSource } from './table-source.ts';

/** All kinds of steps that a pipeline can have. */
export const stepTypes: readonly StepType<RunnerHost>[] = [
  tableSource,
  sqlProcessor,
  rollupProcessor,
  tableSink,
  deadLetterSink,
  ...outerStepTypes,
];
