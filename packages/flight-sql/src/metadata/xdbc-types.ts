import {
  Nullable,
  Searchable,
  XdbcDataType,
  XdbcDatetimeSubcode,
} from '@signaldb/proto/arrow/flight/protocol/sql/flight_sql';
import type { Row } from './rows.ts';

/** An SQL type, as GetXdbcTypeInfo describes it. */
export interface SqlType {
  readonly name: string;
  readonly dataType: XdbcDataType;
  /** The greatest number of digits or characters. Absent if there is no limit. */
  readonly columnSize?: number;
  /** The character before and after a literal. */
  readonly quote?: string;
  readonly createParams?: readonly string[];
  readonly unsigned?: boolean;
  readonly scales?: readonly [minimum: number, maximum: number];
  readonly radix?: number;
  readonly datetimeSubcode?: XdbcDatetimeSubcode;
}

const integer = (name: string, dataType: XdbcDataType, columnSize: number): SqlType => ({
  name,
  dataType,
  columnSize,
  unsigned: false,
  scales: [0, 0],
  radix: 10,
});

const time = (name: string, dataType: XdbcDataType, columnSize: number, subcode: XdbcDatetimeSubcode): SqlType => ({
  name,
  dataType,
  columnSize,
  quote: "'",
  datetimeSubcode: subcode,
});

/** The types of a modern analytical engine. */
export const defaultSqlTypes: readonly SqlType[] = [
  { name: 'BOOLEAN', dataType: XdbcDataType.XDBC_BIT, columnSize: 1 },
  integer('TINYINT', XdbcDataType.XDBC_TINYINT, 3),
  integer('BIGINT', XdbcDataType.XDBC_BIGINT, 19),
  { name: 'BLOB', dataType: XdbcDataType.XDBC_VARBINARY, quote: "'" },
  {
    name: 'DECIMAL',
    dataType: XdbcDataType.XDBC_DECIMAL,
    columnSize: 38,
    createParams: ['precision', 'scale'],
    unsigned: false,
    scales: [0, 38],
    radix: 10,
  },
  integer('INTEGER', XdbcDataType.XDBC_INTEGER, 10),
  integer('SMALLINT', XdbcDataType.XDBC_SMALLINT, 5),
  { name: 'FLOAT', dataType: XdbcDataType.XDBC_REAL, columnSize: 24, unsigned: false, radix: 2 },
  { name: 'DOUBLE', dataType: XdbcDataType.XDBC_DOUBLE, columnSize: 53, unsigned: false, radix: 2 },
  { name: 'VARCHAR', dataType: XdbcDataType.XDBC_VARCHAR, quote: "'" },
  time('DATE', XdbcDataType.XDBC_DATE, 10, XdbcDatetimeSubcode.XDBC_SUBCODE_DATE),
  time('TIME', XdbcDataType.XDBC_TIME, 15, XdbcDatetimeSubcode.XDBC_SUBCODE_TIME),
  time('TIMESTAMP', XdbcDataType.XDBC_TIMESTAMP, 29, XdbcDatetimeSubcode.XDBC_SUBCODE_TIMESTAMP),
];

/** The rows of GetXdbcTypeInfo, ordered by data type. If a data type is given, only its types are returned. */
export function xdbcTypeRows(types: readonly SqlType[], dataType: number | undefined): Row[] {
  const found = types
    .filter((type) => dataType === undefined || type.dataType === dataType)
    .toSorted((a, b) => a.dataType - b.dataType);
  return found.map((type) => [
    type.name,
    type.dataType,
    type.columnSize,
    type.quote,
    type.quote,
    type.createParams,
    Nullable.NULLABILITY_NULLABLE,
    type.dataType === XdbcDataType.XDBC_VARCHAR,
    Searchable.SEARCHABLE_FULL,
    type.unsigned,
    type.scales?.[1] === 0,
    type.unsigned === undefined ? null : false,
    type.name,
    type.scales?.[0],
    type.scales?.[1],
    type.datetimeSubcode === undefined ? type.dataType : XdbcDataType.XDBC_DATETIME,
    type.datetimeSubcode,
    type.radix,
    null,
  ]);
}
