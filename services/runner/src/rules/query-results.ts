// The ticket of a rule's query in each language, and its result as samples.
import { labelsFrom } from '@signaldb/promql';
import { jsonOfColumn, metricsRows, parsePromqlResult, type Ticket } from '@signaldb/protocol';
import { classicName, type RuleQuery, type Sample, samplesOf } from '@signaldb/rules';
import { DataType, type Field, type RecordBatch } from 'apache-arrow';

const nsOf = (ms: number): bigint => BigInt(ms) * 1_000_000n;

/** With `steps`, a PromQL or LogQL query runs at regular times up to its `timeMs`. */
export function ticketOf(
  { language, expr: q, timeMs, rangeMs, isRepeated, view, rowsUntilMs }: RuleQuery,
  { tenant, limit }: { readonly tenant: string; readonly limit: number },
  steps?: { readonly startMs: number; readonly stepMs: number },
): Ticket {
  const { startMs = timeMs, stepMs } = steps ?? {};
  const end = nsOf(timeMs);
  switch (language) {
    case 'promql':
      return { kind: 'promql', tenant, q, startMs, endMs: timeMs, stepMs, limit, isRepeated, view };
    case 'logql': {
      const times = { start: nsOf(startMs), end, stepNs: nsOf(stepMs ?? 0) };
      return { kind: 'log_metrics', tenant, q, ...times, seriesMax: limit, isPartialAllowed: false };
    }
    case 'traceql':
      return { kind: 'metrics', tenant, q, start: nsOf(Math.max(0, timeMs - rangeMs)), end, limit, exemplars: 1 };
    case 'sql':
      return { kind: 'sql', tenant, sql: q, ruleTimeMs: timeMs, rowsUntilMs };
  }
}

function traceSamples(batch: RecordBatch): Sample[] {
  return metricsRows.parse(batch).flatMap(({ labels, samples: [value], exemplars }) => {
    const pairs = labels.map(({ key, value }) => {
      const [content = ''] = Object.values(value);
      return [classicName(key), typeof content === 'object' ? JSON.stringify(content) : String(content)] as const;
    });
    return value === undefined ? [] : [{ labels: labelsFrom(pairs), value, traceId: exemplars[0]?.traceId }];
  });
}

const rowCharsMax = 256 << 10;

const isNumeric = ({ type }: Field) => DataType.isInt(type) || DataType.isFloat(type) || DataType.isDecimal(type);

/** The column `value`, or the only numeric one. -1 if there is none. */
function valueColumnOf(fields: readonly Field[]): number {
  const named = fields.findIndex(({ name }) => name.toLowerCase() === 'value');
  if (named >= 0 && !isNumeric(fields[named]!))
    throw new Error(`the column "value" is ${fields[named]!.type}; cast it to a number, or rename it`);
  if (named >= 0) return named;
  const numeric = fields.filter(isNumeric).map(({ name }) => JSON.stringify(name));
  if (numeric.length > 1) throw new Error(`the columns ${numeric.join(', ')} are numeric; name one of them "value"`);
  return fields.findIndex(isNumeric);
}

/** A row is a sample, and its other columns are labels. A row whose value is NULL is left out. */
function rowSamples({ schema: { fields }, data, numRows }: RecordBatch): Sample[] {
  const valueColumn = valueColumnOf(fields);
  let rowChars = 0;
  const spend = (chars: number) => {
    rowChars += chars;
    if (rowChars > rowCharsMax)
      throw new Error(`a row has more than ${rowCharsMax} characters, and its columns are labels; select less`);
  };
  const columns = fields.map((field, i) => {
    const json = jsonOfColumn(data.children[i]!, field, spend);
    return (row: number): string => {
      const text = json(row);
      return text === 'null' ? '' : text.startsWith('"') ? JSON.parse(text) : text;
    };
  });
  const names = fields.map(({ name }) => classicName(name));
  const samples: Sample[] = [];
  for (let row = 0; row < numRows; row++) {
    rowChars = 0;
    const value = columns[valueColumn]?.(row) ?? '1';
    const pairs = names.map((name, i) => [name, i === valueColumn ? '' : columns[i]!(row)] as const);
    if (value !== '') samples.push({ labels: labelsFrom(pairs), value: Number(value) });
  }
  return samples;
}

/** Reads the result of `ticketOf` without steps. @throws Error if it doesn't have the form that a rule needs */
export function samplesIn(batches: readonly RecordBatch[], language: RuleQuery['language']): Sample[] {
  if (language === 'promql' || language === 'logql') return samplesOf(parsePromqlResult(batches));
  return batches.flatMap(language === 'sql' ? rowSamples : traceSamples);
}
