import { resolve } from 'node:path';
import type { ControlPlane, SchemaOverview } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import { clusterCommandConfig, outputConfig, printOutput, textTable, withCluster } from '@signaldb/operations';
import { type Command, callerDir, defineCommand, defineConfig, z } from '@signaldb/runtime';
import {
  CompatibilityLevel,
  compatibility,
  evolutionModes,
  evolutionProblem,
  forbiddenChanges,
} from '@signaldb/schema';
import type { Schema } from 'apache-arrow';
import { readSchemaFile, schemaInfoOf } from './schema-file.ts';
import { parseSchema } from './schema-formats.ts';
import { newestVersions } from './schema-overview.ts';

const common = { ...clusterCommandConfig, ...outputConfig };
const version = z.number().int().min(1).optional();
const mode = z.enum(evolutionModes);
const levelNames = Object.keys(CompatibilityLevel);

const readFile = (file: string): Promise<Schema> => readSchemaFile(resolve(callerDir(), file));

/** @throws GrpcError NOT_FOUND */
async function registered(plane: ControlPlane, eventType: string, wanted = 0) {
  const info = await plane.getSchema({ eventType, version: wanted });
  return { info, schema: (await parseSchema(info)).schema };
}

const isNotFound = (error: unknown): error is GrpcError =>
  error instanceof GrpcError && error.code === Status.NOT_FOUND;

function withAdvice(error: unknown): never {
  throw isNotFound(error) ? new Error(`The ${error.details}. "signaldb schemas list" shows those that exist.`) : error;
}

function overviewText(overview: SchemaOverview, isWide: boolean): string {
  const { versions, connections } = overview;
  const time = (ms: number) => (ms === 0 ? '-' : new Date(ms).toISOString());
  if (!isWide) {
    return textTable(
      ['EVENT TYPE', 'VERSION', 'FINGERPRINT', 'REGISTERED', 'SERVICES'],
      newestVersions(overview).map((each) => [
        each.eventType,
        String(each.version),
        each.fingerprint.slice(0, 12),
        time(each.registeredAtMs),
        String(each.serviceIds.length),
      ]),
    );
  }
  const history = textTable(
    ['EVENT TYPE', 'VERSION', 'FINGERPRINT', 'FORMAT', 'REGISTERED', 'READS', 'SERVICES', 'CHANGES'],
    versions.map((each) => [
      each.eventType,
      `${each.version}${each.readersOnly ? ' (readers only)' : ''}`,
      each.fingerprint,
      each.format,
      time(each.registeredAtMs),
      each.compatibleVersions.join(',') || '-',
      String(each.serviceIds.length),
      each.changes || '-',
    ]),
  );
  const matrix = connections.map(({ senderId, readerId, problem }) => [senderId, readerId, problem || 'yes']);
  return `${history}\n${textTable(['SENDER', 'READER', 'COMPATIBLE'], matrix)}`;
}

const list = defineCommand({
  name: 'schemas list',
  description: 'lists the event types of the schema registry; -o wide adds all versions and who can read whom',
  config: defineConfig(common),
  async run({ config }) {
    const overview = await withCluster(config, (plane) => plane.listSchemas());
    printOutput(config.output, overview, (isWide) => overviewText(overview, isWide));
  },
});

const show = defineCommand({
  name: 'schemas show',
  parameters: ['<event type>'],
  description: 'shows the columns of a registered schema',
  config: defineConfig({ ...common, version: version.describe('The version to show. Default: the newest') }),
  async run({ config, parameters: [eventType] }) {
    const { info, schema } = await withCluster(config, (plane) =>
      registered(plane, eventType!, config.version).catch(withAdvice),
    );
    const { version: shown, schemaFingerprint: fingerprint, compatibleVersions } = info;
    const columns = schema.fields.map(({ name, type, nullable }) => ({ name, type: String(type), nullable }));
    printOutput(config.output, { eventType, version: shown, fingerprint, compatibleVersions, columns }, () => {
      const rows = columns.map(({ name, type, nullable }) => [name, nullable ? 'yes' : 'no', type]);
      const reads =
        compatibleVersions.length > 0 ? `Reads data of the versions ${compatibleVersions.join(', ')}\n` : '';
      return `${eventType}, version ${shown}\nFingerprint ${fingerprint}\n${reads}\n${textTable(['COLUMN', 'NULLABLE', 'TYPE'], rows)}`;
    });
  },
});

