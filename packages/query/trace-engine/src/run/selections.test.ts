import { expect, it } from '@jest/globals';
import { noRows } from '@signaldb/query-kit';
import { type Derived, Spans } from '../spans/spans.ts';
import { keptSelection } from './selections.ts';

it('counts the memory of selections without rows, since there may be a million of them', () => {
  let counted = 0;
  const derived = <T>(_key: string, make: () => Derived<T>): T => {
    const { value, bytes } = make();
    counted += bytes;
    return value;
  };
  const spans = new Spans({ rows: 10_000, epoch: 0n, columns: () => [], derived });
  expect(keptSelection(spans, '{}', () => noRows(10_000))).toEqual(noRows(10_000));
  expect(counted).toBeGreaterThan(500);
});
