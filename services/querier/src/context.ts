import type { QuerierConfig } from './config.ts';
import type { Outcome } from './outcome.ts';
import type { TableReader } from './tables/table-reader.ts';
import type { SpanGroups } from './row-groups/row-groups.ts';

/** The parts of the querier that answer queries of traces. */
export interface QueryContext {
  readonly config: QuerierConfig;
  readonly reader: TableReader;
  readonly spans: SpanGroups;
}

/** One query: where it reports its results and costs, and the signal that stops it. */
export interface QueryRun {
  readonly outcome: Outcome;
  readonly signal: AbortSignal;
}
