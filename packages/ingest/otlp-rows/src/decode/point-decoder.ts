import type { MessageSpec, WireReader } from '@signaldb/otlp';
import { pointColumns } from '@signaldb/tables';
import { readKeyValue } from '../attributes/key-value-list.ts';

import { AttributesHash } from '../numbering/attributes-hash.ts';
import type { SeriesHash } from '../numbering/series-hash.ts';
import type { Envelope } from './envelope.ts';
import { type FieldValue, listReader, MessageDecoder, type ReadField } from './message-decoder.ts';
import { type PointColumns, pointColumnsOf } from './point-columns.ts';
import type { TableBuilder } from './table-builder.ts';

/** The values that all points of a metric share. Texts are given by their position in the request. */
export class MetricHeader {
  readonly name = { pos: 0, length: 0 };
  readonly description = { pos: 0, length: 0 };
  readonly unit = { pos: 0, length: 0 };
  /** The positions of the KeyValue fields in the metadata, beginning with their lengths. */
  readonly metadata: number[] = [];
  /** The total size of these values. */
  bytes = 0;
  end = 0;
  /** The row of the metric's first point. */
  firstRow = 0;
  temporality = 0;
  monotonic = false;
}

interface SeriesHashes {
  readonly hash: SeriesHash;
  readonly attributes: AttributesHash;
}

/** Converts data points of one type to rows of their table. */
export class PointDecoder {
  readonly table: TableBuilder;
  readonly #columns: PointColumns;
  readonly #point: MessageDecoder;
  readonly #time: FieldValue;
  readonly #flags: FieldValue;
  /** The sum, if a point of this type may lack it. */
  readonly #optionalSum: FieldValue | undefined;
  readonly #series: SeriesHashes | undefined;
  readonly #pointsHaveMetadata: boolean;

  /** @param hash for `addPoint`: gets the fields that belong to the series, in place of their columns */
  constructor(table: TableBuilder, message: MessageSpec, hash?: SeriesHash) {
    const series = hash && { hash, attributes: new AttributesHash() };
    this.#series = series;
    this.#pointsHaveMetadata = pointColumns(table.table).includes('metadata');
    this.table = table;
    this.#columns = pointColumnsOf(table);
    const hasOptionalSum = message.byName.get('sum')?.hasPresence;
    this.#point = new MessageDecoder(message, {
      columnOf: table.columnOf,
      withDefaults: [
        'time',
        'flags',
        'count',
        'scale',
        'zero_count',
        'zero_threshold',
        ...(hasOptionalSum ? [] : ['sum']),
      ],
      readers: series ? seriesReaders(table, message, series) : { attributes: attributesReader(table) },
    });
    const { timeUnixNano, flags, sum } = this.#point.fields;
    this.#time = timeUnixNano!;
    this.#flags = flags!;
    this.#optionalSum = hasOptionalSum ? sum : undefined;
  }

  /** Adds the point in [start, end). After the last point of a metric, call `finishMetric`. */
  add(envelope: Envelope, header: MetricHeader, start: number, end: number): void {
    const { table } = this;
    const { wire } = envelope;
    table.enter(envelope);
    envelope.spend(header.bytes);
    const row = table.rows;
    if (row === header.firstRow) this.#addTexts(wire, row, header);
    if (header.metadata.length > 0) this.#addMetadata(wire, row, header);
    this.#readFields(wire, row, start, end);
    table.hour.append(row, this.#time.lo, this.#time.hi);
    this.#columns.temporality?.append(row, header.temporality);
    this.#columns.monotonic?.append(row, header.monotonic);
    table.rows = row + 1;
  }

  /** Adds only the point columns of the point in [start, end), and hashes the rest. */
  addPoint(wire: WireReader, header: MetricHeader, start: number, end: number): void {
    const { hash, attributes } = this.#series!;
    const row = this.table.rows;
    if (this.#pointsHaveMetadata && header.metadata.length > 0) this.#addMetadata(wire, row, header);
    attributes.clear();
    this.#readFields(wire, row, start, end);
    // Whether there is a sum belongs to the series.
    if (this.#optionalSum?.pos) hash.addWord(1);
    attributes.addTo(hash);
    this.table.rows = row + 1;
  }

  /** The approximate Unix time of the last point in milliseconds, or -Infinity if it has no recorded value. */
  get sampleMs(): number {
    return this.#flags.lo & 1 ? Number.NEGATIVE_INFINITY : (this.#time.hi >>> 0) * (2 ** 32 / 1e6);
  }

  /** Copies the texts of a metric from its first row to the others. */
  finishMetric({ firstRow }: MetricHeader): void {
    const { rows } = this.table;
    if (this.#columns.name.rows > firstRow) this.#columns.name.repeat(firstRow, rows);
    if (this.#columns.description.rows > firstRow) this.#columns.description.repeat(firstRow, rows);
    if (this.#columns.unit.rows > firstRow) this.#columns.unit.repeat(firstRow, rows);
  }

  #addTexts(wire: WireReader, row: number, { name, description, unit }: MetricHeader): void {
    this.#columns.name.append(row, wire, name.pos, name.length);
    if (description.length > 0) this.#columns.description.append(row, wire, description.pos, description.length);
    if (unit.length > 0) this.#columns.unit.append(row, wire, unit.pos, unit.length);
  }

  #addMetadata(wire: WireReader, row: number, header: MetricHeader): void {
    for (const pos of header.metadata) {
      wire.pos = pos;
      readKeyValue(this.#columns.metadata, row, wire, header.end);
    }
  }

  #readFields(wire: WireReader, row: number, start: number, end: number): void {
    this.#point.clear();
    this.#point.read(wire, row, start, end);
    this.#point.append(wire, row);
  }
}

function attributesReader({ attributes }: TableBuilder): ReadField {
  return (wire, row, outerEnd) => {
    const end = (wire.length(outerEnd) + wire.pos) | 0;
    attributes.add(wire, row, wire.pos, end);
    wire.pos = end;
  };
}

/** The attributes, the bounds of a histogram and the ranks of a summary's quantiles belong to the series. */
function seriesReaders(
  table: TableBuilder,
  message: MessageSpec,
  { hash, attributes }: SeriesHashes,
): Record<string, ReadField> {
  const quantiles = message.byName.get('quantileValues');
  const hashRank = ({ quantile }: MessageDecoder['fields']) => {
    hash.addWord(quantile!.lo);
    hash.addWord(quantile!.hi);
  };
  return {
    attributes: (wire, _row, end) => attributes.add(wire, end),
    explicitBounds(wire, _row, end, tag) {
      const start = wire.pos;
      wire.skip(tag, end);
      hash.addWord(tag);
      hash.addBytes(wire, start, wire.pos - start);
    },
    ...(quantiles && { quantileValues: listReader(quantiles, table.column('quantiles'), hashRank) }),
  };
}
