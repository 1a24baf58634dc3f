import { expect, it } from '@jest/globals';
import { evolutionModes, evolutionProblem, forbiddenChanges, readingProblem } from './evolution.ts';
import { schemaFromJson } from './schema-json.ts';

const id = { name: 'id', type: 'int32' };
const note = { name: 'note', type: 'utf8' };

it.each<[string, object[], string]>([
  ['no change', [id, note], 'none backward forward full strict'],
  ['another order', [note, id], 'none backward forward full strict'],
  ['a view', [id, { ...note, type: 'string_view' }], 'none backward forward full'],
  ['a dictionary', [id, { ...note, dictionary: { id: 0 } }], 'none backward forward full'],
  ['an added column', [id, note, { name: 'more', type: 'bool' }], 'none backward'],
  ['an added column that is not null', [id, note, { name: 'more', type: 'bool', nullable: false }], 'none'],
  ['a removed column', [id], 'none forward'],
  ['a wider type', [{ ...id, type: 'int64' }, note], 'none backward'],
  ['a narrower type', [{ ...id, type: 'int16' }, note], 'none forward'],
  ['a column that becomes not null', [{ ...id, nullable: false }, note], 'none forward'],
  ['another type', [{ ...id, type: 'utf8' }, note], 'none'],
])('the modes that allow %s', (_what, fields, expected) => {
  const [older, newer] = [schemaFromJson([id, note]), schemaFromJson(fields)];
  const allowing = evolutionModes.filter((mode) => forbiddenChanges(older, newer, mode).length === 0);
  expect(allowing.join(' ')).toBe(expected);
});

it('a rejection names the rule and the column', () => {
  const [older, newer] = [schemaFromJson([id]), schemaFromJson([id, note])];
  expect(evolutionProblem(older, newer, 'backward')).toBeUndefined();
  expect(evolutionProblem(older, newer, 'strict')).toMatch(/no column may be added.*column "note": added as Utf8$/);
});

it.each<[string, object[], boolean]>([
  ['fewer columns', [id], true],
  ['another nullable column', [id, { name: 'more', type: 'bool' }], true],
  ['a wider type', [{ ...id, type: 'int64' }], true],
  ['a narrower type', [{ ...id, type: 'int16' }], false],
  ['a column that must not be null', [{ ...id, nullable: false }], false],
  ['another column that must not be null', [{ name: 'more', type: 'bool', nullable: false }], false],
])('a reader with %s', (_what, fields, canRead) => {
  const sent = schemaFromJson([id, { ...note, nullable: false }]);
  expect(readingProblem({ sent, read: schemaFromJson(fields) }) === undefined).toBe(canRead);
});
