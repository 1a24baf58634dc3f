// Tables in a real catalog whose data files have no rows, for the parts of maintenance that read only manifests.
import { randomUUID } from 'node:crypto';
import { appendFiles, newTableRequest, planFiles, removeFiles } from '@signaldb/iceberg';
import { createLogger } from '@signaldb/runtime';
import { newTableOf, signalTableOf } from '@signaldb/tables';
import { writerConfig } from '../config.ts';
import { exactTimeIdOf } from '../files/row-times.ts';
import { withTools } from '../maintenance/tools.ts';
import { type MaintainedTable, maintainedTable } from '../table/maintained-table.ts';
import type { MaintenanceContext } from '../writer-context.ts';
import { type HarnessOptions, openHarness } from './harness.ts';

const hourMs = 3_600_000;
/** The hour 0 of the tests, in hours of Unix time. */
export const firstHour = Date.UTC(2026, 0, 1) / hourMs;

const ownTable = {
  schema: {
    type: 'struct' as const,
    'schema-id': 0,
    fields: [{ id: 1, name: 'at', type: 'timestamptz', required: false }],
  },
  'partition-spec': { 'spec-id': 0, fields: [{ 'source-id': 1, 'field-id': 1000, name: 'hour', transform: 'hour' }] },
};

/** Opens the tenant `default`. Without options, its clock stands at `clock.hour`. */
export async function openListedTables(options?: HarnessOptions) {
  const clock = { hour: 0 };
  const now = () => Math.round((firstHour + clock.hour) * hourMs);
  const { catalog, store, start, close } = await openHarness(options ?? { now });
  await catalog.createNamespace('default');

  /** Creates a signal's table, or else a user's that is partitioned by hour. */
  async function create(name: string, properties: Readonly<Record<string, string>> = {}, location?: string) {
    const signal = signalTableOf(name);
    const request = signal ? newTableRequest(newTableOf(signal)) : { name, ...ownTable, properties: {} };
    const settings = { properties: { ...request.properties, ...properties }, ...(location && { location }) };
    const { metadata } = await catalog.createTable('default', { ...request, ...settings });
    const target = { catalog, store, now, ns: 'default', table: name };
    const load = () => catalog.loadTable('default', name);
    const files = async () => (await planFiles({ ...(await load()), store })).files.map(({ file }) => file);
    return {
      location: metadata.location,
      load,
      files,
      /** Commits a file of 1,000 bytes for each hour. `newest` has the times of their last rows. Returns their URIs. */
      async add(
        hours: readonly number[],
        nameOf = (_index: number) => `${randomUUID()}.parquet`,
        newest: readonly number[] = [],
      ): Promise<string[]> {
        const uris = hours.map((_, i) => `${metadata.location}/data/${nameOf(i)}`);
        await Promise.all(uris.map((uri) => store.put(store.keyOf(uri), Buffer.from('x'))));
        const sizes = { 'file-size-in-bytes': 1000, 'record-count': 1 };
        const boundsOf = (i: number) =>
          i < newest.length && {
            'upper-bounds': new Map([
              [exactTimeIdOf(metadata, signal)!, new Uint8Array(BigInt64Array.of(BigInt(newest[i]!)).buffer)],
            ]),
          };
        await appendFiles({
          ...target,
          files: hours.map((hour, i) => ({
            ...sizes,
            ...boundsOf(i),
            'file-path': uris[i]!,
            partition: [firstHour + hour],
          })),
        });
        return uris;
      },
      async remove(uris: readonly string[]): Promise<void> {
        await removeFiles({ ...target, remove: (await files()).filter((file) => uris.includes(file['file-path'])) });
      },
      /** Runs a step of maintenance with these settings of the writer. */
      maintain<T>(
        settings: object,
        step: (context: MaintenanceContext, table: MaintainedTable) => Promise<T>,
      ): Promise<T> {
        const config = writerConfig.parse({ encoderThreads: 0, deleteGraceMs: 0, ...settings });
        const data = {
          config,
          catalog,
          store,
          now,
          logger: createLogger({ level: 'silent' }),
          signal: new AbortController().signal,
        };
        return withTools(data, async (context) =>
          step(context, maintainedTable(context, 'default', name, await load())),
        );
      },
    };
  }

  async function storedUris(): Promise<string[]> {
    const uris: string[] = [];
    for await (const { key } of store.list('')) uris.push(store.uri(key));
    return uris;
  }
  return { clock, catalog, store, start, create, storedUris, [Symbol.asyncDispose]: close };
}
