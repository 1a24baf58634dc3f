import type { Access } from '@signaldb/access';
import type { ControlPlane, JoinedService } from '@signaldb/cluster';
import type { Catalog } from '@signaldb/iceberg';
import type { StepHost } from '@signaldb/pipeline-steps';
import type { LocalQuerier } from '@signaldb/protocol';
import type { TlsMaterial } from '@signaldb/runtime';
import type { RecordBatch, Schema } from 'apache-arrow';
import type { RunnerConfig } from './config.ts';

/** The results of the queries that open a pipeline's steps, by query. */
export type Descriptions = Map<string, { readonly schema: Schema; readonly batches: RecordBatch[] }>;

/** What the runner gives to all steps. */
export interface RunnerHost
  extends Pick<JoinedService, 'membership' | 'clients'>,
    Pick<StepHost, 'fileMemory' | 'fixedColumns'> {
  readonly config: RunnerConfig;
  readonly controlPlane: ControlPlane;
  readonly catalog: Catalog;
  readonly access: Access;
  /** The querier of the same process. */
  readonly querier?: LocalQuerier | undefined;
  readonly tls: TlsMaterial | undefined;
  /** A folder for temporary files. */
  readonly dataDir: string;
  /** Shared by the check of a file that is applied and the start that follows. */
  readonly descriptions?: Descriptions | undefined;
}
