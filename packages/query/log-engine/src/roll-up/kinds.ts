import type { RollUpKind } from '@signaldb/side-files/day-index';

/** Lines and bytes by stream, level and time. */
export const logCountsKind: RollUpKind = { name: 'logs-1' };

/** The hashes of the ids in lines and labels. `wantedAs` names the table properties that ask for them. */
export const logIdsKind: RollUpKind & { readonly wantedAs: string } = { name: 'log-ids-1', wantedAs: 'logIds' };
