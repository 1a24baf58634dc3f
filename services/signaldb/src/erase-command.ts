import { createFlightSqlClient } from '@signaldb/flight-sql';
import { checkName } from '@signaldb/iceberg';
import { storeConfig } from '@signaldb/object-store';
import {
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
import { recordErasure } from '@signaldb/protocol/audit-actions';
import { createLogger, defineCommand, defineConfig } from '@signaldb/runtime';
import { signals } from '@signaldb/tables';
import { eraseFromTable, surveyForErasure } from '@signaldb/writer';
import { writerConfig } from '@signaldb/writer/config';
import { addressConfig } from './address-config.ts';
import { type Endpoint, flightUrlSetting, routerUrl } from './endpoint.ts';
import { progressPrinter } from './erase-progress.ts';
import { eraseQueries } from './erase-queries.ts';
import { explainFlightError, openFlight } from './flight-endpoint.ts';
import { openOwnStore } from './own-store.ts';

/** `signaldb erase <tenant> <table> <condition>`: erases personal data. */
export const erase = defineCommand({
  name: 'erase',
  parameters: ['<tenant>', '<table>', '<condition>'],
  description: 'deletes the rows for which an SQL condition is true, from all files of a table',
  config: defineConfig({
    ...addressConfig.shape,
    store: storeConfig,
    writer: writerConfig,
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
    const endpoint = { url: routerUrl('grpc', config.flightUrl, config), tenant, credentials, ...clientTls(config) };
    const purge = () => purgeCopies({ ...endpoint, credentials: ofOperator }, table, config.writer.deleteGraceMs);
    await using flight = openFlight(endpoint);
    // A new table may not be in the catalog yet. Other failures occur again below, where they are explained.
    const survey = await withCluster(
      config,
      async (_, catalog) => surveyForErasure({ ...(await catalog.loadTable(tenant, table)), name: table, store }),
      ofOperator,
    ).catch(() => undefined);
    const onProgress = progressPrinter((line) => process.stderr.write(line));
    const queries = eraseQueries(createFlightSqlClient(flight), table, where, survey);
    process.stderr.write(`Counting the matching rows of ${tenant}.${table}.\n`);
    const counted = await queries
      .checkAttributes()
      .then(() => queries.count((done, periods) => periods > 1 && onProgress({ step: 'count', done, periods })))
      .catch(async (error) => {
        throw await explainFlightError(error, endpoint);
      });
    let { undecided } = counted;
    for (const rows of undecided) process.stderr.write(`This leaves ${rows}.\n`);
    for (const rows of counted.similar)
      process.stderr.write(`${rows}. They stay, unless you test that column: COLUMN::VARCHAR LIKE '%value%'.\n`);
    const loss = `This erases ${counted.rows} rows of ${tenant}.${table} for good.`;
    await confirmLoss(config, loss, 'Erase them?');
    const record = async (outcome: 'started' | 'done' | 'failed', rows = counted.rows) => {
      const proof = ofCluster.key.authorization()?.replace(/^Bearer /, '');
      await callAction(flight, recordErasure, { table, rows, outcome, proof }, { timeoutMs: 10_000 }).catch(
        ({ message }: Error) => process.stderr.write(`The router has written no audit record: ${message}\n`),
      );
    };
    await record('started');
    const erased = await withCluster(
      config,
      async (plane, catalog) => {
        await checkClusterStore(store, catalog);
        return eraseFromTable({
          now: await clusterTime(plane),
          // The command would only wait for a thread, and for its start.
          config: { ...config.writer, encoderThreads: 0 },
          catalog,
          store,
          logger: createLogger({ level: 'error' }),
          signal: new AbortController().signal,
          tenant,
          table,
          where,
          scope: survey && { ...survey, found: counted.found },
          async countRows() {
            const { rows, ...others } = await queries.count();
            if (rows === 0) undecided = others.undecided;
            // Metrics wait minutes for their commit, unless their write-ahead logs have to be trimmed.
            else if (signals.metrics.tables.some(({ name }) => name === table)) await purge();
            return rows;
          },
          onProgress,
        });
      },
      ofOperator,
    ).catch((error) => record('failed').then(() => Promise.reject(error)));
    process.stderr.write('Deleting the copies in write-ahead logs, hot files and caches.\n');
    const atServices = await purge();
    const left = [...undecided, ...(erased.left ?? []), ...atServices];
    await record(left.length > 0 ? 'failed' : 'done', erased.rows);
    const summary = `Erased ${erased.rows} rows of ${tenant}.${table}, which were in ${erased.files} files.`;
    for (const location of left) process.stderr.write(`Not erased: ${location}.\n`);
    if (left.length > 0)
      throw new Error(`${summary} Others may be left, as listed above. Remove the causes, and erase again.`);
    process.stdout.write(`${summary} No file of the table has them any more.\n`);
  },
});

/** Returns a sentence for each service that may still have a copy. */
async function purgeCopies(endpoint: Endpoint, table: string, graceMs: number): Promise<readonly string[]> {
  await using router = openFlight(endpoint);
  try {
    return (await callAction(router, purgeCopiesAction, { table, graceMs })).flatMap(({ left }) => left);
  } catch (error) {
    return [`write-ahead logs, hot files and caches, because the router has failed: ${(error as Error).message}`];
  }
}
