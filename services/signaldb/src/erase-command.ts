import { join } from 'node:path';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { checkName } from '@signaldb/iceberg';
import { openConfiguredStore } from '@signaldb/object-store';
import {
  checkClusterStore,
  clientTls,
  clusterCommandConfig,
  clusterCredentials,
  clusterTime,
  credentialsOf,
  flag,
  isConfirmed,
  withCluster,
} from '@signaldb/operations';
import { createLogger, defineCommand, defineConfig } from '@signaldb/runtime';
import { eraseFromTable } from '@signaldb/writer';
import { signaldbConfig } from './config.ts';
import { progressPrinter } from './erase-progress.ts';
import { explainFlightError, flightUrlOf, flightUrlSetting } from './flight-endpoint.ts';

/** `signaldb erase <tenant> <table> <condition>`: erases personal data. */
export const erase = defineCommand({
  name: 'erase',
  parameters: ['<tenant>', '<table>', '<condition>'],
  description: 'deletes the rows for which an SQL condition is true, from all files of a table',
  config: defineConfig({
    ...signaldbConfig.shape,
    ...clusterCommandConfig,
    flightUrl: flightUrlSetting,
    yes: flag('Do not ask'),
  }),
  async run({ config, parameters: [tenant = '', table = '', where = ''] }) {
    checkName(tenant, 'namespace');
    const { store } = openConfiguredStore({ config: config.store, defaultDir: join(config.dataDir, 'warehouse') });
    const credentials = credentialsOf(config);
    // With the cluster's key at hand, the account only counts the rows, so it needs no more than permission to read them.
    const ofCluster = clusterCredentials(config);
    const authorization = credentials.key.authorization();
    const endpoint = { url: flightUrlOf(config), credentials, ...clientTls(config) };
    const flight = connectFlight(endpoint.url, {
      headers: { 'x-scope-orgid': tenant, ...(authorization && { authorization }) },
      ...(endpoint.tls && { tls: endpoint.tls }),
    });
    const client = createFlightSqlClient(flight);
    const countRows = async () => {
      const quoted = `"${table.replaceAll('"', '""')}"`;
      let rows = 0;
      for await (const batch of await client.query(`SELECT count(*) AS n FROM ${quoted} WHERE (${where}\n)`))
        for (const row of batch) rows += Number(row.n);
      return rows;
    };
    try {
      process.stderr.write(`Counting the matching rows of ${tenant}.${table}.\n`);
      const count = await countRows().catch(async (error) => {
        throw await explainFlightError(error, endpoint);
      });
      const loss = `This erases ${count} rows of ${tenant}.${table} for good.`;
      if (!config.yes && !(await isConfirmed(`${loss} Erase them? [y/N] `)))
        throw new Error(`${loss} Nothing was changed. Add --yes to confirm.`);
      const { rows, files } = await withCluster(
        config,
        async (plane, catalog) => {
          await checkClusterStore(store, catalog);
          return eraseFromTable({
            now: await clusterTime(plane),
            config: config.writer,
            catalog,
            store,
            logger: createLogger({ level: 'error' }),
            signal: new AbortController().signal,
            tenant,
            table,
            where,
            countRows,
            onProgress: progressPrinter((line) => process.stderr.write(line)),
          });
        },
        ofCluster.source ? ofCluster : credentials,
      );
      process.stdout.write(
        `Erased ${rows} rows of ${tenant}.${table}, which were in ${files} files. No file of the table has them any more.\n`,
      );
    } finally {
      await flight.close();
      await store.close();
    }
  },
});
