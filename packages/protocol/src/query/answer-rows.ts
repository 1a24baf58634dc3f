import { recordBatchOf, textAt } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  type Data,
  type DataType,
  Field,
  Float64,
  Int64,
  List,
  makeData,
  type RecordBatch,
  Schema,
  Utf8,
  type Vector,
} from 'apache-arrow';
import { wireName } from '../message.ts';
import { textData } from './text-data.ts';

/** The rows of an answer as a batch. Both services use the same object, so that they can't disagree about a column. */
export interface AnswerRows<Row> {
  encode(rows: readonly Row[]): RecordBatch;
  /** @throws GrpcError INTERNAL if the batch lacks a column */
  parse(batch: RecordBatch): Row[];
}

/** How a column stores the values of a field. */
interface ColumnForm<T> {
  readonly type: DataType;
  readonly isNullable: boolean;
  /** The end of the column's name. The field's name is in front of it. */
  readonly suffix?: string;
  write(values: readonly T[]): Data;
  read(column: Vector, row: number): T;
}

type RowOf<C> = { readonly [K in keyof C]: C[K] extends ColumnForm<infer T> ? T : never };

export const textColumn: ColumnForm<string> = {
  type: new Utf8(),
  isNullable: false,
  write: textData,
  read: (column, row) => textAt(column, row) ?? '',
};

export const optionalTextColumn: ColumnForm<string | undefined> = {
  type: new Utf8(),
  isNullable: true,
  write: textData,
  read: (column, row) => textAt(column, row) ?? undefined,
};

export const integerColumn: ColumnForm<bigint> = {
  type: new Int64(),
  isNullable: false,
  write: (values) => makeData({ type: new Int64(), data: BigInt64Array.from(values) }),
  read: (column, row) => column.get(row),
};

const numbers: DataType = new List(new Field('element', new Float64(), true));

function offsetsOf(lists: readonly ArrayLike<unknown>[]): Int32Array {
  const offsets = new Int32Array(lists.length + 1);
  for (let row = 0; row < lists.length; row++) offsets[row + 1] = offsets[row]! + lists[row]!.length;
  return offsets;
}

/** A list of numbers with gaps. */
export const numbersColumn: ColumnForm<readonly (number | undefined)[]> = {
  type: numbers,
  isNullable: false,
  write(lists) {
    const valueOffsets = offsetsOf(lists);
    const data = new Float64Array(valueOffsets[lists.length]!);
    const nullBitmap = new Uint8Array(8 * Math.ceil(data.length / 64));
    let [at, nullCount] = [0, 0];
    for (const list of lists) {
      for (let i = 0; i < list.length; i++, at++) {
        const value = list[i];
        if (value === undefined) nullCount++;
        else {
          data[at] = value;
          nullBitmap[at >> 3]! |= 1 << (at & 7);
        }
      }
    }
    const child = makeData({ type: new Float64(), data, nullBitmap, nullCount });
    return makeData({ type: numbers as List, length: lists.length, valueOffsets, child });
  },
  read(column, row) {
    const { valueOffsets, children } = column.data[0]!;
    const [child, from] = [children[0]!, valueOffsets[row]!];
    const list = new Array<number | undefined>(valueOffsets[row + 1]! - from);
    for (let i = 0; i < list.length; i++) list[i] = child.getValid(from + i) ? child.values[from + i] : undefined;
    return list;
  },
};

/** A list of floats, which is copied as a whole. What is read is a view into the batch. */
export const floatsColumn: ColumnForm<Float64Array> = {
  type: numbers,
  isNullable: false,
  write(lists) {
    const valueOffsets = offsetsOf(lists);
    const data = new Float64Array(valueOffsets[lists.length]!);
    for (let row = 0; row < lists.length; row++) data.set(lists[row]!, valueOffsets[row]);
    const child = makeData({ type: new Float64(), data });
    return makeData({ type: numbers as List, length: lists.length, valueOffsets, child });
  },
  read(column, row) {
    const { valueOffsets, children } = column.data[0]!;
    return (children[0]!.values as Float64Array).subarray(valueOffsets[row], valueOffsets[row + 1]);
  },
};

/** Values as JSON, in a column whose name ends in `_json`. `undefined` is null. */
export const jsonColumn = <T>(): ColumnForm<T> => ({
  type: new Utf8(),
  isNullable: true,
  suffix: '_json',
  write: (values) => textData(values.map((value) => (value === undefined ? undefined : JSON.stringify(value)))),
  read(column, row) {
    const text = textAt(column, row);
    return text === null ? undefined : JSON.parse(text);
  },
});

/** As `jsonColumn`, for objects that many rows share. Each is converted once in a batch, and nobody may change it. */
export function sharedJsonColumn<T extends object>(): ColumnForm<T> {
  const parsed = new WeakMap<Vector, Map<string, T>>();
  return {
    ...jsonColumn<T>(),
    write(values) {
      const texts = new Map(Array.from(new Set(values), (value) => [value, JSON.stringify(value)]));
      return textData(values.map((value) => texts.get(value)));
    },
    read(column, row) {
      const known = parsed.get(column) ?? parsed.set(column, new Map()).get(column)!;
      const text = textAt(column, row)!;
      return known.get(text) ?? known.set(text, JSON.parse(text)).get(text)!;
    },
  };
}

/** Defines the rows of an answer. Fields are in camel case in the code, and columns in snake case (`traceId`, `trace_id`). */
export function answerRows<C extends Readonly<Record<string, ColumnForm<unknown>>>>(forms: C): AnswerRows<RowOf<C>> {
  const columns = Object.entries(forms).map(([key, form]) => ({
    key,
    form,
    name: wireName(key) + (form.suffix ?? ''),
  }));
  const schema = new Schema(columns.map(({ name, form }) => new Field(name, form.type, form.isNullable)));
  return {
    encode(rows) {
      const written = columns.map(({ key, form }) => form.write(rows.map((row) => row[key])));
      return recordBatchOf(schema, written, rows.length);
    },
    parse(batch) {
      const found = columns.map(({ key, form, name }) => {
        const column = batch.getChild(name);
        if (column === null) throw new GrpcError(Status.INTERNAL, `invalid rows of a response: ${name} is missing`);
        return { key, form, column };
      });
      return Array.from({ length: batch.numRows }, (_, row) => {
        const values: Record<string, unknown> = {};
        for (const { key, form, column } of found) values[key] = form.read(column, row);
        return values as RowOf<C>;
      });
    },
  };
}

const referred = new WeakMap<readonly RecordBatch[], unknown>();

/** Returns an empty list of batches that stands for rows or a result within this process. Nobody may change these. */
export function referTo(value: unknown): RecordBatch[] {
  const batches: RecordBatch[] = [];
  referred.set(batches, value);
  return batches;
}

/** What a list of `referTo` stands for. Undefined for other lists. */
export const referredBy = <T>(batches: readonly RecordBatch[]): T | undefined => referred.get(batches) as T | undefined;

/** The rows of a whole answer. */
export const parseRows = <Row>(rows: Pick<AnswerRows<Row>, 'parse'>, batches: readonly RecordBatch[]): readonly Row[] =>
  referredBy<readonly Row[]>(batches) ?? batches.flatMap((batch) => rows.parse(batch));
