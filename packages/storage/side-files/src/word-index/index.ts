export { buildWordIndex, buildWordIndexOfRows, WordIndexBuilder } from './build.ts';
export { mergeWordIndexes } from './format.ts';
export { openWordIndex } from './open-word-index.ts';
export { type GroupMatches, type Needs, rowsOfFile, wordIndexKind } from './word-index.ts';
