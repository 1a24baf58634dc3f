// Keeps the dashboards of files and of ConfigMaps in the control plane's state: docs/explore/dashboards.md.
import { basename, resolve } from 'node:path';
import { defaultTenant } from '@signaldb/access';
import { findDashboardFiles, readDashboard, readDashboardFile } from '@signaldb/dashboard-files';
import type { DashboardEntry } from '@signaldb/protocol';
import { callerDir, InputError, type Logger, type Metrics } from '@signaldb/runtime';
import type { RunnerHost } from '../host.ts';
import type { KubernetesObject } from '../sources/kubernetes-api.ts';
import { stampOf, watchFiles } from '../sources/watch-files.ts';
import { keyOf, type ObjectWatch, tenantOf, watchObjects } from '../sources/watch-objects.ts';
import type { DashboardsConfig } from './config.ts';
import { type FoundDashboard, Synchroniser } from './synchroniser.ts';

interface WatchDeps {
  readonly host: Pick<RunnerHost, 'membership' | 'controlPlane'>;
  readonly config: DashboardsConfig;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

function findFiles({ files, tenantFiles }: DashboardsConfig) {
  const given = [...files.map((path) => [defaultTenant, path] as const), ...Object.entries(tenantFiles)];
  return given.flatMap(([tenant, path]) =>
    findDashboardFiles(resolve(callerDir(), path)).map((file) => ({ ...file, tenant })),
  );
}

/** Grafana's sidecar writes each key to a file, and Grafana reads those whose names end with `.json`. */
function dashboardsOf(object: KubernetesObject, config: DashboardsConfig): FoundDashboard[] {
  const { allowed, tenant, problem } = tenantOf(object, config, 'dashboards');
  const { annotations = {}, resourceVersion: stamp } = object.metadata;
  const folder = annotations.grafana_folder ?? basename(annotations['k8s-sidecar-target-directory'] ?? '');
  const entries = [
    ...Object.entries(object.data ?? {}).map(([key, text]) => [key, () => Buffer.from(text)] as const),
    ...Object.entries(object.binaryData ?? {}).map(([key, text]) => [key, () => Buffer.from(text, 'base64')] as const),
  ];
  const files = entries.filter(([key]) => /\.json$/i.test(key));
  const common = { source: 'kubernetes', folder, stamp };
  const reject = (cause: string) => (): never => {
    throw new InputError(`is not loaded: ${cause}`);
  };
  const owner = !problem ? tenant : allowed === '*' ? defaultTenant : allowed;
  if (files.length === 0 && entries.length > 0)
    return [{ ...common, tenant: owner, origin: keyOf(object), read: reject('none of its keys ends with .json') }];
  return files.map(([key, bytes]) => ({
    ...{ ...common, tenant: owner, origin: `${keyOf(object)}/${key}` },
    read: problem ? reject(problem) : () => readDashboard(bytes()),
  }));
}

/** Also removes the dashboards of files and namespaces that the settings don't name. */
export function watchDashboards({ host, config, logger, metrics }: WatchDeps): { close(): Promise<void> } {
  const { membership } = host;
  const store = host.controlPlane.dashboards;
  const closing = new AbortController();
  const storedOf = async (source: string) => (await store.list()).filter((entry) => entry.source === source);
  const errors = metrics.gauge({
    name: 'signaldb_dashboard_errors',
    help: 'Dashboards in files or ConfigMaps that are rejected',
    labels: ['source', 'scope'],
  });
  const failures = metrics.counter({
    name: 'signaldb_dashboard_watch_failures_total',
    help: 'Failed attempts to list, watch or store ConfigMaps with dashboards',
    labels: ['scope'],
  });

  const fileSynchroniser = new Synchroniser(store, logger.child({ source: 'file' }));
  async function storeFiles(files: readonly ReturnType<typeof findFiles>[number][]): Promise<void> {
    const found = files.map(({ path, folder, tenant }) => ({
      ...{ tenant, source: 'file', origin: path, folder, stamp: stampOf(path) },
      read: () => readDashboardFile(path),
    }));
    errors.set({ source: 'file', scope: '' }, await fileSynchroniser.run(await storedOf('file'), found));
  }

  const configMaps: ObjectWatch<DashboardEntry> = {
    kind: 'ConfigMap',
    config,
    membership,
    logger,
    failureMessage: 'cannot follow ConfigMaps, will keep trying; their dashboards stay',
    failures,
    stored: () => storedOf('kubernetes'),
    originOf: ({ origin }) => origin,
    async remove(entries) {
      for (const entry of entries) await store.remove(entry);
    },
    synchroniser(scope) {
      const synchroniser = new Synchroniser(store, logger.child({ source: 'kubernetes', scope }));
      return async (stored, objects) => {
        const found = objects.flatMap((object) => dashboardsOf(object, config));
        errors.set({ source: 'kubernetes', scope }, await synchroniser.run(stored, found));
      };
    },
  };

  const hasPaths = config.files.length + Object.keys(config.tenantFiles).length > 0;
  const find = async () => findFiles(config);
  const watching = Promise.all([
    watchFiles({ setting: 'dashboards.files', hasPaths, membership, logger, find, store: storeFiles }, closing.signal),
    watchObjects(configMaps, closing.signal),
  ]);
  return {
    async close() {
      closing.abort();
      await watching;
    },
  };
}
