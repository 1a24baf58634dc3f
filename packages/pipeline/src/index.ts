export type * from './spec/spec.ts';
export * from './spec/step.ts';
