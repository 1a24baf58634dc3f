import type { RollUpKind } from '@signaldb/side-files/day-index';

/** A change of the format, or of how rows become series, needs a new name. */
export const metricRollUps: RollUpKind = { name: 'metrics-1' };
