import { expect, it } from '@jest/globals';
import { valueOfJson } from './json-values.ts';

/** The value 0 of a column stands for "none". */
function read(json: object) {
  const bytes = Buffer.from(JSON.stringify(json));
  const [starts, ends] = [new Uint32Array([0, 0]), new Uint32Array([0, bytes.length])];
  return valueOfJson({ kind: 'text', count: 2, bytes, starts, ends }, 1);
}

it.each([
  [{ stringValue: 'a' }, 'a'],
  [{ intValue: '9007199254740993' }, 9007199254740993n],
  [{ doubleValue: '-Infinity' }, Number.NEGATIVE_INFINITY],
  [{ arrayValue: { values: [{ boolValue: false }, { intValue: 1 }] } }, [false, 1n]],
  [
    { arrayValue: { values: [{ arrayValue: { values: [{ stringValue: 'inner' }] } }, { stringValue: 'own' }] } },
    ['own'],
  ],
  [{ kvlistValue: { values: [] } }, []],
])('reads %j', (json, value) => {
  expect(read(json)).toEqual(value);
});
