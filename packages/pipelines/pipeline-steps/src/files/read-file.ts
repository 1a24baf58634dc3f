import { open } from 'node:fs/promises';
import { quoteLiteral } from '@signaldb/duckdb';
import { PermanentError } from '@signaldb/pipeline';
import type { RecordBatch } from 'apache-arrow';
import { readArrowFile } from './arrow-file.ts';
import { type FileFormat, type FileSourceConfig, fileFormats } from './file-config.ts';
import { type FileEngine, parquetScan, pathLiteral } from './file-engine.ts';

const extensions: Readonly<Record<FileFormat, RegExp>> = {
  parquet: /\.(parquet|pq)$/i,
  arrow: /\.(arrows?|feather|ipc)$/i,
  jsonl: /\.(jsonl?|ndjson)(\.gz|\.zst)?$/i,
  csv: /\.[ct]sv(\.gz|\.zst)?$/i,
};

export const formatOfName = (path: string): FileFormat | undefined =>
  fileFormats.find((format) => extensions[format].test(path));

interface ReadOptions {
  readonly engine: FileEngine;
  readonly config: FileSourceConfig;
  /** The number of rows to leave out at the beginning. */
  readonly skip: number;
}

/** The rows of a file, always in the same order. */
export async function* readFileRows(path: string, { engine, config, skip }: ReadOptions): AsyncGenerator<RecordBatch> {
  const format = config.format ?? formatOfName(path);
  if (!format) throw new PermanentError(`its name shows no format. Set config.format to ${fileFormats.join(', ')}`);
  if (format !== 'arrow') {
    const scans = { parquet: parquetScan, jsonl: jsonScan, csv: csvScan };
    for await (const batch of engine.scan(await scans[format](path, config), { skip })) {
      if (format === 'csv' && !config.delimiter) refuseUnsplit(batch);
      if (format === 'csv' && config.header) refuseTitle(batch);
      yield batch;
    }
    return;
  }
  let left = skip;
  for await (const batch of readArrowFile(path)) {
    if (left < batch.numRows) yield left === 0 ? batch : batch.slice(left);
    left = Math.max(0, left - batch.numRows);
  }
}

/** If no delimiter gives all lines the same number of fields, DuckDB reads each line as one field. */
function refuseUnsplit(batch: RecordBatch): void {
  if (
    batch.numCols > 1 ||
    ![...batch.schema.names, ...(batch.getChildAt(0) ?? [])].some((text) => /[,;|\t]/.test(String(text)))
  )
    return;
  throw new PermanentError(
    'its lines have different numbers of fields. Correct them, or set config.skip_lines for a title, or config.delimiter if it has one column',
  );
}

/** A spreadsheet pads a title with empty fields, which DuckDB names by their numbers. */
function refuseTitle({ schema: { names } }: RecordBatch): void {
  const unnamed = names.filter(
    (name, i) => /^column\d+$/.test(String(name)) && Number(String(name).slice(6)) === i,
  ).length;
  if (unnamed > 1 && 2 * unnamed >= names.length)
    throw new PermanentError(
      'most fields of its header are empty. Set config.skip_lines to the number of lines above the names',
    );
}

/** Types are found from the whole file. Only ISO dates are recognized, since 01/02/2024 has two meanings. */
function textOptions({ date_format = '%Y-%m-%d', timestamp_format }: FileSourceConfig): string[] {
  return [
    'hive_partitioning = false',
    'sample_size = -1',
    `dateformat = ${quoteLiteral(date_format)}`,
    `timestampformat = ${timestamp_format ? quoteLiteral(timestamp_format) : "'iso'"}`,
  ];
}

const typesOf = (columns: FileSourceConfig['columns']): string =>
  `{${Object.entries(columns).map(([name, type]) => `${quoteLiteral(name)}: ${quoteLiteral(type)}`)}}`;

function jsonScan(path: string, config: FileSourceConfig): string {
  const options = [
    ...textOptions(config),
    'records = true',
    'map_inference_threshold = -1',
    `maximum_object_size = ${4 << 20}`,
  ];
  if (Object.keys(config.columns).length > 0) options.push(`columns = ${typesOf(config.columns)}`);
  return `read_json(${pathLiteral(path)}, ${options.join(', ')})`;
}

async function csvScan(path: string, config: FileSourceConfig): Promise<string> {
  const { columns, delimiter, header, skip_lines, decimal_separator } = config;
  // Without `skip` and `comment`, DuckDB would leave out lines that it takes for titles or comments.
  const options = [
    ...textOptions(config),
    `header = ${header}`,
    `skip = ${skip_lines}`,
    "comment = ''",
    `buffer_size = ${4 << 20}`,
    `quote = '"'`,
    `decimal_separator = ${quoteLiteral(decimal_separator)}`,
    `encoding = ${quoteLiteral(config.encoding ?? (await encodingOf(path)))}`,
    "auto_type_candidates = ['BOOLEAN', 'BIGINT', 'DOUBLE', 'DATE', 'TIMESTAMP', 'TIMESTAMPTZ', 'VARCHAR']",
  ];
  if (delimiter) options.push(`delim = ${quoteLiteral(delimiter)}`);
  if (Object.keys(columns).length > 0) options.push(`types = ${typesOf(columns)}`);
  return `read_csv(${pathLiteral(path)}, ${options.join(', ')})`;
}

async function encodingOf(path: string): Promise<string> {
  await using file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(2), 0, 2, 0);
  return buffer.readUint16LE() === 0xfeff ? 'utf-16' : 'utf-8';
}
