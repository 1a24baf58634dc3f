import type { SchemaOverview } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import type { SchemaInfo, SchemaQuery, ServiceInfo } from '@signaldb/protocol';
import { Semaphore } from '@signaldb/runtime/async';
import { CompatibilityLevel, changesText, compatibility, evolutionRules, forbiddenChanges } from '@signaldb/schema';
import { checkEventType, evolutionModeOf } from '../membership/validate.ts';
import type { Machine } from '../state/machine.ts';
import { newestIndex, type RegisteredSchema, schemaReference } from '../state/schemas.ts';
import { checkNeighbours, type ReadSupported } from './connections.ts';
import { isBinaryFormat, type ParsedSchema, parseSchema } from './schema-formats.ts';
import { schemaOverview } from './schema-overview.ts';

/** The versions of each event type's schema. docs/pipelines/components.md#register-schemas has the rules. */
export interface SchemaRegistry {
  /**
   * @param serviceId a registered service that supports the schema, and whose `schema_evolution` applies
   * @throws GrpcError INVALID_ARGUMENT, FAILED_PRECONDITION
   */
  register(schema: SchemaInfo, serviceId?: string): Promise<SchemaInfo>;
  /**
   * Registers the supported schemas of a service that is about to register. If one is refused, none is registered.
   * @param admit registers the service with references to its schemas. No other service is checked meanwhile
   * @throws GrpcError INVALID_ARGUMENT, FAILED_PRECONDITION
   */
  registerSupported<T>(service: ServiceInfo, admit: (checked: ServiceInfo) => Promise<T>): Promise<T>;
  /**
   * Checks a registered service that becomes healthy again, because others may have joined without it.
   * @throws GrpcError FAILED_PRECONDITION
   */
  readmit(service: ServiceInfo, admit: () => Promise<void>): Promise<void>;
  overview(): Promise<SchemaOverview>;
  /** How many schemas and services were refused as incompatible since the start. */
  readonly refusals: number;
  /** @throws GrpcError NOT_FOUND */
  get(query: SchemaQuery): SchemaInfo;
  /**
   * Reads a schema's definition. If it has none, reads the registered schema that its fingerprint or version names.
   * @throws GrpcError INVALID_ARGUMENT, NOT_FOUND
   */
  read(schema: SchemaInfo): Promise<ParsedSchema>;
}

