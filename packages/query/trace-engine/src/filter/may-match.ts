import type { RowGroup } from '@signaldb/columns';
import { longRange } from '@signaldb/query-kit';
import { type FieldExpression, valueOfLiteral } from '@signaldb/traceql';
import { sourcesOf } from '../spans/sources.ts';

/** False if the statistics of a row group show that no span meets a resolved condition. No column is read. */
export function mayMatch(rows: RowGroup, condition: FieldExpression | undefined): boolean {
  if (condition?.node === 'logical')
    return condition.operands[condition.operator === '&&' ? 'every' : 'some']((operand) => mayMatch(rows, operand));
  if (condition?.node !== 'comparison') return true;
  const { operator, left, right } = condition;
  if ((left.node !== 'attribute' && left.node !== 'intrinsic') || right.node !== 'literal') return true;
  const bound = valueOfLiteral(right.literal);
  if (typeof bound !== 'bigint' && typeof bound !== 'number') return true;
  if (operator === '!=' || operator === '=~' || operator === '!~') return true;
  const wanted = longRange(operator, bound);
  return sourcesOf(left)
    .flat()
    .some((source) => {
      if (source.place !== 'column') return source.place === 'computed' || rows.leaves.has(source.keys);
      const stored = rows.leaves.get(source.path) === 'long' ? rows.range(source.path) : undefined;
      if (stored === undefined) return rows.leaves.has(source.path);
      return wanted !== undefined && wanted.min <= stored.max && wanted.max >= stored.min;
    });
}
