export { FileMemory } from './files/file-memory.ts';
export { hasReadFiles } from './files/file-position.ts';
export type { StepHost } from './host.ts';
export { removeLeftWorkloads } from './launch/left-workloads.ts';
export { outerStepTypes } from './step-types.ts';
