import { GrpcError, Status } from '@signaldb/grpc';
import {
  behindTablesMax,
  type LogBehind,
  type ServiceInfo,
  versionConflict,
  versionMetadata,
} from '@signaldb/protocol';
import { programVersion } from '@signaldb/runtime';
import { type EvolutionMode, evolutionModes, isEvolutionMode } from '@signaldb/schema';
import type { ServiceRecord } from '../state/state.ts';

/** Limits for registrations, because the state is kept in memory and sent to every service that watches it. */
const limits = {
  idCharsMax: 256,
  listMax: 256,
  textCharsMax: 4096,
  metadataMax: 64,
  schemaCharsMax: 1 << 20,
  holdersMax: 16,
};

function reject(details: string): never {
  throw new GrpcError(Status.INVALID_ARGUMENT, details);
}

/** @throws GrpcError INVALID_ARGUMENT, naming the field */
export function checkServiceInfo(info: ServiceInfo): void {
  if (info.serviceId.length > limits.idCharsMax) reject(`service_id is longer than ${limits.idCharsMax} characters.`);
  for (const [field, list] of [
    ['input_event_types', info.inputEventTypes],
    ['output_event_types', info.outputEventTypes],
    ['supported_schemas', info.supportedSchemas],
  ] as const) {
    if (list.length > limits.listMax) reject(`${field} has more than ${limits.listMax} entries.`);
  }
  const texts = [info.role, info.location, info.healthEndpoint, ...info.inputEventTypes, ...info.outputEventTypes];
  const metadata = Object.entries(info.metadata);
  if (metadata.length > limits.metadataMax) reject(`metadata has more than ${limits.metadataMax} entries.`);
  for (const text of [...texts, ...metadata.flat()]) {
    if (text.length > limits.textCharsMax)
      reject(`A text of the registration is longer than ${limits.textCharsMax} characters.`);
  }
  for (const schema of info.supportedSchemas) checkSchemaText(schema.schemaDefinition);
  evolutionModeOf(info);
}

/**
 * How the schemas of a service may change.
 * @throws GrpcError INVALID_ARGUMENT for an unknown mode
 */
export function evolutionModeOf({ metadata }: ServiceInfo): EvolutionMode {
  const mode = metadata.schema_evolution || 'none';
  if (isEvolutionMode(mode)) return mode;
  return reject(`schema_evolution "${mode.slice(0, 100)}" is unknown. Use one of ${evolutionModes.join(', ')}.`);
}

/** @throws GrpcError INVALID_ARGUMENT */
export function checkEventType(eventType: string): void {
  if (eventType === '') reject('event_type is missing.');
  if (eventType.length > limits.textCharsMax) reject(`event_type is longer than ${limits.textCharsMax} characters.`);
}

/**
 * @param others services that have to work together with it, in addition to this control plane
 * @throws GrpcError FAILED_PRECONDITION for a service of SignalDB whose version is too old or too new
 */
export function checkServiceVersion({ serviceId, metadata }: ServiceInfo, others: Iterable<ServiceRecord> = []): void {
  const joining = metadata[versionMetadata] ?? '';
  const rejectBeside = (name: string, version = '') => {
    const conflict = versionConflict(joining, { name, version });
    if (conflict) throw new GrpcError(Status.FAILED_PRECONDITION, `"${serviceId}" was rejected: ${conflict}.`);
  };
  rejectBeside('control plane', programVersion);
  for (const { info, healthy } of others)
    if (healthy && info.serviceId !== serviceId)
      rejectBeside(`${info.role} "${info.serviceId}"`, info.metadata[versionMetadata]);
}

export function checkSchemaText(definition: string): void {
  if (definition.length > limits.schemaCharsMax)
    reject(
      `schema_definition is longer than ${limits.schemaCharsMax} characters, or ${limits.schemaCharsMax * 0.75} bytes of a binary format. Send the schema without rows.`,
    );
}

export function checkLogIds(ids: Readonly<Partial<Record<'logId' | 'acceptorId' | 'writerId', string>>>): void {
  for (const [name, value] of Object.entries(ids)) {
    if (value === '' || value.length > limits.idCharsMax)
      reject(`${name} must have 1 to ${limits.idCharsMax} characters.`);
  }
}

/** @throws GrpcError INVALID_ARGUMENT */
export function checkHolders(holders: readonly string[]): void {
  if (holders.length > limits.holdersMax) reject(`holders has more than ${limits.holdersMax} entries.`);
  for (const acceptorId of holders) checkLogIds({ acceptorId });
}

/**
 * Checks the tables of which only an acceptor's disk may have rows. If there are too many to name, an acceptor names none,
 * which stands for any table.
 * @throws GrpcError INVALID_ARGUMENT
 */
export function checkBehind(behind: LogBehind | null): void {
  const tables = behind?.tables ?? [];
  if (tables.length > behindTablesMax) reject(`behind has more than ${behindTablesMax} tables.`);
  for (const { tenant, table, tableUuid = '' } of tables) {
    if ([tenant, table, tableUuid].some((text) => text.length > limits.textCharsMax))
      reject(`A table in behind has a name longer than ${limits.textCharsMax} characters.`);
  }
}
