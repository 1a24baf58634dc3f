export type { StepHost } from './host.ts';
export { outerStepTypes } from './step-types.ts';
