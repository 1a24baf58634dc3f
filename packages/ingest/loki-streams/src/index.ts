export { levelLabel, levelNames, levelOfSeverity, levelOfText, levelSpellings, levels, severityOf } from './level.ts';
export { levelOfLine } from './line-level.ts';
export { labelName, pushScope, streamAttributes, streamOrder, unknownService } from './names.ts';
export { pushToOtlp } from './push/push-to-otlp.ts';
