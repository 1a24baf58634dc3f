// The rows of a group of `logs` as Loki sees them: a line, stream labels and structured metadata. Columns are read when
// they are asked for. A label is undefined if no row can have it.
export { cached } from './cached.ts';
export { type Combinations, combinationsOf } from './combinations.ts';
export { type LabelColumn, type LabelSet, streamKey } from './label-column.ts';
export { type Lines, readLines } from './lines.ts';
export { distinctLabel, readLabel, readMetadata, readNames } from './read-label.ts';
export { readLabelColumns, readRowLabels, readStreams } from './row-labels.ts';
export { readStreamLabel } from './stored-labels.ts';
export { withTenantLabel } from './tenant.ts';
