import type { ObjectStore } from '@signaldb/object-store';
import type { QuerierConfig } from '../config.ts';
import type { RowGroups } from '../row-groups/row-groups.ts';
import type { TableReader } from '../tables/table-reader.ts';

/** The parts of the querier that answer queries of metrics. */
export interface MetricContext {
  readonly config: QuerierConfig;
  readonly reader: TableReader;
  readonly rowGroups: RowGroups;
  readonly store: ObjectStore;
}
