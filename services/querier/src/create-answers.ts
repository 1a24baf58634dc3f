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
import { SpanGroups } from './traces/span-groups.ts';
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
  const { config, memory, origins, reader, sideFiles } = deps;
  const rowGroups = new RowGroups(deps);
  const scan = { reader, rowGroups, sideFiles };
  const spans = new SpanGroups({ rowGroups, sideFiles, placesBytesMax: memory.part('querier.trace-places') });
  memory.track('querier.trace-places', spans.placesMemory);
  const logs = { ...scan, queryBytesMax: config.traceMemoryBytesMax };
  return {
    answers: {
      ...columnBytesAnswers(scan),
      ...logAnswers(logs),
      ...traceAnswers({ ...scan, config, spans }),
      ...metricAnswers({ ...scan, config, origins, localHead: deps.localHead }),
    },
    tail: logTail(logs),
    scan,
  };
}
