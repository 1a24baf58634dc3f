// The time and memory for parsing users' text must not grow faster than the text.

import { DuckDbError } from '@signaldb/duckdb';
import { GrpcError } from '@signaldb/grpc';
import { ParseError } from '@signaldb/query-kit/errors';
import { parserLimits } from '@signaldb/query-kit/syntax';
import { parseMetricsQuery, parseSearch, parseUnfinished } from '@signaldb/traceql';
import type { Random } from '../../../packages/flight/src/testing/mutate.ts';
import { statementStarts, withoutComments } from '../../../packages/query/duckdb/src/syntax/sql-tokens.ts';
import { querierConfig, withMemory } from '../../../services/querier/src/config.ts';
import { nearestName } from '../../../services/querier/src/sql/errors/nearest-name.ts';
import { sqlError } from '../../../services/querier/src/sql/errors/sql-errors.ts';
import { checkStatement } from '../../../services/querier/src/sql/statement/check-statement.ts';
import { parseWrite } from '../../../services/querier/src/sql/write/write-statement.ts';
import { parseTag } from '../../../services/querier/src/traces/tags/tag.ts';
import { wholeTableOf } from '../../../services/router/src/flight/whole-table.ts';
import { duration, wholeNumber } from '../../../services/router/src/http/params.ts';
import { logfmt, tagName, timeRange, traceId } from '../../../services/router/src/tempo/params.ts';
import { pick, repetitive } from './fragments.ts';

interface Reader {
  readonly name: string;
  /** The longest text that can reach the parser, in UTF-16 units. */
  readonly lengthMax: number;
  readonly read: (text: string) => unknown;
}

const config = withMemory(querierConfig.parse({}));
const sqlLength = config.sqlTextBytesMax;
/** Node.js limits the length of headers. A gRPC message may be longer. */
const urlLength = 16_384;
const messageLength = 1 << 20;
/** The length of the query around a regular expression. */
const around = 20;
const notSelect = new DuckDbError('Statement', 'Only SELECT statements can be serialized to json!');

const readers: readonly Reader[] = [
  { name: 'SQL: statements', lengthMax: sqlLength, read: statementStarts },
  { name: 'SQL: blanks', lengthMax: sqlLength, read: withoutComments },
  { name: 'SQL: writes', lengthMax: sqlLength, read: parseWrite },
  {
    name: 'SQL: check without DuckDB',
    lengthMax: sqlLength,
    read: (text) =>
      checkStatement(text, {
        tenant: 't',
        tablesMax: 1,
        tables: async () => [],
        viewNames: async () => [],
        viewQuery: () => Promise.reject(new Error('there are no views')),
        parse: () => Promise.reject(notSelect),
      }),
  },
  {
    name: 'SQL: errors',
    lengthMax: sqlLength,
    read: (sql) => sqlError(new DuckDbError('Conversion', `Could not convert parameter ${sql}`), config, { sql }),
  },
  {
    name: 'SQL: missing name',
    lengthMax: sqlLength,
    read: (text) => nearestName(text.slice(text.length / 2), [text.slice(0, text.length / 2)]),
  },
  { name: 'SQL: whole table', lengthMax: messageLength, read: wholeTableOf },
  { name: 'TraceQL: search', lengthMax: parserLimits.lengthMax, read: parseSearch },
  { name: 'TraceQL: metrics', lengthMax: parserLimits.lengthMax, read: parseMetricsQuery },
  { name: 'TraceQL: unfinished', lengthMax: parserLimits.lengthMax, read: parseUnfinished },
  {
    name: 'TraceQL: regular expression',
    lengthMax: parserLimits.lengthMax,
    read: (text) => parseSearch(`{ name =~ \`${text.replaceAll('`', '').slice(0, -around)}\` }`),
  },
  { name: 'TraceQL: tag', lengthMax: urlLength, read: parseTag },
  { name: 'HTTP: tags', lengthMax: messageLength, read: logfmt },
  { name: 'HTTP: duration', lengthMax: urlLength, read: (text) => duration({ text }, 'text') },
  {
    name: 'HTTP: number',
    lengthMax: urlLength,
    read: (text) => wholeNumber({ text }, 'text', { min: 0, max: 9, default: 1 }),
  },
  { name: 'HTTP: times', lengthMax: urlLength, read: (start) => timeRange({ start }) },
  { name: 'HTTP: trace id', lengthMax: urlLength, read: traceId },
  { name: 'HTTP: tag', lengthMax: urlLength, read: tagName },
];

export interface CostCase {
  readonly reader: Reader;
  readonly text: string;
}

export function costCaseOf(random: Random): CostCase {
  const reader = pick(random, readers);
  return { reader, text: repetitive(random, reader.lengthMax).slice(0, reader.lengthMax) };
}

const limits = { nsPerByte: 2500, ms: 20, bytesPerByte: 2000, bytes: 32 << 20 };
const triesMax = 5;

/**
 * Returns whether the text was refused. Throws an Error if parsing takes too much time or memory, or fails
 * unexpectedly.
 */
export async function tryCost({ reader, text }: CostCase): Promise<boolean> {
  const length = Buffer.byteLength(text);
  const msMax = limits.ms + (limits.nsPerByte * length) / 1e6;
  const bytesMax = limits.bytes + limits.bytesPerByte * length;
  let best = { ms: Number.POSITIVE_INFINITY, bytes: 0, isRefused: false };
  // Code that isn't compiled yet is slower, so a slow case is repeated before it counts.
  for (let tries = 0; tries < triesMax && best.ms > msMax; tries++) {
    const [began, before] = [process.threadCpuUsage(), process.memoryUsage().heapUsed];
    const isRefused = await isRefusing(() => reader.read(text));
    const { user, system } = process.threadCpuUsage(began);
    const ms = (user + system) / 1000;
    if (ms < best.ms) best = { ms, bytes: process.memoryUsage().heapUsed - before, isRefused };
  }
  if (best.ms > msMax) throw new Error(`${reader.name}: ${length} bytes took ${best.ms.toFixed(0)} ms of CPU time`);
  if (best.bytes > bytesMax) throw new Error(`${reader.name}: ${length} bytes took ${best.bytes} bytes of memory`);
  return best.isRefused;
}

async function isRefusing(read: () => unknown): Promise<boolean> {
  try {
    await read();
    return false;
  } catch (error) {
    if (error instanceof GrpcError || error instanceof ParseError || error instanceof DuckDbError) return true;
    throw error;
  }
}
