import { expect, it } from '@jest/globals';
import { parseTableMetadata } from '@signaldb/iceberg';
import { columnsOf } from './table-columns.ts';

it.each<[version: number, initial: string | undefined]>([
  [2, undefined],
  [3, "TRY_CAST('7' AS INTEGER)"],
])('in format version %i, files without a column have %s', (version, initial) => {
  const metadata = parseTableMetadata(
    JSON.stringify({
      'format-version': version,
      'current-schema-id': 0,
      schemas: [
        {
          type: 'struct',
          'schema-id': 0,
          fields: [{ id: 1, name: 'n', required: false, type: 'int', 'initial-default': 7 }],
        },
      ],
      'partition-specs': [],
    }),
  );
  expect(columnsOf(metadata, undefined)).toMatchObject([{ name: 'n', type: 'INTEGER' }]);
  expect(columnsOf(metadata, undefined)[0]!.initial).toBe(initial);
});
