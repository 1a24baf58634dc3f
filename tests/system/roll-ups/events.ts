// What can happen to a table after its hours are rolled up. Each event happens to both tenants.
import { randomUUID } from 'node:crypto';
import { copyFile, stat } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { appendFiles, createManifestReader, currentSchema, type DataFile, listFiles } from '@signaldb/iceberg';
import { addDeleteFile } from '@signaldb/iceberg/testing/add-delete-file';
import type { Random } from '../../../bench/shop/random.ts';
import { openDatabase } from '../../../packages/query/duckdb/src/index.ts';
import { eraseFromTable, surveyForErasure } from '../../../services/writer/src/index.ts';
import { hourMs, type Period, pairIn, type Rows, send, services } from './rows.ts';
import { type Table, type Tenant, type Twins, tables, tenants } from './twins.ts';

export interface World {
  readonly twins: Twins;
  readonly random: Random;
  readonly period: Period;
  /** Some rows of one hour that were held back, and some of another one that were sent. */
  readonly late: Rows;
  readonly sent: Rows;
}

/**
 * Each 24 hours of a period have rows only at their end. The time of maintenance grows with the hours, not the rows.
 * Probes hide the third of four hours. Calls at the very start of the first belong to an hour without files or roll-up,
 * so they are scanned, and their parents are looked for up to the start of the second.
 */
export const busyMsOf = ({ startMs, endMs }: Period): number =>
  endMs - startMs > 24 * hourMs ? 4 * hourMs : endMs - startMs;

/** An hour that has rows. */
export function anyHourOf(random: Random, { startMs, endMs }: Period): Period {
  const daysBack = random.between(0, Math.ceil((endMs - startMs) / hourMs / 24) - 1);
  const hour = endMs / hourMs - 24 * daysBack - random.between(1, busyMsOf({ startMs, endMs }) / hourMs);
  return { startMs: hour * hourMs, endMs: (hour + 1) * hourMs };
}

const timeColumnOf = (table: Table): string => (table === 'traces' ? 'start_time' : 'time');

async function forAllTables(change: (tenant: Tenant, table: Table) => Promise<unknown>): Promise<void> {
  await Promise.all(tenants.flatMap((tenant) => tables.map((table) => change(tenant, table))));
}

/** The files of a partition, which is chosen by a number from 0 to 1. */
async function partitionOf(
  { catalog, store }: Twins,
  tenant: Tenant,
  table: Table,
  choice: number,
): Promise<DataFile[]> {
  const { metadata } = await catalog.loadTable(tenant, table);
  const files = (await listFiles(metadata, createManifestReader({ store }))).data.map(({ file }) => file);
  const partitions = Map.groupBy(
    files.filter(({ partition }) => Number(partition[0]) * hourMs < Date.now()),
    (file) => `${file['spec-id']} ${file.partition}`,
  );
  return partitions.get([...partitions.keys()].sort()[Math.floor(choice * partitions.size)]!)!;
}

const besides = (file: DataFile): string => file['file-path'].replace(/[^/]*$/, `other-${randomUUID()}.parquet`);

async function erase({ twins, random, period }: World): Promise<void> {
  await twins.commit();
  const [service, { startMs, endMs }] = [random.pick(services), anyHourOf(random, period)];
  await forAllTables(async (tenant, table) => {
    const column = table === 'metrics_gauge' ? '"metric.job"' : 'service_name';
    const where = `${column} = '${service}' AND ${timeColumnOf(table)} BETWEEN ${startMs}000000 AND ${endMs - 1}000000`;
    const { metadata } = await twins.catalog.loadTable(tenant, table);
    const survey = await surveyForErasure({ name: table, metadata, store: twins.store });
    const scope = { ...survey!, found: [{ min: BigInt(startMs) * 1_000_000n, max: BigInt(endMs - 1) * 1_000_000n }] };
    return eraseFromTable({ ...twins.storedData(), tenant, table, where, scope, countRows: async () => 0 });
  });
}

async function expire({ twins, period }: World): Promise<void> {
  await twins.commit();
  const ageOf = (hours: number): string => `${Math.floor((Date.now() - period.startMs - hours * hourMs) / 1000)}s`;
  await twins.maintain(
    ['retention'],
    `--writer-retention=*/*=${ageOf(1.5)}, */logs=${ageOf(3.5)} where severity_number >= 17`,
  );
}

async function appendForeign({ twins, random }: World): Promise<void> {
  const choice = random.next();
  await forAllTables(async (ns, table) => {
    const copies = (await partitionOf(twins, ns, table, choice)).map(async (file) => {
      const uri = besides(file);
      await copyFile(fileURLToPath(file['file-path']), fileURLToPath(uri));
      return { ...file, 'file-path': uri };
    });
    await appendFiles({ catalog: twins.catalog, store: twins.store, ns, table, files: await Promise.all(copies) });
  });
}

/** Deletes a service's rows in one partition by a file of equality deletes. */
async function deleteForeign({ twins, random }: World): Promise<void> {
  const [choice, service] = [random.next(), random.pick(services)];
  const database = openDatabase();
  await forAllTables(async (ns, table) => {
    const [file] = await partitionOf(twins, ns, table, choice);
    const column = table === 'metrics_gauge' ? 'metric.job' : 'service_name';
    const { id } = currentSchema((await twins.catalog.loadTable(ns, table)).metadata).fields.find(
      ({ name }) => name === column,
    )!;
    const uri = besides(file!);
    const connection = database.connect();
    await connection.run(
      `COPY (SELECT '${service}' AS "${column}") TO '${fileURLToPath(uri)}' (FIELD_IDS {"${column}": ${id}})`,
    );
    await connection.close();
    const sizes = { 'record-count': 1, 'file-size-in-bytes': (await stat(fileURLToPath(uri))).size };
    const place = { 'file-path': uri, 'spec-id': file!['spec-id'], partition: file!.partition };
    await addDeleteFile(twins, [ns, table], { content: 'equality-deletes', 'equality-ids': [id], ...sizes, ...place });
  }).finally(() => database.close());
}

/** Rows that an event sends stay uncommitted. */
export const events: Readonly<Record<string, (world: World) => Promise<void>>> = {
  'late rows': ({ twins, late }) => send(twins, late).then(() => twins.commit()),
  'resent rows': ({ twins, sent }) => send(twins, sent),
  'a pair of Prometheus servers': ({ twins, random, period }) => send(twins, pairIn(random, anyHourOf(random, period))),
  'merged hours': ({ twins }) => twins.commit().then(() => twins.maintain(['compaction'])),
  retention: expire,
  erase,
  "another engine's files": appendForeign,
  "another engine's deletion": deleteForeign,
};
