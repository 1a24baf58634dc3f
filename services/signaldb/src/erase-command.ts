import { connectFlight, type FlightClient } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { checkName } from '@signaldb/iceberg';
import {
  type Credentials,
  checkClusterStore,
  clientTls,
  clusterCommandConfig,
  clusterCredentials,
  clusterTime,
  confirmLoss,
  credentialsOf,
  flag,
  withCluster,
} from '@signaldb/operations';
import { callAction } from '@signaldb/protocol';
import { purgeCopiesAction } from '@signaldb/protocol/admin-actions';
import { createLogger, defineCommand, defineConfig } from '@signaldb/runtime';
import { disposable } from '@signaldb/runtime/async';
import { signals } from '@signaldb/tables';
import { eraseFromTable } from '@signaldb/writer';
import { signaldbConfig } from './config.ts';
import { progressPrinter } from './erase-progress.ts';
import { eraseQueries } from './erase-queries.ts';
import { explainFlightError, flightUrlOf, flightUrlSetting } from './flight-endpoint.ts';
import { openOwnStore } from './own-store.ts';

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
    await using store = openOwnStore(config);
    const credentials = credentialsOf(config);
    // With the cluster's key at hand, the account only counts the rows, so it needs no more than permission to read them.
    const ofCluster = clusterCredentials(config);
    const ofOperator = ofCluster.source ? ofCluster : credentials;
    const endpoint = { url: flightUrlOf(config), credentials, ...clientTls(config) };
    const connect = ({ key }: Credentials) => {
      const authorization = key.authorization();
      return connectFlight(endpoint.url, {
        headers: { 'x-scope-orgid': tenant, ...(authorization && { authorization }) },
        ...(endpoint.tls && { tls: endpoint.tls }),
      });
    };
    await using flight = disposable(connect(credentials));
    const { countRows, checkAttributes, undecidedRows, similarRows } = eraseQueries(
      createFlightSqlClient(flight),
      table,
      where,
    );
    process.stderr.write(`Counting the matching rows of ${tenant}.${table}.\n`);
    const count = await checkAttributes()
      .then(countRows)
      .catch(async (error) => {
        throw await explainFlightError(error, endpoint);
      });
    let undecided = await undecidedRows();
    for (const rows of undecided) process.stderr.write(`This leaves ${rows}.\n`);
    for (const rows of await similarRows())
      process.stderr.write(`${rows}. They stay, unless you test that column: COLUMN::VARCHAR LIKE '%value%'.\n`);
    const loss = `This erases ${count} rows of ${tenant}.${table} for good.`;
    await confirmLoss(config, loss, 'Erase them?');
    const {
      rows,
      files,
      left: inStore = [],
    } = await withCluster(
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
          async countRows() {
            const rows = await countRows();
            if (rows === 0) undecided = await undecidedRows();
            // Metrics wait minutes for their commit, unless their write-ahead logs have to be trimmed.
            else if (signals.metrics.tables.some(({ name }) => name === table))
              await purgeCopies(connect(ofOperator), table, config.writer.deleteGraceMs);
            return rows;
          },
          onProgress: progressPrinter((line) => process.stderr.write(line)),
        });
      },
      ofOperator,
    );
    process.stderr.write('Deleting the copies in write-ahead logs, hot files and caches.\n');
    const atServices = await purgeCopies(connect(ofOperator), table, config.writer.deleteGraceMs);
    const left = [...undecided, ...inStore, ...atServices];
    const summary = `Erased ${rows} rows of ${tenant}.${table}, which were in ${files} files.`;
    for (const location of left) process.stderr.write(`Not erased: ${location}.\n`);
    if (left.length > 0)
      throw new Error(`${summary} Others may be left, as listed above. Remove the causes, and erase again.`);
    process.stdout.write(`${summary} No file of the table has them any more.\n`);
  },
});

/** Returns a sentence for each service that may still have a copy, and closes the client. */
async function purgeCopies(router: FlightClient, table: string, graceMs: number): Promise<readonly string[]> {
  try {
    return (await callAction(router, purgeCopiesAction, { table, graceMs })).flatMap(({ left }) => left);
  } catch (error) {
    return [`write-ahead logs, hot files and caches, because the router has failed: ${(error as Error).message}`];
  } finally {
    await router.close();
  }
}
