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
