// What a pipeline can be made of: the built-in steps, and the components that are registered at the control plane.
import { clusterCommandConfig, flag, outputConfig, printOutput, textTable, withCluster } from '@signaldb/operations';
import { unknown } from '@signaldb/pipeline';
import { emptyClusterState } from '@signaldb/protocol';
import { stepTypes } from '@signaldb/runner';
import { defineCommand, defineConfig, z } from '@signaldb/runtime';

interface Entry {
  readonly name: string;
  readonly type: string;
  readonly status: 'built in' | 'healthy' | 'unhealthy';
  readonly description: string;
  readonly inputEventTypes?: readonly string[];
  readonly outputEventTypes?: readonly string[];
  readonly endpoint?: string;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly metrics?: Readonly<Record<string, number>>;
  /** The keys of a built-in step's `config`, in JSON Schema. */
  readonly config?: unknown;
}

const shared = { ...clusterCommandConfig, ...outputConfig };
const sharedConfig = defineConfig(shared);
const includeUnhealthy = flag('Also list components whose heartbeats are missing');
const ownRoles = ['acceptor', 'writer', 'querier', 'router', 'runner', 'flowctl'];

/** Without a server at the default address, these are the built-in steps alone. */
async function entriesOf(config: z.output<typeof sharedConfig>): Promise<Entry[]> {
  const builtIn = stepTypes.map(({ name, role, description, config: keys }): Entry => {
    const { properties, required } = z.toJSONSchema(keys, { io: 'input', unrepresentable: 'any' });
    return { name, type: role, status: 'built in', description, config: { properties, required } };
  });
  const registered = await withCluster(config, async (plane) => {
    const [state, statuses] = await Promise.all([plane.currentState(emptyClusterState), plane.listServices()]);
    const components = state.services.filter(({ role }) => !ownRoles.includes(role));
    return components.map((service): Entry => {
      const { serviceId: name, type, inputEventTypes, outputEventTypes, location: endpoint, metadata } = service;
      const [status, description] = [service.healthy ? 'healthy' : 'unhealthy', metadata.description ?? ''] as const;
      const metrics = statuses.find(({ serviceId }) => serviceId === name)?.metrics ?? {};
      return { name, type, status, description, inputEventTypes, outputEventTypes, endpoint, metadata, metrics };
    });
  }).catch((error: Error) => {
    if (config.controlPlane.address !== undefined) throw error;
    process.stderr.write(`Only built-in steps are shown. ${error.message}\n`);
    return [];
  });
  return [...builtIn, ...registered];
}

const shownEntries = async (config: z.output<typeof sharedConfig> & { readonly includeUnhealthy: boolean }) =>
  (await entriesOf(config)).filter(({ status }) => config.includeUnhealthy || status !== 'unhealthy');

function printEntries(entries: readonly Entry[], output: z.output<typeof shared.output>): void {
  printOutput(output, entries, (isWide) => entriesText(entries, isWide));
}

function entriesText(entries: readonly Entry[], isWide: boolean): string {
  const heads = ['NAME', 'TYPE', 'STATUS', ...(isWide ? ['INPUTS', 'OUTPUTS', 'ENDPOINT'] : []), 'DESCRIPTION'];
  const rows = entries.map(
    ({ name, type, status, description, inputEventTypes = [], outputEventTypes = [], endpoint }) => {
      const more = [inputEventTypes.join(','), outputEventTypes.join(','), endpoint].map((text) => text || '-');
      return [name, type, status, ...(isWide ? more : []), description];
    },
  );
  return rows.length > 0 ? textTable(heads, rows) : 'Nothing matches.\n';
}

const list = defineCommand({
  name: 'processors list',
  description: 'lists the built-in steps of pipelines, and the registered components',
  config: defineConfig({ ...shared, includeUnhealthy }),
  async run({ config }) {
    printEntries(await shownEntries(config), config.output);
  },
});

const find = defineCommand({
  name: 'processors find',
  parameters: ['[text]'],
  description: 'finds steps and components by text, event type or metadata',
  config: defineConfig({
    ...shared,
    includeUnhealthy,
    type: z.enum(['source', 'processor', 'sink']).optional().describe('Only this kind'),
    inputType: z.array(z.string()).default([]).describe('Components that read any of these event types'),
    outputType: z.array(z.string()).default([]).describe('Components that send any of these event types'),
    metadata: z
      .array(z.string().regex(/=/, 'write KEY=VALUE'))
      .default([])
      .describe('Components that have all of these, as KEY=VALUE'),
  }),
  async run({ config, parameters: [text = ''] }) {
    const hasAny = (wanted: readonly string[], own: readonly string[] = []) =>
      wanted.length === 0 || wanted.some((one) => own.includes(one));
    const found = (await shownEntries(config)).filter(
      ({ name, type, description, inputEventTypes, outputEventTypes, metadata = {} }) =>
        (config.type ?? type) === type &&
        `${name} ${description}`.toLowerCase().includes(text.toLowerCase()) &&
        hasAny(config.inputType, inputEventTypes) &&
        hasAny(config.outputType, outputEventTypes) &&
        config.metadata.every((wanted) => Object.entries(metadata).some((pair) => pair.join('=') === wanted)),
    );
    printEntries(found, config.output);
  },
});

const show = defineCommand({
  name: 'processors show',
  parameters: ['<name>'],
  description: 'prints the keys of a built-in step, or the registration of a component',
  config: sharedConfig,
  async run({ config, parameters: [name = ''] }) {
    const entries = await entriesOf(config);
    const found = entries.filter((entry) => entry.name === name);
    if (found.length === 0)
      throw new Error(unknown('step or component', name, [...new Set(entries.map((entry) => entry.name))]));
    printEntries(found, config.output === 'json' ? 'json' : 'yaml');
  },
});

export const processorCommands = [list, find, show];
