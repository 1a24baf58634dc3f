import { defineConfig, host, port, z } from '@signaldb/runtime';

const isDate = (text: string): boolean => /^\d{4}-\d{2}-\d{2}$/.test(text) && !Number.isNaN(Date.parse(text));

/** flowctl's own settings. */
export const flowctlConfig = defineConfig({
  host: host().describe('Address that flowctl listens on'),
  grpcPort: port().default(8080).describe('Control plane, gRPC'),
  httpPort: port().default(8181).describe('Iceberg REST catalog, HTTP'),
  nodes: z
    .string()
    .optional()
    .describe(
      'The nodes of a replicated control plane: name=grpc://host:port for each, separated by commas, with the port for replication. Use three or five, and the same text on each. Without it, the control plane runs on one node',
    ),
  node: z.string().optional().describe('Name of this node in flowctl.nodes. Default: the host name'),
  electionTimeoutMs: z
    .number()
    .int()
    .min(100)
    .default(1000)
    .describe(
      'Another node takes over when the one that serves the cluster is silent for this time, or up to twice as long',
    ),
  leaseMs: z
    .number()
    .int()
    .min(100)
    .default(6000)
    .describe('A service is unhealthy after this time without a heartbeat'),
  forgetAfterMs: z
    .number()
    .int()
    .min(0)
    .default(300_000)
    .describe('An unhealthy service is removed from the cluster after this time'),
  snapshotEveryCommands: z
    .number()
    .int()
    .positive()
    .default(5000)
    .describe('Number of journal entries after which a snapshot is written'),
  confirmedDate: z
    .string()
    .refine(isDate, 'must be a date like 2026-01-31')
    .optional()
    .describe(
      "Confirms the date of the machine's clock, as YYYY-MM-DD. Only needed to start a control plane that stood still for 360 days or more",
    ),
  backupIntervalMs: z
    .number()
    .int()
    .min(1000)
    .default(300_000)
    .describe('How often a changed state is backed up to the object store'),
  backupsKept: z.number().int().positive().default(24).describe('Backups that are kept; older ones are deleted'),
  catalogRequestBytesMax: z
    .number()
    .int()
    .positive()
    .default(16 * 2 ** 20)
    .describe('Largest request of the Iceberg catalog'),
}).describe('The control plane.');

export type FlowctlConfig = z.output<typeof flowctlConfig>;
