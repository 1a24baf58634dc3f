export {
  allowsLateRows,
  digestOfHour,
  findCovering,
  type HourRange,
  hourRangeOf,
  inputsOf,
  type Period,
  periodsOf,
  sumByHours,
  withDigests,
} from './digests.ts';
export type {
  BuildOutcome,
  RollUpBuild,
  RollUpBuilder,
  RollUpFile,
  RollUpKind,
  RollUpMerge,
  RollUpSegment,
} from './roll-up.ts';
export { hourMs, hoursOfSegment } from './roll-up.ts';
