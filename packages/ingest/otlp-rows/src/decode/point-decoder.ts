import type { WireReader } from '@signaldb/otlp';
import { pointColumns } from '@signaldb/tables';
import { KeyValueCursor } from '../attributes/any-value-json.ts';
import type { WordsColumn } from '../columns/words.ts';
import { AttributesHash } from '../numbering/attributes-hash.ts';
import type { SeriesHash } from '../numbering/series-hash.ts';
import type { Envelope } from './envelope.ts';
import { exemplarsOf, readKeyValue } from './message-lists.ts';
import { type PointColumns, pointColumnsOf } from './point-columns.ts';
import type { TableBuilder } from './table-builder.ts';

/** The values that all points of a metric share. Texts are given by their position in the request. */
export class MetricHeader {
  namePos = 0;
  nameLength = 0;
  descriptionPos = 0;
  descriptionLength = 0;
  unitPos = 0;
  unitLength = 0;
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

/** Reads a field into its column. `wire` is after the field's tag, and after the field afterwards. */
export type ReadField = (wire: WireReader, row: number, end: number) => void;

/** What distinguishes a type of data points. Fields are named by their tags in the protocol. */
export interface PointFields {
  readonly attributes: number;
  readonly flags: number;
  readonly exemplars?: number;
  /** Adds the values of a point that stay if it lacks the fields. */
  readonly begin?: (row: number) => void;
  /** The fields that other types don't have, or have with other tags. */
  readonly others: Readonly<Record<number, ReadField>>;
}

/** Converts data points of one type to rows of their table. */
export class PointDecoder {
  readonly table: TableBuilder;
  readonly #columns: PointColumns;
  readonly #entry = new KeyValueCursor();
  readonly #begin: ((row: number) => void) | undefined;
  /** By tag. */
  readonly #fields: (ReadField | undefined)[] = [];
  /** A bit for the number of each field. */
  #known = 0;
  // The time of the current point.
  #timeLo = 0;
  #timeHi = 0;
  #flagBits = 0;
  readonly #series: { readonly hash: SeriesHash; readonly attributes: AttributesHash } | undefined;
  readonly #pointsHaveMetadata: boolean;

  /** @param hash for `addPoint`: gets the fields that belong to the series, in place of their columns */
  constructor(table: TableBuilder, { attributes, flags, exemplars, begin, others }: PointFields, hash?: SeriesHash) {
    const series = hash && { hash, attributes: new AttributesHash() };
    this.#series = series;
    this.#pointsHaveMetadata = pointColumns(table.table).includes('metadata');
    this.table = table;
    this.#columns = pointColumnsOf(table);
    this.#begin = begin;
    this.#addField(0x11, (wire, row, end) => {
      wire.fixed64(end);
      this.#columns.startTime.truncate(row);
      if ((wire.lo | wire.hi) !== 0) this.#columns.startTime.append(row, wire.lo, wire.hi);
    });
    this.#addField(0x19, (wire, _row, end) => {
      wire.fixed64(end);
      this.#timeLo = wire.lo;
      this.#timeHi = wire.hi;
    });
    if (series) this.#addField(attributes, (wire, _row, end) => series.attributes.add(wire, end));
    else this.#addField(attributes, (wire, row, end) => this.#addAttribute(wire, row, end));
    this.#addField(flags, (wire, _row, end) => {
      wire.varint(end);
      this.#flagBits = wire.lo;
    });
    if (exemplars !== undefined) {
      const addExemplar = exemplarsOf(table.column('exemplars'));
      this.#addField(exemplars, (wire, row, end) => addExemplar(row, wire, end));
    }
    for (const [tag, read] of Object.entries(others)) this.#addField(Number(tag), read);
  }

  #addField(tag: number, read: ReadField): void {
    this.#fields[tag] = read;
    this.#known |= 1 << (tag >>> 3);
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
    wire.pos = start;
    this.#readFields(wire, row, end);
    table.hour.append(row, this.#timeLo, this.#timeHi);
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
    wire.pos = start;
    this.#readFields(wire, row, end);
    attributes.addTo(hash);
    this.table.rows = row + 1;
  }

  /** The approximate Unix time of the last point in milliseconds, or -Infinity if it has no recorded value. */
  get sampleMs(): number {
    return this.#flagBits & 1 ? Number.NEGATIVE_INFINITY : (this.#timeHi >>> 0) * (2 ** 32 / 1e6);
  }

  /** Copies the texts of a metric from its first row to the others. */
  finishMetric({ firstRow }: MetricHeader): void {
    const { rows } = this.table;
    if (this.#columns.name.rows > firstRow) this.#columns.name.repeat(firstRow, rows);
    if (this.#columns.description.rows > firstRow) this.#columns.description.repeat(firstRow, rows);
    if (this.#columns.unit.rows > firstRow) this.#columns.unit.repeat(firstRow, rows);
  }

  #addTexts(wire: WireReader, row: number, header: MetricHeader): void {
    this.#columns.name.append(row, wire, header.namePos, header.nameLength);
    if (header.descriptionLength > 0) {
      this.#columns.description.append(row, wire, header.descriptionPos, header.descriptionLength);
    }
    if (header.unitLength > 0) this.#columns.unit.append(row, wire, header.unitPos, header.unitLength);
  }

  #addMetadata(wire: WireReader, row: number, header: MetricHeader): void {
    for (const pos of header.metadata) {
      wire.pos = pos;
      readKeyValue(this.#columns.metadata, row, wire, header.end, this.#entry);
    }
  }

  #readFields(wire: WireReader, row: number, end: number): void {
    this.#timeLo = this.#timeHi = this.#flagBits = 0;
    this.#begin?.(row);
    while (wire.pos < end) {
      const tag = wire.tag(end);
      const read = this.#fields[tag];
      if (read) read(wire, row, end);
      else wire.skip(tag, end, this.#known);
    }
    this.#columns.time.append(row, this.#timeLo, this.#timeHi);
    this.#columns.flags.append(row, this.#flagBits, 0);
  }

  #addAttribute(wire: WireReader, row: number, end: number): void {
    const next = (wire.length(end) + wire.pos) | 0;
    this.table.attributes.add(wire, row, wire.pos, next);
    wire.pos = next;
  }
}

/** Reads 64-bit numbers into a column. */
export const fixed64Into =
  (column: WordsColumn): ReadField =>
  (wire, row, end) => {
    wire.fixed64(end);
    column.append(row, wire.lo, wire.hi);
  };
