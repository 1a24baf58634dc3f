// The fields of lines, for Logs Drilldown. Structured metadata comes from the columns, so none is missed. The fields
// within lines come from a sample, because all lines would have to be parsed whole.

import type { RowGroup } from '@signaldb/columns';
import {
  extractFields,
  type LogEntry,
  type LogQuery,
  type MetricQuery,
  mayChange,
  parseBytes,
  parseGoDuration,
  parseLogQuery,
} from '@signaldb/logql';
import { QueryError } from '@signaldb/query-kit/errors';
import { type LabelColumn, readLabel, readMetadata, readNames } from '../labels/index.ts';
import { evaluateMetric } from '../metric/evaluate-metric.ts';
import { type ScanOptions, scanLogs, searchLogs } from '../search/search-logs.ts';
import { codesIn } from '../select/rows.ts';
import { Run } from '../select/run.ts';

export interface FieldOptions extends ScanOptions {
  /** How many of the newest lines are parsed. */
  readonly lineLimit: number;
  /** The greatest number of fields, or of values. */
  readonly limit: number;
}

export interface DetectedField {
  readonly label: string;
  readonly type: 'string' | 'int' | 'float' | 'boolean' | 'duration' | 'bytes';
  readonly cardinality: number;
  /** Empty for structured metadata. */
  readonly parsers: readonly string[];
  readonly jsonPath: readonly string[] | undefined;
}

/** Beyond this, the values of a field aren't counted, and its column isn't read any further. */
const cardinalityMax = 1000;

interface Field {
  readonly values: Set<string>;
  readonly parsers: Set<string>;
  jsonPath?: readonly string[] | undefined;
}

/** The fields that were found, each with up to `valuesMax` values. */
class Fields {
  readonly byName = new Map<string, Field>();
  readonly #valuesMax: number;
  readonly #run: Run;

  constructor(valuesMax: number, options: ScanOptions) {
    this.#valuesMax = valuesMax;
    this.#run = new Run(options);
  }

  isFull(name: string): boolean {
    return (this.byName.get(name)?.values.size ?? 0) >= this.#valuesMax;
  }

  add(name: string, value: string): Field | undefined {
    if (value === '' || name.startsWith('__error')) return undefined;
    const field = this.byName.get(name) ?? { values: new Set(), parsers: new Set() };
    this.byName.set(name, field);
    if (!this.isFull(name) && !field.values.has(value)) {
      this.#run.addListItem(value.length >> 2);
      field.values.add(value);
    }
    return field;
  }

  addColumn(name: string, column: LabelColumn | undefined, rows: Uint32Array): void {
    if (column === undefined) return;
    for (const code of codesIn(column.codes, column.count, rows)) {
      this.add(name, column.text(code));
      if (this.isFull(name)) return;
    }
  }

  addEntry({ line, stream, metadata, parsed }: LogEntry): void {
    for (const [name, value] of metadata) this.add(name, value);
    const { parser, fields = [] } = extractFields(line) ?? {};
    const extracted = new Set<string>();
    for (const { name: key, value, path } of fields) {
      const name = stream.has(key) || metadata.has(key) ? `${key}_extracted` : key;
      extracted.add(name);
      const field = this.add(name, parsed.get(name) ?? value);
      field?.parsers.add(parser!);
      if (field) field.jsonPath ??= path;
    }
    // The query's own stages have set the others.
    for (const [name, value] of parsed)
      if (!extracted.has(name)) this.add(name, value)?.parsers.add(parser ?? 'logfmt');
  }
}

/** Whether the pipeline leaves structured metadata as it is stored. Parsers do. */
const keepsMetadata = ({ stages }: LogQuery, name: string): boolean =>
  !stages.some((stage) => ['drop', 'keep', 'label_format'].includes(stage.type) && mayChange(stage, name));

async function sampleFields(query: LogQuery, valuesMax: number, options: FieldOptions): Promise<Fields> {
  const fields = new Fields(valuesMax, options);
  for (const entry of await searchLogs(query, { ...options, limit: options.lineLimit, direction: 'backward' }))
    fields.addEntry(entry);
  return fields;
}

