// Dead letters: rows that a step has rejected, in the form in which they are stored.
import { decodeIpcStream, encodeIpcStream, recordBatchOf } from '@signaldb/flight';
import {
  Binary,
  Field,
  Int64,
  type RecordBatch,
  Schema,
  TimestampMicrosecond,
  Utf8,
  vectorFromArray,
} from 'apache-arrow';
import type { Batch } from '../spec/step.ts';
import { jsonTexts, sliceRows } from './rows.ts';

const text = (name: string) => new Field(name, new Utf8(), true);

/** One letter has one row: as JSON in `row` for people, and as an Arrow stream in `payload` for the replay. */
const letterSchema = new Schema([
  new Field('failed_at', new TimestampMicrosecond('UTC'), true),
  ...['pipeline', 'step', 'reason', 'row', 'event_type', 'pipeline_id'].map(text),
  new Field('round', new Int64(), true),
  new Field('payload', new Binary(), true),
]);

export interface Rejection {
  readonly batch: Batch;
  readonly step: string;
  readonly reason: string;
}

const lettersAtOnce = 256;

export function* lettersOf(
  { batch, step, reason }: Rejection,
  { pipeline, pipelineId, round }: { readonly pipeline: string; readonly pipelineId: string; readonly round: number },
): Generator<RecordBatch> {
  const shared = { pipeline, step, event_type: batch.eventType, pipeline_id: pipelineId, round: BigInt(round) };
  for (let first = 0; first < batch.rows.numRows; first += lettersAtOnce) {
    const rows = sliceRows(batch.rows, first, lettersAtOnce);
    const letters = jsonTexts(rows, { hasNulls: false }).map((row, i): Record<string, unknown> => {
      const payload = Buffer.concat(encodeIpcStream({ schema: rows.schema, batches: [sliceRows(rows, i, 1)] }));
      return { ...shared, row, payload, failed_at: Date.now(), reason: reason.slice(0, 2000) };
    });
    const valuesOf = (name: string) => letters.map((letter) => letter[name]);
    const columns = letterSchema.fields.map(({ name, type }) => vectorFromArray(valuesOf(name), type).data[0]!);
    yield recordBatchOf(letterSchema, columns, letters.length);
  }
}

export function* rejectionsOf(letters: RecordBatch): Generator<Rejection> {
  for (const { step, reason, event_type: eventType, payload } of letters) {
    // The copy is aligned, as Arrow's buffers have to be.
    for (const rows of decodeIpcStream(new Uint8Array(payload)).batches)
      yield { step, reason, batch: { eventType, rows } };
  }
}
