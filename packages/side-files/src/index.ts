export { mergeSideFiles } from './merge.ts';
export { signalSideFiles } from './signal-side-files.ts';
