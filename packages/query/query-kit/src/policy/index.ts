export {
  type LabelTest,
  metricNameLabel,
  ownerLabel,
  ownerSelector,
  type Policy,
  passesSelector,
  permitsLabels,
  policyOf,
} from './policy.ts';
export { permittedRows, readPermittedRows, resourceColumnOf, resourcePathsOf } from './resource-rows.ts';
export { parseAccessSelector } from './selector.ts';
