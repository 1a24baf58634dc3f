export {
  type Level,
  levelLabel,
  levelNames,
  levelOfSeverity,
  levelOfText,
  levelSpellings,
  levels,
  severityOf,
} from './level.ts';
export { type IdDigits, LineIds } from './line-ids.ts';
export { levelOfLine, levelOfValue, statedLevelOfLine } from './line-level.ts';
export {
  derivedBits,
  derivedColumn,
  labelName,
  pushScope,
  streamAttributes,
  streamOrder,
  unknownService,
} from './names.ts';
export { pushToOtlp } from './push/push-to-otlp.ts';
export { Words } from './words.ts';
