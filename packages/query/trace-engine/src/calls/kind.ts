import type { RollUpKind } from '@signaldb/side-files/day-index';

/** The roll-up of calls. A span's parent is looked for within `reachMs` of its hour. */
export const callsKind = {
  name: 'calls-1',
  readsNeighbours: true,
  reachMs: 3_600_000,
  lateRowsMax: 64,
} satisfies RollUpKind & { reachMs: number };
