export { type Task, taskOf } from '@signaldb/runtime/scheduler';
export { firstBytes } from './first-bytes.ts';
export {
  allRows,
  and,
  andNot,
  count,
  elementsWith,
  isEmpty,
  type Mask,
  maskOf,
  noRows,
  not,
  or,
  rowsIn,
  rowsOfElements,
} from './mask.ts';
export { longRange, markDoubles, markLongs } from './number-range.ts';
export { type ReadAheadOptions, readAhead } from './read-ahead.ts';
export { countUpTo, partitionPoint, type RowLists, rowsByKey } from './sorted.ts';
export { detached, isSameText, markEqual, markTexts, type TextValues, textOf, viewOf } from './texts.ts';
