// The structs of Parquet's metadata
// (https://github.com/apache/parquet-format/blob/master/src/main/thrift/parquet.thrift), as tables for the Thrift
// codec.
import { struct, type ThriftStruct, type ValueOf } from './thrift.ts';

export const PhysicalType = {
  BOOLEAN: 0,
  INT32: 1,
  INT64: 2,
  INT96: 3,
  FLOAT: 4,
  DOUBLE: 5,
  BYTE_ARRAY: 6,
  FIXED_LEN_BYTE_ARRAY: 7,
} as const;
export const Repetition = { REQUIRED: 0, OPTIONAL: 1, REPEATED: 2 } as const;
export const ConvertedType = {
  UTF8: 0,
  MAP: 1,
  MAP_KEY_VALUE: 2,
  LIST: 3,
  DECIMAL: 5,
  DATE: 6,
  TIME_MILLIS: 7,
  TIME_MICROS: 8,
  TIMESTAMP_MILLIS: 9,
  TIMESTAMP_MICROS: 10,
} as const;
export const Encoding = {
  PLAIN: 0,
  PLAIN_DICTIONARY: 2,
  RLE: 3,
  BIT_PACKED: 4,
  DELTA_BINARY_PACKED: 5,
  DELTA_LENGTH_BYTE_ARRAY: 6,
  DELTA_BYTE_ARRAY: 7,
  RLE_DICTIONARY: 8,
  BYTE_STREAM_SPLIT: 9,
} as const;
export const Codec = { UNCOMPRESSED: 0, SNAPPY: 1, GZIP: 2, LZO: 3, BROTLI: 4, LZ4: 5, ZSTD: 6, LZ4_RAW: 7 } as const;
export const PageType = { DATA_PAGE: 0, INDEX_PAGE: 1, DICTIONARY_PAGE: 2, DATA_PAGE_V2: 3 } as const;

/** In the metadata of one column chunk, this key says that no row of the row group repeats another one. */
export const distinctRowsKey = 'signaldb.distinct-rows';
/** The value of that key. A mark without it may rest on attributes that queries don't compare. */
export const distinctRowsVersion = '2';

const empty = struct({});
const timeUnit = struct({ 1: ['MILLIS?', empty], 2: ['MICROS?', empty], 3: ['NANOS?', empty] });
const time = struct({ 1: ['isAdjustedToUTC', 'bool'], 2: ['unit', timeUnit] });
/** A Thrift union: exactly one member is set. */
const logicalType = struct({
  1: ['STRING?', empty],
  2: ['MAP?', empty],
  3: ['LIST?', empty],
  4: ['ENUM?', empty],
  5: ['DECIMAL?', struct({ 1: ['scale', 'i32'], 2: ['precision', 'i32'] })],
  6: ['DATE?', empty],
  7: ['TIME?', time],
  8: ['TIMESTAMP?', time],
  10: ['INTEGER?', struct({ 1: ['bitWidth', 'i8'], 2: ['isSigned', 'bool'] })],
  11: ['UNKNOWN?', empty],
  12: ['JSON?', empty],
  13: ['BSON?', empty],
  14: ['UUID?', empty],
  15: ['FLOAT16?', empty],
});

export type SchemaElement = ValueOf<typeof schemaElementType>;
export const schemaElementType = struct({
  1: ['type?', 'i32'],
  2: ['type_length?', 'i32'],
  3: ['repetition_type?', 'i32'],
  4: ['name', 'string'],
  5: ['num_children?', 'i32'],
  6: ['converted_type?', 'i32'],
  7: ['scale?', 'i32'],
  8: ['precision?', 'i32'],
  9: ['field_id?', 'i32'],
  10: ['logicalType?', logicalType],
});

export type Statistics = ValueOf<typeof statistics>;
const statistics = struct({
  1: ['max?', 'binary'],
  2: ['min?', 'binary'],
  3: ['null_count?', 'i64'],
  4: ['distinct_count?', 'i64'],
  5: ['max_value?', 'binary'],
  6: ['min_value?', 'binary'],
  7: ['is_max_value_exact?', 'bool'],
  8: ['is_min_value_exact?', 'bool'],
});

export const keyValue = struct({ 1: ['key', 'string'], 2: ['value?', 'string'] });

export type PageEncodingStats = ValueOf<typeof pageEncodingStats>;
const pageEncodingStats = struct({ 1: ['page_type', 'i32'], 2: ['encoding', 'i32'], 3: ['count', 'i32'] });

