import { join } from 'node:path';
import { ownCertificate } from '@signaldb/cluster';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { checkName } from '@signaldb/iceberg';
import { openConfiguredStore } from '@signaldb/object-store';
import { clusterCommandConfig, clusterTime, flag, isConfirmed, withCluster } from '@signaldb/operations';
import { createLogger, defineCommand, defineConfig, loadTlsMaterial, secret, z } from '@signaldb/runtime';
import { eraseFromTable } from '@signaldb/writer';
import { signaldbConfig } from './config.ts';

/** `signaldb erase <tenant> <table> <condition>`: erases personal data. */
export const erase = defineCommand({
  name: 'erase',
  parameters: ['<tenant>', '<table>', '<condition>'],
  description: 'deletes the rows for which an SQL condition is true, from all files of a table',
  config: defineConfig({
    ...signaldbConfig.shape,
    ...clusterCommandConfig,
    flightUrl: z.string().default('grpc://127.0.0.1:8082').describe('Flight SQL; grpc+tls://host:port with TLS'),
    token: secret().optional().describe('Bearer token of an account that may read the tenant’s data'),
    yes: flag('Do not ask'),
  }),
  async run({ config, parameters: [tenant = '', table = '', where = ''] }) {
    checkName(tenant, 'namespace');
    const { store } = openConfiguredStore({ config: config.store, defaultDir: join(config.dataDir, 'warehouse') });
    const authorization = config.token === undefined ? {} : { authorization: `Bearer ${config.token}` };
    const flight = connectFlight(config.flightUrl, {
      headers: { 'x-scope-orgid': tenant, ...authorization },
      ...ownCertificate(loadTlsMaterial(config.tls)),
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
      const loss = `This erases ${await countRows()} rows of ${tenant}.${table} for good.`;
      if (!config.yes && !(await isConfirmed(`${loss} Erase them? [y/N] `)))
        throw new Error(`${loss} Nothing was changed. Add --yes to confirm.`);
      const { rows, files } = await withCluster(config, async (plane, catalog) =>
        eraseFromTable({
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
        }),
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
