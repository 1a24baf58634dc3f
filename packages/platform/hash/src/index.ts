export { fnv1a, fnv1aLowerCase, hashBytes, mix, sameBytes } from './hash-functions.ts';
export { HashIndex, withCapacity } from './hash-index.ts';
export { PairIndex } from './pair-index.ts';
