export { FileJobs } from './file-jobs.ts';
export { isBuiltFromFile, isBuiltOfRows } from './kinds.ts';
export { mergeSideFiles } from './merge.ts';
export { signalSideFiles } from './signal-side-files.ts';
