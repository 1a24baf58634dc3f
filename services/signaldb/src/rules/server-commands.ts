// `signaldb rules load`, `list` and `delete`, through the router's HTTP API.
import { parse } from 'node:path';
import { counted, print, textTable } from '@signaldb/operations';
import { defineCommand, defineConfig, z } from '@signaldb/runtime';
import { apiConfig, callApi } from '../api-client.ts';
import { forEachFile, loadRules, summaryOf } from './file-commands.ts';

const load = defineCommand({
  name: 'rules load',
  parameters: ['<file>...'],
  description: 'stores the rules of files in a running SignalDB; each file replaces its namespace',
  config: defineConfig({
    ...apiConfig.shape,
    namespace: z.string().optional().describe('The namespace of a file that names none. Default: the name of the file'),
  }),
  async run({ config, parameters }) {
    const { readRules, textOfFile } = await loadRules();
    const loads: { shown: string; text: string; tenant: string | undefined; fallback: string; summary: string }[] = [];
    const owners = new Map<string, string>();
    // Nothing is stored unless all files are valid.
    await forEachFile(parameters, async (file, shown, ofDirectory) => {
      const text = textOfFile(file);
      const groups = readRules(text);
      const [tenant, fallback] = [
        config.tenant ?? groups[0]?.tenant ?? ofDirectory,
        config.namespace ?? parse(file).name,
      ];
      for (const namespace of new Set(groups.map((group) => group.namespace ?? fallback))) {
        const other = owners.get(`${tenant}/${namespace}`);
        if (other)
          throw new Error(`${other} and ${shown} both have the namespace "${namespace}". Set "namespace:" in one.`);
        owners.set(`${tenant}/${namespace}`, shown);
      }
      if (groups.length === 0) print(`${shown} has no groups, and is skipped`);
      else loads.push({ shown, text, tenant, fallback, summary: summaryOf(groups) });
      return true;
    });
    for (const { shown, text, tenant, fallback, summary } of loads) {
      const path = `/api/rules?namespace=${encodeURIComponent(fallback)}`;
      type Loaded = { namespaces: string[]; removed: number };
      const { namespaces, removed } = await callApi<Loaded>({ ...config, tenant }, 'POST', path, text).catch(
        (error) => {
          throw new Error(`${shown}: ${error.message}`);
        },
      );
      print(
        `${shown}: loaded ${summary} into ${namespaces.join(', ')}${removed ? `, and removed ${counted(removed, 'group')}` : ''}`,
      );
    }
  },
});

interface ListedRule {
  readonly name: string;
  readonly language: string;
  readonly health: string;
  readonly lastError?: string;
  readonly waitingFor?: string;
  readonly state?: string;
  readonly alerts?: readonly unknown[];
}

const list = defineCommand({
  name: 'rules list',
  description: 'lists the rules of a running SignalDB, with their state',
  config: apiConfig,
  async run({ config }) {
    type Listed = { data: { groups: { file: string; name: string; rules: ListedRule[] }[] }; warnings?: string[] };
    const { data, warnings = [] } = await callApi<Listed>(config, 'GET', '/prometheus/api/v1/rules');
    const rows = data.groups.flatMap(({ file, name: group, rules }) =>
      rules.map(({ name, language, health, lastError, waitingFor, state = 'recording', alerts = [] }) => [
        file,
        group,
        name,
        language,
        alerts.length > 0 ? `${state} (${alerts.length})` : state,
        lastError ?? (waitingFor ? `waiting for ${waitingFor}` : health),
      ]),
    );
    const head = ['NAMESPACE', 'GROUP', 'RULE', 'LANGUAGE', 'STATE', 'HEALTH'];
    print(rows.length > 0 ? textTable(head, rows) : 'There are no rules. "signaldb rules load FILE" adds some.');
    for (const warning of warnings) print(`warning: ${warning}`);
  },
});

const remove = defineCommand({
  name: 'rules delete',
  parameters: ['<namespace>', '[group]'],
  description: 'deletes a group of rules, or all groups of a namespace',
  config: apiConfig,
  async run({ config, parameters }) {
    // A URL would drop these, and then name the whole namespace.
    if (parameters.some((name) => /^\.{0,2}$/.test(name))) throw new Error('A name must not be empty, "." or "..".');
    const path = `/api/rules/${parameters.map(encodeURIComponent).join('/')}`;
    print(`Deleted ${counted((await callApi<{ removed: number }>(config, 'DELETE', path)).removed, 'group')}.`);
  },
});

export const ruleServerCommands = [load, list, remove];
