import { GrpcError, Status } from '@signaldb/grpc';
import { type EvolutionMode, evolutionRules, forbiddenChanges } from '@signaldb/schema';
import type { Schema } from 'apache-arrow';

/** A service's change from one schema of an event type to another. */
export interface Evolution {
  readonly serviceId: string;
  readonly mode: EvolutionMode;
  readonly eventType: string;
  readonly olderVersion: number;
  readonly older: Schema;
  readonly newer: Schema;
}

// A refusal is sent in a header, and clients limit the size of headers.
const namedChangesMax = 5;
const changeCharsMax = 200;

/** @throws GrpcError FAILED_PRECONDITION, naming the columns and the rule */
export function checkEvolution({ serviceId, mode, eventType, olderVersion, older, newer }: Evolution): void {
  const changes = forbiddenChanges(older, newer, mode);
  if (changes.length === 0) return;
  const named = changes
    .slice(0, namedChangesMax)
    .map(({ path, message }) => `column "${path}": ${message}`.slice(0, changeCharsMax));
  if (changes.length > named.length) named.push(`and ${changes.length - named.length} more`);
  throw new GrpcError(
    Status.FAILED_PRECONDITION,
    `The schema of "${eventType}" was refused, because "${serviceId}" has schema_evolution "${mode}": ` +
      `${evolutionRules[mode]}. Forbidden changes since version ${olderVersion}: ${named.join('; ')}. ` +
      'Undo them, use another event type, or register the service with another schema_evolution.',
  );
}
