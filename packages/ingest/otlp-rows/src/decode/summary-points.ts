import type { WireReader } from '@signaldb/otlp';
import type { ListColumn } from '../columns/list.ts';
import type { StructColumn } from '../columns/struct.ts';
import type { WordsColumn } from '../columns/words.ts';
import { fixed64Into, PointDecoder } from './point-decoder.ts';
import type { TableBuilder } from './table-builder.ts';

type QuantilesColumn = ListColumn<StructColumn<{ quantile: WordsColumn; value: WordsColumn }>>;

const VALUE_AT_QUANTILE_FIELDS = 0b110;

/** Decodes SummaryDataPoints. */
export function summaryPoints(table: TableBuilder): PointDecoder {
  const [count, sum] = ['count', 'sum'].map((name) => table.column(name) as WordsColumn) as [WordsColumn, WordsColumn];
  const quantiles = table.column('quantiles') as QuantilesColumn;
  return new PointDecoder(table, {
    attributes: 0x3a,
    flags: 0x40,
    begin(row) {
      count.append(row, 0, 0);
      sum.append(row, 0, 0);
    },
    others: {
      33: fixed64Into(count),
      41: fixed64Into(sum),
      50: (wire, row, end) => addQuantile(quantiles, wire, row, end), // quantile_values
    },
  });
}

function addQuantile(quantiles: QuantilesColumn, wire: WireReader, row: number, outerEnd: number): void {
  const end = wire.length(outerEnd) + wire.pos;
  const element = quantiles.add(row);
  const { quantile, value } = quantiles.child.fields;
  quantile.append(element, 0, 0);
  value.append(element, 0, 0);
  while (wire.pos < end) {
    const tag = wire.tag(end);
    if (tag !== 0x09 && tag !== 0x11) {
      wire.skip(tag, end, VALUE_AT_QUANTILE_FIELDS);
      continue;
    }
    wire.fixed64(end);
    (tag === 0x09 ? quantile : value).append(element, wire.lo, wire.hi);
  }
}
