// Measures reading spans by column: how fast each kind of column is decoded, and what reading a trace by its id costs.

import { parseArgs } from 'node:util';
import { type Column, openRowGroups, type RowGroup, rowGroupOfBatch, toRecordBatch } from '@signaldb/columns';
import { createSignalAppender, encodeTraces } from '@signaldb/otlp-rows';
import { bytesReader, createEncoder } from '@signaldb/parquet';
import { Cache } from '@signaldb/runtime/cache';
import { signalSideFiles } from '@signaldb/side-files';
import { openTraceFilter } from '@signaldb/side-files/trace-index';
import { encodeOptionsOf, signalTableOf } from '@signaldb/tables';
import type { RecordBatch } from 'apache-arrow';
import { makeTraceRequests } from './spans.ts';

const spansPerRequest = 500;

/** One column of each kind that spans have. */
const samples: Readonly<Record<string, string>> = {
  'text, few values': 'service_name',
  'text, many values': 'trace_id',
  'text, unique': 'span_id',
  'text, mostly null': 'span.http.route',
  'integers, few values': 'kind',
  'integers, unique': 'start_time',
  'floating numbers': 'span.app.order.amount',
  booleans: 'span.app.user.premium',
  'list of texts': 'span.app.products',
  'text in a list of structs': ['events', 'attributes', 'value'].join('\0'),
};

/** `npm run bench columns [-- --rows 65536 --rounds 30]` */
export async function main(args: string[]): Promise<void> {
  const options = { rows: { type: 'string', default: '65536' }, rounds: { type: 'string', default: '30' } } as const;
  const { values } = parseArgs({ args, options });
  const rounds = Number(values.rounds);
  const batch = makeBatch(Number(values.rows));
  const encoder = createEncoder({ workers: 0, sideFiles: signalSideFiles });
  const [file] = await encoder.encode([batch], encodeOptionsOf(signalTableOf('traces')!));
  const { bytes, sideFiles } = file!;
  console.log(
    `${batch.numRows} spans, ${batch.schema.fields.length} columns, ${(bytes.length / batch.numRows).toFixed(1)} bytes a span`,
  );

  console.log(`\nNanoseconds a row, the best of ${rounds} rounds`);
  console.log(`${''.padEnd(28)}   file, cold   file, warm        batch`);
  for (const [title, path] of Object.entries(samples)) {
    const open = async () => (await openRowGroups(bytesReader(bytes), { cache: newCache(), key: 'file' }))[0]!;
    const cold = await best(rounds, batch.numRows, open, (group) => scan(group, path));
    const warm = await best(rounds, batch.numRows, keptOpen(await open(), path), (group) => scan(group, path));
    const memory = await best(
      rounds,
      batch.numRows,
      async () => rowGroupOfBatch(batch),
      (group) => scan(group, path),
    );
    const cells = [cold, warm, memory].map((ns) => ns.toFixed(2).padStart(12));
    console.log(`${title.padEnd(28)} ${cells.join(' ')}`);
  }
  await readTrace(bytes, sideFiles!.traceFilter!, rounds);
}

const newCache = () => new Cache({ bytesMax: 1 << 30 });

function makeBatch(rows: number): RecordBatch {
  const appender = createSignalAppender({ signal: 'traces' });
  let lsn = 0;
  for (const request of makeTraceRequests({ requests: Math.floor(rows / spansPerRequest), spansPerRequest })) {
    appender.append(request, 'protobuf');
    appender.commit(++lsn);
  }
  return appender.seal()[0]!.batch;
}

/** Returns the same row group each time, with the column decoded. */
function keptOpen(group: RowGroup, path: string): () => Promise<RowGroup> {
  return async () => {
    await scan(group, path);
    return group;
  };
}

/** Fetches and decodes a column, and reads the code of each row, as a search does. */
async function scan(group: RowGroup, path: string): Promise<number> {
  const column = (await group.read([path])).get(path);
  if (!column) throw new Error(`the spans have no column ${path}`);
  return column.isIdentity ? column.values.count : countValues(column);
}

function countValues({ codes }: Column): number {
  let count = 0;
  for (let i = 0; i < codes.length; i++) if (codes[i] !== 0) count++;
  return count;
}

async function best(
  rounds: number,
  rows: number,
  open: () => Promise<RowGroup>,
  run: (group: RowGroup) => Promise<unknown>,
): Promise<number> {
  let least = Number.POSITIVE_INFINITY;
  for (let round = 0; round < rounds; round++) {
    const group = await open();
    const startedAt = performance.now();
    await run(group);
    least = Math.min(least, performance.now() - startedAt);
  }
  return (least * 1e6) / rows;
}

/** Reads one trace as the querier would, and counts how much of the file that takes. */
async function readTrace(bytes: Uint8Array, traceFilter: Uint8Array, rounds: number): Promise<void> {
  let reads = 0;
  let size = 0;
  const reader = {
    size: bytes.length,
    read: (start: number, end: number) => {
      reads++;
      size += end - start;
      return bytesReader(bytes).read(start, end);
    },
  };
  console.log('\nA trace by id, all columns, as OTLP');
  for (const gapBytesMax of [0, 16 << 10, 256 << 10]) {
    let least = Number.POSITIVE_INFINITY;
    for (let round = 0; round < rounds; round++) {
      const [group] = await openRowGroups(reader, { cache: newCache(), key: 'file', gapBytesMax });
      const ids = (await group!.readRows(['trace_id'], group!.rows >> 1, (group!.rows >> 1) + 1)).get('trace_id')!;
      const { rows } = openTraceFilter(traceFilter).lookup(textOf(ids))[0]!;
      [reads, size] = [0, 0];
      const startedAt = performance.now();
      const columns = await group!.readRows([...group!.leaves.keys()], rows!.from, rows!.to);
      encodeTraces([toRecordBatch(columns, rows!.to - rows!.from)], 'protobuf');
      least = Math.min(least, performance.now() - startedAt);
    }
    const share = ((100 * size) / bytes.length).toFixed(0);
    console.log(
      `gaps up to ${String(gapBytesMax >> 10).padStart(3)} KiB: ${String(reads).padStart(3)} reads, ${(size / 1024).toFixed(0).padStart(5)} KiB (${share} % of the file), ${least.toFixed(1)} ms`,
    );
  }
}

/** The text of a column's first row. */
function textOf({ values, codes }: Column): string {
  if (values.kind !== 'text') throw new Error(`text was expected, not ${values.kind}`);
  return values.bytes.toString('latin1', values.starts[codes[0]!], values.ends[codes[0]!]);
}
