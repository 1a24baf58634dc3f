export { PartialResults, type Source, type StepQuery, type StepRange, type StepsPart } from './partial-results.ts';
