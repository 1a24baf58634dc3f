// The keys of a pipeline's file, as flowctl's users know them.

import { duration } from '@signaldb/runtime/typed-yaml';
import { evolutionModes } from '@signaldb/schema';
import { z } from 'zod';

const text = z.string().min(1);
const texts = z.array(text).default([]);
const ids = z.array(text).max(150, 'a pipeline has no more than 150 steps').default([]);
const textMap = z.record(z.string(), z.string()).default({});
const port = z.number().int().min(1).max(65_535);
/** Names become parts of file names, table properties and Kubernetes objects. */
export const validName = z
  .string()
  .regex(
    /^[A-Za-z0-9][A-Za-z0-9_-]{0,62}$/,
    'write 1 to 63 letters, digits, "-" and "_", beginning with a letter or digit',
  );
const dataFormat = z.enum(['protobuf', 'arrow_ipc', 'parquet', 'json']).optional();

/** A mapping whose keys are in snake case in the file, and in camel case in the code. */
function keys<Shape extends z.ZodRawShape>(shape: Shape, { isLoose = false } = {}) {
  const inFile = Object.entries(shape).map(([key, schema]) => [key, snakeCase(key), schema] as const);
  const object = z.strictObject(Object.fromEntries(inFile.map(([, key, schema]) => [key, schema])));
  const renamed = (given: Record<string, unknown>) =>
    Object.fromEntries(inFile.map(([key, name]) => [key, given[name]]));
  return (isLoose ? object.loose() : object).transform((given) => renamed(given) as z.output<z.ZodObject<Shape>>);
}

export const snakeCase = (key: string): string => key.replace(/[A-Z]/g, '_$&').toLowerCase();

/** The keys of `config` that every step has. */
export const sharedConfig = {
  arrow: keys({
    /** How batches are encoded when they leave the process. */
    format: z.enum(['ipc', 'parquet']).default('ipc'),
    /** The codec of that encoding. Undefined: the step's own default. */
    compression: z.enum(['none', 'lz4', 'zstd', 'brotli']).optional(),
    /** Rows in a batch that a source emits, or that a processor or sink receives. 0 until `wire` finds the default. */
    batchSize: z.number().int().min(1).max(10_000_000).default(0),
    /** The changes of schema that the step's output may have; for a sink, its input. The runtime enforces this. */
    schemaEvolution: z.enum(evolutionModes).default('none'),
    inputFormat: dataFormat,
    outputFormat: dataFormat,
    conversionMode: z.enum(['native', 'hybrid', 'compatibility']).default('native'),
    /** The runtime then keeps a quarter as many bytes waiting for this step. */
    memoryOptimization: z.boolean().default(false),
  }).prefault({}),
  outputSchemas: z.array(keys({ eventType: text, schemaFile: text })).default([]),
  /** The event type of a processor's output, by that of its input. */
  schemaMapping: textMap.transform((mapping) => new Map(Object.entries(mapping))),
  performance: keys({
    /** Whether a processor gets several batches at once. Their results keep their order. */
    parallelConversion: z.boolean().default(false),
    /** How long rows wait for their batch to fill, in milliseconds. */
    batchAccumulationTimeout: duration.pipe(z.number().max(60_000, 'write at most 1m')).default(100),
  }).prefault({}),
};

const volume = keys({
  name: text.optional(),
  hostPath: text.optional(),
  mountPath: text.optional(),
  containerPath: text.optional(),
  readOnly: z.boolean().optional(),
  readonly: z.boolean().optional(),
})
  .refine((given) => given.mountPath ?? given.containerPath, 'add "mount_path"')
  .transform(
    ({ name, hostPath, containerPath, mountPath = containerPath!, readonly, readOnly = readonly ?? false }) => ({
      name,
      hostPath,
      mountPath,
      readOnly,
    }),
  );
/** A key of a secret, given to the step as an environment variable or a file. */
const secretUse = keys({ name: text, key: text.optional(), env: text.optional(), mountPath: text.optional() });
const portUse = keys({
  name: text.optional(),
  containerPort: port,
  hostPort: port.optional(),
  protocol: text.default('TCP'),
});

export const stepEntry = keys({
  id: validName,
  type: text.optional(),
  image: text.optional(),
  command: texts,
  args: z.array(z.string()).default([]),
  /** The ids of the steps whose output it gets. */
  inputs: ids,
  /** Empty: any. Otherwise, the step gets only batches of these types. */
  inputEventTypes: texts,
  /** Empty: any. Otherwise, a batch of another type is an error. */
  outputEventTypes: texts,
  config: keys(sharedConfig, { isLoose: true }).prefault({}),
  env: textMap,
  volumes: z.array(volume).default([]),
  secrets: z.array(secretUse).default([]),
  ports: z.array(portUse).default([]),
  /** The path of an HTTP health check. */
  healthCheck: text.optional(),
  healthPort: port.optional(),
  replicas: z.number().int().min(1).max(100).default(1),
  resources: z.strictObject({ requests: textMap, limits: textMap }).prefault({}),
  /** Steps that start before this one, besides those that get its output. */
  dependsOn: ids,
  /** With `never`, a failure of this step ends the run. Otherwise, the pipeline starts again from its checkpoint. */
  restartPolicy: z.enum(['always', 'on-failure', 'never']).default('on-failure'),
});

const steps = z.array(z.unknown()).max(50, 'a list can have 50 steps. Divide the pipeline').default([]);

export const pipelineFile = z.strictObject({
  apiVersion: z.literal('flowctl/v1').optional(),
  kind: z.literal('Pipeline').optional(),
  metadata: z
    .strictObject({
      name: validName.optional(),
      namespace: text.optional(),
      description: z.string().default(''),
      labels: textMap,
      annotations: textMap,
    })
    .prefault({}),
  spec: z.strictObject({
    description: z.string().optional(),
    driver: z.enum(['process', 'local', 'docker', 'kubernetes']).optional(),
    sources: steps,
    processors: steps,
    sinks: steps,
  }),
});
