import { relative, resolve } from 'node:path';
import { findDashboardFiles, packDashboard, readDashboardFile } from '@signaldb/dashboard-files';
import { counted, print, printable } from '@signaldb/operations';
import { callerDir, defineCommand, defineConfig, InputError } from '@signaldb/runtime';

/** Returns the file's line of the report, and whether it lacks nothing. */
async function checkFile(path: string, shown: string): Promise<[line: string, isWhole: boolean]> {
  const { dashboardLacks, readDashboard } = await import('@signaldb/dashboards');
  try {
    const file = readDashboardFile(path);
    await packDashboard(file);
    const dashboard = readDashboard(file.json);
    const lacks = dashboardLacks(dashboard);
    const panels = counted(dashboard.panels.length, 'panel');
    if (lacks.length === 0) return [`${shown}: ok, ${panels}`, true];
    const whole = dashboard.panels.filter((panel) => panel.lacks.length === 0).length;
    return [`${shown}: lacks ${lacks.join(', ')}; ${whole} of ${panels} complete`, false];
  } catch (error) {
    if (error instanceof InputError) return [error.in(shown), false];
    if (error instanceof RangeError) return [`${shown}: ${error.message}`, false];
    throw error;
  }
}

/** `signaldb dashboards check`. It needs no server. */
export const checkDashboards = defineCommand({
  name: 'dashboards check',
  parameters: ['<file>...'],
  description: 'says for each of Grafana’s dashboards what the console lacks to show it',
  config: defineConfig({}),
  async run({ parameters }) {
    const files = parameters.flatMap((given) =>
      findDashboardFiles(resolve(callerDir(), given)).map(({ path }) => ({
        path,
        shown: resolve(given) === given ? path : relative(callerDir(), path),
      })),
    );
    if (files.length === 0) throw new Error(`There are no JSON files in ${parameters.join(', ')}.`);
    let failed = 0;
    for (const { path, shown } of files) {
      const [line, isWhole] = await checkFile(path, shown);
      print(printable(line));
      if (!isWhole) failed++;
    }
    if (failed > 0) throw new Error(`${failed} of ${counted(files.length, 'file')} can't be shown completely.`);
  },
});
