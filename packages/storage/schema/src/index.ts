export { CompatibilityLevel, compatibility } from './compatibility.ts';
export {
  changesText,
  type EvolutionMode,
  evolutionModes,
  evolutionProblem,
  evolutionRules,
  forbiddenChanges,
  isEvolutionMode,
  readingProblem,
} from './evolution.ts';
export { fingerprint } from './fingerprint.ts';
export { SchemaError } from './schema-error.ts';
export { schemaFromJson } from './schema-json.ts';
