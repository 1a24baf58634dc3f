import type { Cache } from '@signaldb/runtime/cache';
import type { QuerierConfig } from '../config.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';
import { SpanGroups } from './span-groups.ts';

/** The parts of the querier that answer queries of traces. */
export interface QueryContext extends ScanContext {
  readonly config: QuerierConfig;
  /** Reads large trace-id filters by range. */
  readonly spans: SpanGroups;
  /** Reads them whole. That takes fewer requests in sequence, so it suits queries with few rows around their times. */
  readonly fewSpans: SpanGroups;
  readonly placesCache: Cache;
}

/** The filter of a file with so many rows has at most 144 kB. */
const wholeRowsMax = 8192;

/** @param cache for fingerprints, and for what is known about divided traces */
export function traceContext(scan: ScanContext, config: QuerierConfig, cache: Cache): QueryContext {
  return {
    ...scan,
    config,
    spans: new SpanGroups({ ...scan, cache, wholeRowsMax }),
    fewSpans: new SpanGroups({ ...scan, cache, wholeRowsMax: Number.POSITIVE_INFINITY }),
    placesCache: cache,
  };
}
