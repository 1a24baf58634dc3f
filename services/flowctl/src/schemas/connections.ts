// Whether services can read the data of their neighbours: the services that send an event type that they read.
import { type SchemaConnection, schemaRefusal } from '@signaldb/cluster';
import { GrpcError, Status } from '@signaldb/grpc';
import type { SchemaInfo, ServiceInfo } from '@signaldb/protocol';
import { readingProblem } from '@signaldb/schema';
import type { ParsedSchema } from './schema-formats.ts';

/** Reads a schema that a service supports. Undefined if it is unknown or unreadable. */
export type ReadSupported = (schema: SchemaInfo) => Promise<ParsedSchema | undefined>;

/** The services that send stored rows to each other. */
const ownRoles = ['acceptor', 'writer', 'querier'];

/**
 * Compares the newest schema that the sender supports with each of the reader's, for each event type that they share.
 * Undefined if there is nothing to compare.
 */
export async function connectionOf(
  { sender, reader }: { readonly sender: ServiceInfo; readonly reader: ServiceInfo },
  read: ReadSupported,
): Promise<SchemaConnection | undefined> {
  if (sender.serviceId === reader.serviceId) return undefined;
  const schemasOf = async ({ supportedSchemas }: ServiceInfo, eventType: string) => {
    const parsed = await Promise.all(supportedSchemas.filter((schema) => schema.eventType === eventType).map(read));
    return parsed.filter((schema) => schema !== undefined);
  };
  const eventTypes: string[] = [];
  let problem = '';
  for (const eventType of sender.outputEventTypes.filter((type) => reader.inputEventTypes.includes(type))) {
    const sent = (await schemasOf(sender, eventType)).at(-1);
    const readable = await schemasOf(reader, eventType);
    if (!sent || readable.length === 0) continue;
    eventTypes.push(eventType);
    if (problem || readable.some(({ fingerprint }) => fingerprint === sent.fingerprint)) continue;
    const problems = readable.map(({ schema }) => readingProblem({ sent: sent.schema, read: schema }));
    if (!problems.includes(undefined))
      problem = `"${reader.serviceId}" can't read "${eventType}" of "${sender.serviceId}": ${problems.at(-1)}`;
  }
  if (eventTypes.length === 0) return undefined;
  return { senderId: sender.serviceId, readerId: reader.serviceId, eventTypes, problem };
}

/**
 * Checks a service that joins against the healthy ones. A service of SignalDB must fit the others of SignalDB in both
 * directions. Any other service must be able to read what they send, and never keeps one of them out.
 * @throws GrpcError FAILED_PRECONDITION, naming the neighbour and the columns
 */
export async function checkNeighbours(
  joining: ServiceInfo,
  healthy: readonly ServiceInfo[],
  read: ReadSupported,
): Promise<void> {
  for (const other of healthy.filter(({ role }) => ownRoles.includes(role))) {
    const pairs = [{ sender: other, reader: joining }];
    if (ownRoles.includes(joining.role)) pairs.push({ sender: joining, reader: other });
    for (const pair of pairs) {
      const problem = (await connectionOf(pair, read))?.problem;
      if (!problem) continue;
      throw new GrpcError(
        Status.FAILED_PRECONDITION,
        `"${joining.serviceId}" ${schemaRefusal}. ${problem}. Run a version with compatible columns, or stop the neighbours first.`,
      );
    }
  }
}
