// The keys of a pipeline's file, as flowctl's users know them.
import { evolutionModes } from '@signaldb/schema';
import { z } from 'zod';
import { duration } from './typed-yaml.ts';

const text = z.string().min(1);
const texts = z.array(text).default([]);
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

/** The keys of `config` that every step has. */
export const sharedConfig = z.object({
  arrow: z
    .strictObject({
      format: z.enum(['ipc', 'parquet']).default('ipc'),
      compression: z.enum(['none', 'lz4', 'zstd', 'brotli']).optional(),
      batch_size: z.number().int().min(1).max(10_000_000).optional(),
      schema_evolution: z.enum(evolutionModes).default('none'),
      input_format: dataFormat,
      output_format: dataFormat,
      conversion_mode: z.enum(['native', 'hybrid', 'compatibility']).default('native'),
      memory_optimization: z.boolean().default(false),
    })
    .prefault({}),
  output_schemas: z.array(z.strictObject({ event_type: text, schema_file: text })).default([]),
  schema_mapping: textMap,
  performance: z
    .strictObject({
      parallel_conversion: z.boolean().default(false),
      batch_accumulation_timeout: duration.pipe(z.number().max(60_000, 'write at most 1m')).default(100),
    })
    .prefault({}),
});

export const stepEntry = z.strictObject({
  id: validName,
  type: text.optional(),
  image: text.optional(),
  command: texts,
  args: z.array(z.string()).default([]),
  inputs: texts,
  input_event_types: texts,
  output_event_types: texts,
  config: sharedConfig.loose().prefault({}),
  env: textMap,
  volumes: z
    .array(
      z
        .strictObject({
          name: text.optional(),
          host_path: text.optional(),
          mount_path: text.optional(),
          container_path: text.optional(),
          read_only: z.boolean().optional(),
          readonly: z.boolean().optional(),
        })
        .refine((volume) => volume.mount_path ?? volume.container_path, 'add "mount_path"'),
    )
    .default([]),
  secrets: z
    .array(z.strictObject({ name: text, key: text.optional(), env: text.optional(), mount_path: text.optional() }))
    .default([]),
  ports: z
    .array(
      z.strictObject({
        name: text.optional(),
        container_port: port,
        host_port: port.optional(),
        protocol: text.default('TCP'),
      }),
    )
    .default([]),
  health_check: text.optional(),
  health_port: port.optional(),
  replicas: z.number().int().min(1).max(100).default(1),
  resources: z.strictObject({ requests: textMap, limits: textMap }).prefault({}),
  depends_on: texts,
  restart_policy: z.enum(['always', 'on-failure', 'never']).default('on-failure'),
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
