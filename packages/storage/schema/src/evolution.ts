import type { Schema } from 'apache-arrow';
import { allChanges, CompatibilityLevel, type SchemaChange } from './compatibility.ts';

/** The rules by which a schema may change from one version to the next. */
export const evolutionModes = ['none', 'backward', 'forward', 'full', 'strict'] as const;
export type EvolutionMode = (typeof evolutionModes)[number];

/** What each mode demands, in words for error messages. */
export const evolutionRules: Readonly<Record<EvolutionMode, string>> = {
  none: 'any change is allowed',
  backward: 'readers of the new schema must be able to read data of the old one',
  forward: 'readers of the old schema must be able to read data of the new one',
  full: 'readers of each schema must be able to read data of the other',
  strict: 'no column may be added, removed or retyped',
};

/** Whether the text is one of `evolutionModes`. */
export function isEvolutionMode(text: string): text is EvolutionMode {
  return (evolutionModes as readonly string[]).includes(text);
}

/**
 * The differences between two schemas that a mode forbids. `strict` allows only another order of the fields: for it,
 * nullability and encoding (dictionaries, views) are part of a column's type.
 */
export function forbiddenChanges(older: Schema, newer: Schema, mode: EvolutionMode): SchemaChange[] {
  const changes = allChanges(older, newer);
  if (mode === 'strict') return changes.filter(({ kind }) => kind !== 'reordered');
  const needed = CompatibilityLevel[mode];
  return changes.filter(({ level }) => (level & needed) !== needed);
}

/**
 * Says why a mode forbids a change, with the rule and the columns. Undefined if the change is allowed.
 * @example 'schema_evolution "strict": no column may be added, removed or retyped. Forbidden changes: column "a": …'
 */
export function evolutionProblem(older: Schema, newer: Schema, mode: EvolutionMode): string | undefined {
  const changes = forbiddenChanges(older, newer, mode);
  if (changes.length === 0) return undefined;
  return `schema_evolution "${mode}": ${evolutionRules[mode]}. Forbidden changes: ${changesText(changes)}`;
}

/**
 * Says why a reader can't read the data that a sender sends, column by column. Undefined if it can. A reader ignores
 * columns that it doesn't know, and takes a missing nullable column as null.
 */
export function readingProblem({ sent, read }: { readonly sent: Schema; readonly read: Schema }): string | undefined {
  const changes = forbiddenChanges(sent, read, 'backward').filter(({ kind }) => kind !== 'removed');
  return changes.length === 0 ? undefined : `from the sender's schema to the reader's, ${changesText(changes)}`;
}

// A refusal may be sent in a header, and clients limit the size of headers.
const namedChangesMax = 5;
const changeCharsMax = 200;

/** Names the first changes with their columns, and counts the others. */
export function changesText(changes: readonly SchemaChange[]): string {
  const named = changes
    .slice(0, namedChangesMax)
    .map(({ path, message }) => (path === '' ? message : `column "${path}": ${message}`).slice(0, changeCharsMax));
  if (changes.length > named.length) named.push(`and ${changes.length - named.length} more`);
  return named.join('; ');
}
