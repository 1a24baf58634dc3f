import { retentionProperty } from '@signaldb/tables';
import type { WriterConfig } from '../../config.ts';
import { agesOf, limitsOf, parseRetentionRules } from '../../retention-rules.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { Retention } from './choose-hours.ts';

/**
 * The limits of a signal's table. Retention removes whole files, so compaction keeps each file a small part of them.
 * Undefined if the table's property is invalid, which retention reports.
 */
export function retentionOf(config: WriterConfig, { tenant, name, state }: MaintainedTable): Retention | undefined {
  try {
    const [rules, table] = [parseRetentionRules(config.retention), { tenant, name, isSignal: true }];
    const { defaultMs, rules: conditional } = agesOf(rules, table);
    const limits = limitsOf(rules, table, state.metadata.properties[retentionProperty]);
    const bytesMax = Math.min(limits.bytesMax ?? Infinity, config.retentionBytesMax || Infinity);
    return { ...limits, bytesMax, agesOfRowsMs: [defaultMs, ...conditional.map(({ ageMs }) => ageMs)] };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
