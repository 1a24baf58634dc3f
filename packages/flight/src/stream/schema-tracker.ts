import type { Field, Schema } from 'apache-arrow';
import { writeSchema } from '../ipc/write/write-schema.ts';

/** Tracks which schema a stream has announced. */
export class SchemaTracker {
  #schema: Schema | undefined;

  /** Sets the current schema. Returns true if it differs from the previous one and has to be announced. */
  announce(schema: Schema): boolean {
    const before = this.#schema;
    this.#schema = schema;
    return !before || !areEqual(schema, before);
  }
}

/**
 * Schemas are equal if they are encoded to the same bytes. Encoding takes longer than forwarding a small batch, so they
 * are encoded only if their fields look similar and don't share their types.
 */
function areEqual(a: Schema, b: Schema): boolean {
  if (a === b) return true;
  const all = (test: (field: Field, other: Field) => boolean) =>
    a.fields.every((field, i) => test(field, b.fields[i]!));
  if (a.fields.length !== b.fields.length || !all(lookAlike)) return false;
  if (a.metadata.size + b.metadata.size === 0 && all(areSame)) return true;
  return Buffer.compare(writeSchema(a), writeSchema(b)) === 0;
}

const lookAlike = (a: Field, b: Field): boolean => a.name === b.name && a.typeId === b.typeId;

const areSame = (a: Field, b: Field): boolean =>
  a === b || (a.type === b.type && a.nullable === b.nullable && a.metadata.size + b.metadata.size === 0);
