import { expect, it } from '@jest/globals';
import type { TableColumn } from '../columns/table-columns.ts';
import { isUnchanged } from './span-summary.ts';

const column = (fieldId: number, field?: object) => [
  { name: 'span.a', fieldId, type: 'VARCHAR', field } as TableColumn,
];

it.each<[string, Record<string, number | null>, TableColumn[], boolean]>([
  ['is the same', { 'span.a': 1 }, column(1), true],
  ['was added', { 'span.b': 1 }, column(2), true],
  ['never existed', { 'span.b': 1 }, [], true],
  ['was dropped', { 'span.a': 1 }, [], false],
  ['was dropped and added again', { 'span.a': 1 }, column(2), false],
  ['had another name', { 'span.b': 1 }, column(1), false],
  ['may have had another name', { 'span.b': null }, column(1), false],
  ['was added with a default', { 'span.b': 1 }, column(2, { 'initial-default': 'x' }), false],
])('knows whether a summary is valid for a column that %s', (_, stored, columns, expected) => {
  expect(isUnchanged('span.a', stored, columns)).toBe(expected);
});
