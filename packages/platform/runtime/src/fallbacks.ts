import { Cache } from './cache/index.ts';
import type { Logger } from './logging/logger.ts';
import type { Metrics } from './monitoring/metrics.ts';

const messages = {
  side_file_unavailable: 'the object store failed for a side file; queries read its data file, which takes longer',
  side_file_damaged: 'a side file is damaged or of another version; queries read its data file, which takes longer',
  range_cache_failed:
    'the disk cache is damaged or its disk is full; queries read the object store, which takes longer',
  division_failed: 'a long query could not be divided; it runs as a whole, which takes longer',
  bundle_failed: 'the code of query threads could not be bundled; they load the sources, which takes longer',
  summary_lacks_column:
    'a column of a service has too many values for summaries; queries of it scan spans, which takes longer',
};

export type Fallback = keyof typeof messages;

/** Reports a failure or a limit that changes no result, but makes queries slower. */
export type OnFallback = (fallback: Fallback, cause: string) => void;

const logIntervalMs = 60_000;

/** Counts every fallback, and logs one of each kind a minute. */
export function reportFallbacks({
  logger,
  metrics,
}: {
  readonly logger: Pick<Logger, 'warn'>;
  readonly metrics: Metrics;
}): OnFallback {
  const counter = metrics.counter({
    name: 'signaldb_query_fallbacks_total',
    help: 'Failures that made a query slower, by reason',
    labels: ['reason'],
  });
  for (const reason of Object.keys(messages)) counter.inc({ reason }, 0);
  const logged = new Cache({ ageMsMax: logIntervalMs });
  return (reason, cause) => {
    counter.inc({ reason });
    logged.memo(reason, () => logger.warn({ cause }, messages[reason]));
  };
}
