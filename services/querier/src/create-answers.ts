// The engines of TraceQL, LogQL and PromQL. The main thread and each query thread have one set.
import type { QuerierConfig } from './config.ts';
import type { CacheBudget, Caches } from './files/caches.ts';
import type { FileOrigins } from './files/fetch-file.ts';
import type { SideFiles } from './files/side-files.ts';
import { logAnswers, logTail } from './logs/log-answers.ts';
import { metricAnswers } from './metrics/metric-answers.ts';
import type { LocalHead } from './metrics/read-heads.ts';
import type { Answers, Tail } from './query/answers.ts';
import { RowGroups, type RowGroupsOptions } from './row-groups/row-groups.ts';
import type { ScanContext } from './row-groups/scan-tables.ts';
import { traceContext } from './traces/context.ts';
import { traceAnswers } from './traces/trace-answers.ts';
import { columnBytesAnswers } from './usage/column-bytes.ts';

export interface AnswersDeps
  extends Pick<ScanContext, 'reader'>,
    Pick<RowGroupsOptions, 'deletedRows' | 'fetchBatches'> {
  readonly config: QuerierConfig;
  readonly memory: CacheBudget;
  readonly caches: Caches;
  readonly origins: FileOrigins;
  readonly sideFiles: SideFiles;
  readonly localHead?: LocalHead | undefined;
}

export interface Engines {
  readonly answers: Answers;
  readonly tail: Tail;
  readonly scan: ScanContext;
}

export function createAnswers(deps: AnswersDeps): Engines {
  const { config, origins, reader, sideFiles } = deps;
  const rowGroups = new RowGroups(deps);
  const scan = { reader, rowGroups, sideFiles };
  const logs = { ...scan, queryBytesMax: config.traceMemoryBytesMax };
  return {
    answers: {
      ...columnBytesAnswers(scan),
      ...logAnswers(logs),
      ...traceAnswers(traceContext(scan, config, deps.caches.tracePlaces)),
      ...metricAnswers({ ...scan, config, origins, localHead: deps.localHead }),
    },
    tail: logTail(logs),
    scan,
  };
}