const register = defineCommand({
  name: 'schemas register',
  parameters: ['<event type>', '<file>'],
  description: 'adds the schema of an Arrow, Parquet or JSON file to the registry',
  config: defineConfig({
    ...common,
    mode: mode.default('backward').describe('The changes since the newest version that are allowed'),
  }),
  async run({ config, parameters: [eventType, file] }) {
    const schema = await readFile(file!);
    const info = await withCluster(config, async (plane) => {
      const given = schemaInfoOf(eventType!, schema);
      const { fingerprint } = await parseSchema(given);
      const orNothing = (error: unknown) => (isNotFound(error) ? undefined : Promise.reject(error));
      const known = await plane.getSchema({ eventType: eventType!, fingerprint }).catch(orNothing);
      // Registering it again makes a reader's schema a version like any other.
      if (known) return { ...(await plane.registerSchema(given)), isNew: false };
      const newest = await registered(plane, eventType!).catch(orNothing);
      const problem = newest && evolutionProblem(newest.schema, schema, config.mode);
      if (problem)
        throw new Error(
          `The schema can't follow version ${newest.info.version} of "${eventType}" with ${problem}. Undo them, use another event type, or give another --mode.`,
        );
      return { ...(await plane.registerSchema(given)), isNew: true };
    });
    const { version: added, schemaFingerprint: fingerprint, compatibleVersions, isNew } = info;
    printOutput(
      config.output,
      { eventType, version: added, fingerprint, compatibleVersions, isNew },
      () =>
        `${isNew ? 'Registered' : 'This is already'} version ${added} of ${eventType}, fingerprint ${fingerprint}\n`,
    );
  },
});

const check = defineCommand({
  name: 'schemas check',
  parameters: ['<event type>', '<file>'],
  description: 'compares the schema of a file with a registered one, and fails if the mode forbids a change',
  config: defineConfig({
    ...common,
    mode: mode.default('backward').describe('The changes that are allowed'),
    version: version.describe('The version to compare with. Default: the newest'),
  }),
  async run({ config, parameters: [eventType, file] }) {
    const newer = await readFile(file!);
    const { info, schema: older } = await withCluster(config, (plane) =>
      registered(plane, eventType!, config.version).catch(withAdvice),
    );
    const compared = compatibility(older, newer);
    const forbidden = new Set(forbiddenChanges(older, newer, config.mode).map(String));
    const changes = compared.changes.map((change) => ({
      column: change.path,
      change: change.message,
      level: levelNames[change.level]!,
      isAllowed: !forbidden.has(String(change)),
    }));
    const problem = evolutionProblem(older, newer, config.mode);
    const level = levelNames[compared.level];
    const result = { eventType, version: info.version, mode: config.mode, level, isCompatible: !problem, changes };
    printOutput(config.output, result, () => {
      const rows = changes.map((each) => [each.column || '-', each.level, each.isAllowed ? 'yes' : 'NO', each.change]);
      const table = rows.length > 0 ? textTable(['COLUMN', 'LEVEL', 'ALLOWED', 'CHANGE'], rows) : '';
      return `Compatibility with version ${info.version} of ${eventType}: ${level}\n${table}`;
    });
    if (problem) throw new Error(`The schema is incompatible with ${problem}.`);
  },
});

/** `signaldb schemas …`: the schema registry of a running control plane. */
export const schemaCommands: readonly Command[] = [list, show, register, check];
