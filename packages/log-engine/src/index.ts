export { GroupLabels, type LabelSet, labelsOfRows } from './labels/index.ts';
