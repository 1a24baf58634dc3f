export { fieldsByName, type MeantFields, withCurrentNames } from './current-names.ts';
export { fitRows } from './fit-batch.ts';
export { MisfitError } from './misfit-error.ts';
export { changeColumn } from './row-changes.ts';