/** The fields of the lines that pass a query, sorted by name. */
export async function detectFields(query: LogQuery, options: FieldOptions): Promise<DetectedField[]> {
  const fields = await sampleFields(query, cardinalityMax, options);
  const isWanted = (name: string): boolean =>
    (fields.byName.has(name) ? !fields.isFull(name) : fields.byName.size < options.limit) && keepsMetadata(query, name);
  const namesIn = async (slice: RowGroup) => [...(await readNames(slice, options.signal)).metadata];
  const readAhead = async (slice: RowGroup) =>
    Promise.all((await namesIn(slice)).filter(isWanted).map((name) => readMetadata(slice, name, options.signal)));
  for await (const { slice, rows } of scanLogs(query, { ...options, readAhead, keepsDuplicates: true }))
    for (const name of await namesIn(slice))
      if (isWanted(name)) fields.addColumn(name, await readMetadata(slice, name, options.signal), rows);
  return [...fields.byName]
    .slice(0, options.limit)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([label, { values, parsers, jsonPath }]) => {
      return { label, type: typeOf([...values]), cardinality: values.size, parsers: [...parsers].sort(), jsonPath };
    });
}

const types: readonly (readonly [DetectedField['type'], (value: string) => boolean])[] = [
  ['int', (value) => /^[+-]?\d{1,19}$/.test(value)],
  ['float', (value) => /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d{1,3})?$/i.test(value)],
  ['boolean', (value) => /^(?:true|false)$/i.test(value)],
  ['duration', (value) => parseGoDuration(value) !== undefined],
  ['bytes', (value) => parseBytes(value) !== undefined],
];

/** The first type that all values have. */
const typeOf = (values: readonly string[]) => types.find(([, fits]) => values.every(fits))?.[0] ?? 'string';

/** The values of a field in all lines that pass a query, sorted. Of more than `limit`, some are returned. */
export async function detectFieldValues(query: LogQuery, name: string, options: FieldOptions): Promise<string[]> {
  const fields = await sampleFields(query, options.limit, options);
  const isParsed = (fields.byName.get(name)?.parsers.size ?? 0) > 0;
  let isStored = false;
  if (!isParsed && keepsMetadata(query, name)) {
    const readAhead = (slice: RowGroup) => readLabel(slice, name, options.signal);
    for await (const { slice, rows } of scanLogs(query, { ...options, readAhead, keepsDuplicates: true })) {
      const column = await readLabel(slice, name, options.signal);
      isStored ||= column !== undefined;
      fields.addColumn(name, column, rows);
      if (fields.isFull(name)) break;
    }
  }
  if (!isStored && !fields.isFull(name))
    for (const value of await parsedValues(query, name, options)) fields.add(name, value);
  return [...(fields.byName.get(name)?.values ?? [])].sort();
}

/** Counts the lines by the field, which extracts nothing else from them. Empty if there are too many values for that. */
async function parsedValues(query: LogQuery, name: string, options: FieldOptions): Promise<string[]> {
  const { stages } = parseLogQuery('{a="b"} | json | logfmt | drop __error__, __error_details__');
  // Logs Drilldown's queries have both parsers already.
  const parsers = query.stages.filter((stage) => 'extractions' in stage && stage.extractions.length === 0);
  const missing = stages.filter(({ type }) => !parsers.some((parser) => parser.type === type));
  const count: MetricQuery = {
    ...{ type: 'range', operator: 'count_over_time', parameter: undefined, unwrap: undefined, offsetNs: 0n },
    logs: { ...query, stages: [...query.stages, ...missing] },
    rangeNs: options.endNs - options.startNs,
    grouping: { without: false, names: [name] },
  };
  const instant = { startNs: options.endNs - 1n, endNs: options.endNs - 1n, stepNs: 0n };
  try {
    const { series } = await evaluateMetric(count, {
      ...options,
      ...instant,
      seriesMax: options.limit + 1,
      partial: true,
    });
    return series.map(({ labels }) => labels[1] ?? '');
  } catch (error) {
    if (error instanceof QueryError && error.code === 'LIMIT') return [];
    throw error;
  }
}
