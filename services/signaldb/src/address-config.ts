import { flowctlConfig } from '@signaldb/flowctl/config';
import { routerConfig } from '@signaldb/router/config';
import { authConfig, commonConfig, defineConfig, path, tlsConfig } from '@signaldb/runtime';

/** The settings of the single process with which commands find it and its key. */
export const addressConfig = defineConfig({
  ...commonConfig,
  dataDir: path().default('./data').describe('Directory of all data'),
  auth: authConfig,
  tls: tlsConfig,
  router: routerConfig,
  flowctl: flowctlConfig,
});
