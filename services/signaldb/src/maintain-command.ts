import { deletionTime } from '@signaldb/cluster';
import {
  checkClusterStore,
  clusterCommandConfig,
  clusterTime,
  flag,
  onInterruption,
  withCluster,
} from '@signaldb/operations';
import { createLogger, defineCommand, defineConfig, z } from '@signaldb/runtime';
import { type MaintenanceStep, maintainTables, maintenanceSteps, type StepResult } from '@signaldb/writer';
import { signaldbConfig } from './config.ts';
import { openOwnStore } from './own-store.ts';

/** `signaldb maintain`: runs retention, compaction, snapshot expiry and the search for unused files now. */
export const maintain = defineCommand({
  name: 'maintain',
  description: 'runs retention, compaction, snapshot expiry and the deletion of unused files now',
  config: defineConfig({
    ...signaldbConfig.shape,
    ...clusterCommandConfig,
    tenant: z.string().optional().describe('Only this tenant’s tables'),
    table: z.string().optional().describe('Only tables with this name'),
    steps: z
      .string()
      .default(maintenanceSteps.join(','))
      .refine(
        (text) => stepsOf(text).length > 0,
        `expected some of ${maintenanceSteps.join(', ')}, separated by commas`,
      )
      .describe('What to do, separated by commas'),
    dryRun: flag('Only say what would be done'),
  }),
  async run({ config }) {
    await using store = openOwnStore(config);
    using stop = onInterruption('Interrupted. Everything that was reported is done.');
    let failures = 0;
    const tables = await withCluster(config, async (plane, catalog) => {
      await checkClusterStore(store, catalog);
      const clusterMs = await clusterTime(plane);
      return maintainTables({
        now: () => deletionTime(clusterMs()),
        config: config.writer,
        catalog,
        store,
        logger: createLogger({ level: 'error' }),
        tenant: config.tenant,
        table: config.table,
        steps: stepsOf(config.steps),
        isDryRun: config.dryRun,
        signal: stop.signal,
        report(result) {
          if (result.error) failures++;
          if (result.error || result.count > 0) process.stdout.write(`${lineOf(result, config.dryRun)}\n`);
          for (const line of conditionLines(result, config.dryRun)) process.stdout.write(`${line}\n`);
        },
      });
    });
    if (tables === 0 && (config.table ?? config.tenant) !== undefined)
      throw new Error(`There is no such table. "signaldb status" lists the tables of each tenant.`);
    process.stdout.write(`${config.dryRun ? 'Looked at' : 'Maintained'} ${tables} tables.\n`);
    if (failures > 0) throw new Error(`${failures} steps failed. The others are done.`);
  },
});

/** Parses a list of steps. Returns no steps if one of them doesn't exist. */
function stepsOf(text: string): MaintenanceStep[] {
  const names = text.split(',').map((name) => name.trim());
  const steps = maintenanceSteps.filter((step) => names.includes(step));
  return steps.length === new Set(names).size ? steps : [];
}

const actions: Readonly<Record<MaintenanceStep, readonly [would: string, did: string, what: string]>> = {
  retention: ['would remove', 'removed', 'data files beyond the retention'],
  compaction: ['would compact', 'compacted', 'small files'],
  snapshots: ['would expire', 'expired', 'snapshots'],
  'trace-index': ['would add', 'added', 'files to the trace index'],
  'roll-ups': ['would roll up', 'rolled up', 'hours'],
  orphans: ['would delete', 'will delete', 'files that the table does not refer to'],
};

function conditionLines({ tenant, table, byCondition }: StepResult, isDryRun: boolean): string[] {
  const { rows = 0, files = 0, problems = [] } = byCondition ?? {};
  const removal = `${isDryRun ? 'would remove' : 'removed'} ${rows} rows by their conditions, from ${files} data files`;
  const lines = [
    ...(rows > 0 ? [removal] : []),
    ...problems.map((problem) => `some rows may be kept, because ${problem}`),
  ];
  return lines.map((line) => `${tenant}.${table}: ${line}`);
}

function lineOf({ tenant, table, step, count, bytes, error }: StepResult, isDryRun: boolean): string {
  const [would, did, what] = actions[step];
  if (error) return `${tenant}.${table}: ${step} failed: ${error.message}`;
  const size = bytes === undefined ? '' : ` (${bytes} bytes)`;
  return `${tenant}.${table}: ${isDryRun ? would : did} ${count} ${what}${size}`;
}
