export { buildWordIndex, buildWordIndexOfRows } from './build.ts';
export { mergeWordIndexes } from './format.ts';
export { type Needs, wordIndexKind } from './word-index.ts';
