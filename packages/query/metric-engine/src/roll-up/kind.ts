import type { RollUpKind } from '@signaldb/side-files/day-index';

/** A change of the format, or of how rows become series, needs a new name. */
export const metricRollUps: RollUpKind = {
  name: 'metrics-1',
  // A day of a million series has up to 4 GB, and hourly steps are fastest with one segment a day.
  mergedBytesMax: 6 * 2 ** 30,
};
