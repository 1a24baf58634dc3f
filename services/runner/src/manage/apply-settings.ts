import { defaultTenant } from '@signaldb/access';
import type { RunnerHost } from '../host.ts';
import { spanMetricsName, spanMetricsPipeline } from '../presets/span-metrics.ts';
import { changePipeline, recordOf, withFile } from './changes.ts';
import type { OwnPipeline } from './own-pipelines.ts';

const removed = 'its file is not in runner.files any more. Add it again, or delete the pipeline';

/**
 * Returns a function that brings the state in line with `runner.files` and `runner.spanMetrics`. Each pipeline is changed
 * once after a start, so that runners with different settings don't undo each other's changes during an upgrade.
 */
export function settingsApplier(host: RunnerHost, own: readonly OwnPipeline[]): () => Promise<void> {
  const { controlPlane, catalog, config } = host;
  const tenants = new Set<string>();
  let isFirst = true;

  const apply = ({ tenant, name, yaml, baseDir }: OwnPipeline) =>
    changePipeline(host, { tenant, name }, (before) => {
      const isPausedByUser = before?.state === 'paused' && before.error === '';
      const isSame = before?.yaml === yaml && before.isFromSettings;
      if (isSame && (before.state === 'running' || isPausedByUser)) return undefined;
      return {
        ...withFile(before, { yaml, baseDir, isFromSettings: true }),
        ...(isPausedByUser && { state: 'paused' }),
      };
    });

  async function applyFiles(): Promise<void> {
    for (const pipeline of own) await apply(pipeline);
    for (const { tenant, name, isFromSettings, state } of await controlPlane.pipelines.list()) {
      if (!isFromSettings || own.some((one) => one.tenant === tenant && one.name === name)) continue;
      if (name === spanMetricsName)
        await changePipeline(host, { tenant, name }, (before) => (before && !config.spanMetrics ? null : undefined));
      // It keeps its positions, in case the file is missing by mistake.
      else if (state === 'running')
        await changePipeline(host, { tenant, name }, (before) => before && { state: 'paused', error: removed });
    }
  }

  return async () => {
    if (isFirst) await applyFiles();
    const present = config.spanMetrics ? [defaultTenant, ...(await catalog.listNamespaces())] : [];
    for (const tenant of tenants) if (!present.includes(tenant)) tenants.delete(tenant);
    for (const tenant of present) {
      if (tenants.has(tenant) || own.some((one) => one.tenant === tenant && one.name === spanMetricsName)) continue;
      // The first spans of a new tenant are stored before its pipeline exists.
      const yaml = spanMetricsPipeline(isFirst ? 'now' : 'beginning');
      const before = await recordOf(host, { tenant, name: spanMetricsName });
      const isKept = before && (!before.isFromSettings || before.yaml === spanMetricsPipeline('beginning'));
      if (!isKept) await apply({ tenant, name: spanMetricsName, yaml, baseDir: '' });
      tenants.add(tenant);
    }
    isFirst = false;
  };
}
