// Series by step: what the metric queries of all languages compute. Memory follows the samples, not series × steps.
export { SeriesTable } from './series-table.ts';
export { StepCells } from './step-cells.ts';
export { StepMerge } from './step-merge.ts';
export { SamplesBuilder, type StepSamples } from './step-samples.ts';
