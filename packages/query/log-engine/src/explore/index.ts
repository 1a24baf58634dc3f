export { detectFields, detectFieldValues } from './fields.ts';
export { detectPatterns } from './patterns.ts';
export { listLabels, listLabelValues, listStreams } from './streams.ts';
export { countLogs, measureVolume } from './volume.ts';
