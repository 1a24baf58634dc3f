import { acceptorConfig } from '@signaldb/acceptor/config';
import { flowctlConfig } from '@signaldb/flowctl/config';
import { storeConfig } from '@signaldb/object-store';
import { querierConfig } from '@signaldb/querier/config';
import { routerConfig } from '@signaldb/router/config';
import { runnerConfig } from '@signaldb/runner/config';
import { dashboardsConfig } from '@signaldb/runner/dashboards-config';
import { rulesConfig } from '@signaldb/runner/rules-config';
import { authConfig, commonConfig, defineConfig, tlsConfig, type z } from '@signaldb/runtime';
import { writerConfig } from '@signaldb/writer/config';
import { addressConfig } from './address-config.ts';

/** The single process has the sections of all services, and a common one. */
export const signaldbConfig = defineConfig({
  ...commonConfig,
  dataDir: addressConfig.shape.dataDir,
  store: storeConfig,
  auth: authConfig,
  tls: tlsConfig,
  acceptor: acceptorConfig,
  writer: writerConfig,
  querier: querierConfig,
  router: routerConfig,
  flowctl: flowctlConfig,
  runner: runnerConfig,
  rules: rulesConfig,
  dashboards: dashboardsConfig,
});

export type SignaldbConfig = z.output<typeof signaldbConfig>;
