export { buildWordIndex, buildWordIndexOfRows } from './build.ts';
export { mergeWordIndexes } from './format.ts';
export { type Needs, type WordIndex, wordIndexKind } from './word-index.ts';
