export { cached } from './cached.ts';
export { GroupLabels, labelsOfRows } from './group-labels.ts';
export { type LabelColumn, type LabelSet, streamKey } from './label-column.ts';
export type { RowLabels } from './row-labels.ts';
export { withTenantLabel } from './tenant.ts';