export function createSchemaRegistry(machine: Machine, now: () => number): SchemaRegistry {
  const versionsOf = (eventType: string): readonly RegisteredSchema[] => machine.state.schemas.get(eventType) ?? [];
  const parsed = new WeakMap<SchemaInfo, Promise<ParsedSchema>>();
  /** Changes run one after another, so that each is checked against the result of the one before. */
  const changes = new Semaphore();
  let refusals = 0;

  function exclusively<T>(change: () => Promise<T>): Promise<T> {
    return changes.run(change).catch((error) => {
      if (error instanceof GrpcError && error.code === Status.FAILED_PRECONDITION) refusals++;
      throw error;
    });
  }

  function parse(info: SchemaInfo): Promise<ParsedSchema> {
    const result = parsed.get(info) ?? parseSchema(info);
    parsed.set(info, result);
    return result;
  }

  function get({ eventType, version = 0, fingerprint: wanted = '' }: SchemaQuery): SchemaInfo {
    const versions = versionsOf(eventType);
    const byVersion = versions[version === 0 ? newestIndex(versions) : version - 1];
    const found = wanted ? versions.find((schema) => schema.schemaFingerprint === wanted) : byVersion;
    if (found) return found;
    const which = wanted ? ` with the fingerprint ${wanted}` : version === 0 ? '' : ` of version ${version}`;
    throw new GrpcError(Status.NOT_FOUND, `event type "${eventType}" has no registered schema${which}`);
  }

  async function read(given: SchemaInfo): Promise<ParsedSchema> {
    const { eventType, version, schemaFingerprint, schemaDefinition } = given;
    return parse(schemaDefinition !== '' ? given : get({ eventType, version, fingerprint: schemaFingerprint }));
  }

  const readSupported: ReadSupported = (schema) =>
    read(schema.schemaDefinition === '' ? { ...schema, version: 0 } : schema).catch(() => undefined);

  function checkConnections(service: ServiceInfo): Promise<void> {
    const healthy = [...machine.state.services.values()].filter((other) => other.healthy).map(({ info }) => info);
    return checkNeighbours(service, healthy, readSupported);
  }

  /** Returns the schema with its fingerprint. */
  async function identify(given: SchemaInfo): Promise<SchemaInfo> {
    checkEventType(given.eventType);
    const result = await parseSchema(given);
    const info = { ...given, schemaFormat: given.schemaFormat || 'arrow-json', schemaFingerprint: result.fingerprint };
    parsed.set(info, Promise.resolve(result));
    return info;
  }

  /**
   * Compares each schema with the newest version that the service supports so far, or with the event type's newest one
   * if it supports none. A registered version is compared only if it is a step forward for the service, so that a
   * service can always restart or be rolled back.
   * @throws GrpcError FAILED_PRECONDITION, naming the columns and the rule
   */
  async function checkChanges(service: ServiceInfo, schemas: readonly SchemaInfo[]): Promise<void> {
    const { serviceId } = service;
    const mode = evolutionModeOf(service);
    if (mode === 'none') return;
    const supported = [...(machine.state.services.get(serviceId)?.info.supportedSchemas ?? [])];
    const added: SchemaInfo[] = [];
    for (const schema of schemas) {
      const { eventType } = schema;
      const versions = [...versionsOf(eventType), ...added.filter((other) => other.eventType === eventType)];
      const index = versions.findIndex((version) => isSame(version, schema));
      const ownIndex = versions.findLastIndex((version) => supported.some((own) => isSame(own, version)));
      const isNew = index < 0 && schema.schemaDefinition !== '';
      const olderIndex = isNew && ownIndex < 0 ? newestIndex(versions) : ownIndex;
      const previous = versions[olderIndex];
      if (previous && (isNew || index > olderIndex)) {
        const older = (await parse(previous)).schema;
        const newer = (await parse(versions[index] ?? schema)).schema;
        const forbidden = forbiddenChanges(older, newer, mode);
        if (forbidden.length > 0)
          throw new GrpcError(
            Status.FAILED_PRECONDITION,
            `The schema of "${eventType}" was rejected, because "${serviceId}" has schema_evolution "${mode}": ` +
              `${evolutionRules[mode]}. Forbidden changes since version ${olderIndex + 1}: ${changesText(forbidden)}. ` +
              'Undo them, use another event type, or register the service with another schema_evolution.',
          );
      }
      if (isNew) added.push(schema);
      supported.push(schema);
    }
  }

  /** Whether a schema has every column of the newest version. A reader may publish such a schema with `RegisterSchema`. */
  async function extendsNewest(info: SchemaInfo): Promise<boolean> {
    const versions = versionsOf(info.eventType);
    const newest = versions[newestIndex(versions)];
    if (!newest || newest.readersOnly) return false;
    const names = new Set((await parse(info)).schema.names);
    return (await parse(newest)).schema.names.every((name) => names.has(name));
  }

  async function add(info: SchemaInfo, readersOnly: boolean, serviceId?: string): Promise<SchemaInfo> {
    const { schema } = await parse(info);
    // The schemas are compared here and not in the state machine, because replicas of another version might come to
    // another result.
    for (;;) {
      const versions = versionsOf(info.eventType);
      const compatibleVersions: number[] = [];
      for (const older of versions) {
        const { level } = compatibility((await parse(older)).schema, schema);
        if ((level & CompatibilityLevel.backward) !== 0) compatibleVersions.push(older.version);
      }
      const { readersOnly: _, ...given }: RegisteredSchema = info;
      const added: RegisteredSchema = {
        ...given,
        ...(readersOnly && { readersOnly }),
        version: versions.length + 1,
        compatibleVersions,
        registeredAtMs: now(),
      };
      const outcome = await machine.propose({
        type: 'register-schema',
        schema: added,
        ...(serviceId && { serviceId }),
      });
      if (outcome.ok) return outcome.value as SchemaInfo;
      if (outcome.code !== 'ABORTED') throw new GrpcError(Status[outcome.code], outcome.message);
    }
  }

  return {
    get,
    read,
    overview: () => schemaOverview(machine.state, readSupported),
    get refusals() {
      return refusals;
    },
    readmit(service, admit) {
      if (service.supportedSchemas.length === 0) return admit();
      return changes.run(() => checkConnections(service).then(admit));
    },
    async register(given, serviceId = '') {
      const schema = await identify(given);
      return exclusively(async () => {
        const service = machine.state.services.get(serviceId);
        if (service) await checkChanges(service.info, [schema]);
        const isReader = service !== undefined && onlyReads(service.info, schema);
        return add(schema, isReader && !(await extendsNewest(schema)), serviceId);
      });
    },
    async registerSupported(service, admit) {
      if (service.supportedSchemas.length === 0) return admit(service);
      const schemas: SchemaInfo[] = [];
      for (const given of service.supportedSchemas)
        schemas.push(given.schemaDefinition === '' ? checkedReference(given) : await identify(given));
      return exclusively(async () => {
        await checkChanges(service, schemas);
        await checkConnections({ ...service, supportedSchemas: schemas });
        for (const schema of schemas) {
          const known = versionsOf(schema.eventType).find((version) => isSame(version, schema));
          const isReader = onlyReads(service, schema);
          if (known ? known.readersOnly && !isReader : schema.schemaDefinition !== '')
            await add(known ?? schema, isReader);
        }
        return admit({ ...service, supportedSchemas: schemas.map(schemaReference) });
      });
    },
  };
}

const onlyReads = ({ inputEventTypes, outputEventTypes }: ServiceInfo, { eventType }: SchemaInfo): boolean =>
  inputEventTypes.includes(eventType) && !outputEventTypes.includes(eventType);

const isSame = (a: SchemaInfo, b: SchemaInfo): boolean =>
  a.eventType === b.eventType && a.schemaFingerprint === b.schemaFingerprint;

/** The schema that a reference names needn't be registered yet, because a reader may start before the writer. */
function checkedReference(given: SchemaInfo): SchemaInfo {
  const { eventType, schemaFormat, schemaFingerprint } = given;
  checkEventType(eventType);
  const isValid = schemaFingerprint === '' ? !isBinaryFormat(schemaFormat) : /^[0-9a-f]{64}$/.test(schemaFingerprint);
  if (isValid) return given;
  throw new GrpcError(
    Status.INVALID_ARGUMENT,
    `The supported schema of "${eventType}" needs a schema_definition, or a schema_fingerprint of 64 hexadecimal digits as RegisterSchema returns it.`,
  );
}
