// A pipeline as its YAML file describes it. Names are in camel case here and in snake case in the file.
import type { PipelineProblem } from '@signaldb/protocol';
import type { EvolutionMode } from '@signaldb/schema';

export type StepRole = 'source' | 'processor' | 'sink';

/** `config.arrow` of a step. */
export interface ArrowSettings {
  /** How batches are encoded when they leave the process. */
  readonly format: 'ipc' | 'parquet';
  /** The codec of that encoding. Undefined: the step's own default. */
  readonly compression: 'none' | 'lz4' | 'zstd' | 'brotli' | undefined;
  /** Rows in a batch that a source emits, or that a processor or sink receives. The runtime splits and joins batches. */
  readonly batchSize: number;
  /** The changes of schema that the step's output may have; for a sink, its input. The runtime enforces this. */
  readonly schemaEvolution: EvolutionMode;
  readonly inputFormat: DataFormat | undefined;
  readonly outputFormat: DataFormat | undefined;
  readonly conversionMode: 'native' | 'hybrid' | 'compatibility';
  /** The runtime then keeps a quarter as many bytes waiting for this step. */
  readonly memoryOptimization: boolean;
}

export type DataFormat = 'protobuf' | 'arrow_ipc' | 'parquet' | 'json';

/** `config.performance` of a step. The runtime applies both. */
export interface PerformanceSettings {
  /** Whether a processor gets several batches at once. Their results keep their order. */
  readonly parallelConversion: boolean;
  /** How long rows wait for their batch to fill. */
  readonly batchAccumulationTimeoutMs: number;
}

export interface Resources {
  readonly requests: Readonly<Record<string, string>>;
  readonly limits: Readonly<Record<string, string>>;
}

export interface Volume {
  readonly name: string | undefined;
  readonly hostPath: string | undefined;
  readonly mountPath: string;
  readonly readOnly: boolean;
}

export interface Port {
  readonly name: string | undefined;
  readonly containerPort: number;
  readonly hostPort: number | undefined;
  readonly protocol: string;
}

/** A key of a secret, given to the step as an environment variable or a file. */
export interface SecretUse {
  readonly name: string;
  readonly key: string | undefined;
  readonly env: string | undefined;
  readonly mountPath: string | undefined;
}

/** One entry of `sources`, `processors` or `sinks`. */
export interface StepSpec<Config = unknown> {
  readonly id: string;
  readonly role: StepRole;
  /** The name of its `StepType`. A step with an `image` or a `command` has the type `component`. */
  readonly type: string;
  /** Where the step begins in the file, from 1. */
  readonly line: number;
  /** Its place in its list, from 0. */
  readonly index?: number;
  readonly image: string | undefined;
  readonly command: readonly string[];
  readonly args: readonly string[];
  /** The ids of the steps whose output it gets. */
  readonly inputs: readonly string[];
  /** Empty: any. Otherwise, the step gets only batches of these types. */
  readonly inputEventTypes: readonly string[];
  /** Empty: any. Otherwise, a batch of another type is an error. */
  readonly outputEventTypes: readonly string[];
  /** `config` without the four keys below, as the step's type has parsed it. */
  readonly config: Config;
  readonly arrow: ArrowSettings;
  readonly outputSchemas: readonly { readonly eventType: string; readonly schemaFile: string }[];
  /** The event type of a processor's output, by that of its input. */
  readonly schemaMapping: ReadonlyMap<string, string>;
  readonly performance: PerformanceSettings;
  readonly env: Readonly<Record<string, string>>;
  readonly volumes: readonly Volume[];
  readonly secrets: readonly SecretUse[];
  readonly ports: readonly Port[];
  /** The path of an HTTP health check. */
  readonly healthCheck: string | undefined;
  readonly healthPort: number | undefined;
  readonly replicas: number;
  readonly resources: Resources;
  /** Steps that start before this one, besides those that get its output. */
  readonly dependsOn: readonly string[];
  /** With `never`, a failure of this step ends the run. Otherwise, the pipeline starts again from its checkpoint. */
  readonly restartPolicy: 'always' | 'on-failure' | 'never';
}

export interface PipelineSpec {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly description: string;
  /** Where steps with a `command` or an `image` run. Undefined: as the runner decides. */
  readonly driver: 'process' | 'local' | 'docker' | 'kubernetes' | undefined;
  /** All steps. Each comes after its inputs. */
  readonly steps: readonly StepSpec[];
  /** What is allowed, but probably not meant. */
  readonly warnings: readonly PipelineProblem[];
}
