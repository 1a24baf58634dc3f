import { GrpcError, Status } from '@signaldb/grpc';
import { changesText, type EvolutionMode, evolutionRules, forbiddenChanges } from '@signaldb/schema';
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

/** @throws GrpcError FAILED_PRECONDITION, naming the columns and the rule */
export function checkEvolution({ serviceId, mode, eventType, olderVersion, older, newer }: Evolution): void {
  const changes = forbiddenChanges(older, newer, mode);
  if (changes.length === 0) return;
  throw new GrpcError(
    Status.FAILED_PRECONDITION,
    `The schema of "${eventType}" was rejected, because "${serviceId}" has schema_evolution "${mode}": ` +
      `${evolutionRules[mode]}. Forbidden changes since version ${olderVersion}: ${changesText(changes)}. ` +
      'Undo them, use another event type, or register the service with another schema_evolution.',
  );
}