export type ColumnMetaData = ValueOf<typeof columnMetaData>;
const columnMetaData = struct({
  1: ['type', 'i32'],
  2: ['encodings', { list: 'i32' }],
  3: ['path_in_schema', { list: 'string' }],
  4: ['codec', 'i32'],
  5: ['num_values', 'i64'],
  6: ['total_uncompressed_size', 'i64'],
  7: ['total_compressed_size', 'i64'],
  8: ['key_value_metadata?', { list: keyValue }],
  9: ['data_page_offset', 'i64'],
  10: ['index_page_offset?', 'i64'],
  11: ['dictionary_page_offset?', 'i64'],
  12: ['statistics?', statistics],
  13: ['encoding_stats?', { list: pageEncodingStats }],
  14: ['bloom_filter_offset?', 'i64'],
  15: ['bloom_filter_length?', 'i32'],
});

export type ColumnChunk = ValueOf<typeof columnChunk>;
const columnChunk = struct({
  1: ['file_path?', 'string'],
  2: ['file_offset', 'i64'],
  3: ['meta_data', columnMetaData],
  4: ['offset_index_offset?', 'i64'],
  5: ['offset_index_length?', 'i32'],
  6: ['column_index_offset?', 'i64'],
  7: ['column_index_length?', 'i32'],
});

const sortingColumn = struct({ 1: ['column_idx', 'i32'], 2: ['descending', 'bool'], 3: ['nulls_first', 'bool'] });

export type RowGroup = ValueOf<typeof rowGroup>;
const rowGroup = struct({
  1: ['columns', { list: columnChunk }],
  2: ['total_byte_size', 'i64'],
  3: ['num_rows', 'i64'],
  4: ['sorting_columns?', { list: sortingColumn }],
  5: ['file_offset?', 'i64'],
  6: ['total_compressed_size?', 'i64'],
  7: ['ordinal?', 'i16'],
});

export type FileMetaData = ValueOf<typeof fileMetaDataType>;
export const fileMetaDataType = struct({
  1: ['version', 'i32'],
  2: ['schema', { list: schemaElementType }],
  3: ['num_rows', 'i64'],
  4: ['row_groups', { list: rowGroup }],
  5: ['key_value_metadata?', { list: keyValue }],
  6: ['created_by?', 'string'],
  7: ['column_orders?', { list: struct({ 1: ['TYPE_ORDER?', empty] }) }],
});

const withFields = <T>(
  { fields }: ThriftStruct<T>,
  ids: readonly number[],
  others: ThriftStruct['fields'] = {},
): ThriftStruct<T> => ({
  fields: { ...Object.fromEntries(ids.map((id) => [id, fields[id]!])), ...others },
});

/** Reads only the schema of a footer. */
export const footerSchemaType: typeof fileMetaDataType = { ...withFields(fileMetaDataType, [2]), lastField: 2 };

/** Reads a footer without its schema and its properties, and with only some leaves' chunks. */
export const footerTypeOf = (kept: readonly boolean[]): typeof fileMetaDataType =>
  withFields(fileMetaDataType, [1, 3, 6, 7], {
    4: ['row_groups', { list: withFields(rowGroup, [2, 3], { 1: ['columns', { list: columnChunk, kept }] }) }],
  });

const dataPageHeader = struct({
  1: ['num_values', 'i32'],
  2: ['encoding', 'i32'],
  3: ['definition_level_encoding', 'i32'],
  4: ['repetition_level_encoding', 'i32'],
});
const dataPageHeaderV2 = struct({
  1: ['num_values', 'i32'],
  2: ['num_nulls', 'i32'],
  3: ['num_rows', 'i32'],
  4: ['encoding', 'i32'],
  5: ['definition_levels_byte_length', 'i32'],
  6: ['repetition_levels_byte_length', 'i32'],
  7: ['is_compressed?', 'bool'], // Default true.
});
const dictionaryPageHeader = struct({ 1: ['num_values', 'i32'], 2: ['encoding', 'i32'], 3: ['is_sorted?', 'bool'] });

export type PageHeader = ValueOf<typeof pageHeaderType>;
export const pageHeaderType = struct({
  1: ['type', 'i32'],
  2: ['uncompressed_page_size', 'i32'],
  3: ['compressed_page_size', 'i32'],
  4: ['crc?', 'i32'],
  5: ['data_page_header?', dataPageHeader],
  7: ['dictionary_page_header?', dictionaryPageHeader],
  8: ['data_page_header_v2?', dataPageHeaderV2],
});

/** The position of a data page: https://github.com/apache/parquet-format/blob/master/PageIndex.md. */
export type PageLocation = ValueOf<typeof pageLocation>;
const pageLocation = struct({
  1: ['offset', 'i64'],
  2: ['compressed_page_size', 'i32'], // Includes the header.
  3: ['first_row_index', 'i64'], // Counts from the first row of the row group.
});

export const offsetIndexType = struct({ 1: ['page_locations', { list: pageLocation }] });
