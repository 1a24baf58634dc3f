import type { QuerierConfig } from '../config.ts';
import type { TableReader } from '../tables/table-reader.ts';
import type { SpanGroups } from './span-groups.ts';

/** The parts of the querier that answer queries of traces. */
export interface QueryContext {
  readonly config: QuerierConfig;
  readonly reader: TableReader;
  readonly spans: SpanGroups;
}
