import { columnOf } from '@signaldb/client/columns';
import { arrowFormatOf, eventOf, messagesOf } from '@signaldb/component/wire';
import { recordBatchOf } from '@signaldb/flight';
import {
  type ArrowSettings,
  arrowBatchType,
  type Batch,
  type Emit,
  PermanentError,
  type StepContext,
} from '@signaldb/pipeline';
import { Event } from '@signaldb/proto/flowctl/arrow';
import {
  Binary,
  Field,
  Map_,
  type RecordBatch,
  Schema,
  Struct,
  TimestampMicrosecond,
  Uint32,
  Utf8,
} from 'apache-arrow';
import type { FileEngine } from '../files/file-engine.ts';

const entries = new Struct<{ key: Utf8; value: Utf8 }>([
  new Field('key', new Utf8(), false),
  new Field('value', new Utf8(), true),
]);

/** Events that aren't Arrow data, as rows. */
const eventSchema = new Schema([
  new Field('payload', new Binary(), true),
  new Field('schema_version', new Uint32(), true),
  new Field('timestamp', new TimestampMicrosecond('UTC'), true),
  new Field('metadata', new Map_(new Field('entries', entries, false)), true),
]);

/** Converts between the batches of a pipeline and the events of a component, as the step's `config.arrow` says. */
export class EventCodec {
  readonly #arrow: ArrowSettings;
  readonly #engine: FileEngine;
  readonly #meter: StepContext['meter'];
  readonly #isParquet: boolean;

  constructor(arrow: ArrowSettings, engine: FileEngine, meter: StepContext['meter']) {
    this.#meter = meter;
    this.#arrow = arrow;
    this.#engine = engine;
    this.#isParquet = arrow.inputFormat ? arrow.inputFormat === 'parquet' : arrow.format === 'parquet';
  }

  async encode(batch: Batch): Promise<Event[]> {
    const startMs = performance.now();
    const events = await this.#encode(batch);
    this.#meter.serialized(performance.now() - startMs);
    this.#meter.compressed({ encodedBytes: payloadBytes(events), plainBytes: batch.rows.data.byteLength });
    return events;
  }

  /** Events of one type keep their order. Those that aren't Arrow data share a batch. */
  async decode(events: readonly Event[], emit: Emit): Promise<void> {
    let startMs = performance.now();
    await this.#decode(events, async (batch) => {
      this.#meter.deserialized(performance.now() - startMs);
      await emit(batch);
      startMs = performance.now();
    });
  }

  async #encode({ eventType, rows }: Batch): Promise<Event[]> {
    const { inputFormat, compression } = this.#arrow;
    if (holdsEvents(eventType, rows) && inputFormat !== 'arrow_ipc' && inputFormat !== 'parquet')
      return eventsOfRows(eventType, rows);
    if (inputFormat === 'protobuf')
      throw new PermanentError(
        `input_format is protobuf, but ${eventType} is Arrow data. Correct it, or the step's inputs`,
      );
    if (inputFormat === 'json')
      return (await this.#engine.jsonLines(rows)).map((line) =>
        eventOf({ eventType, payload: Buffer.from(line), metadata: { 'flowctl.content_type': 'application/json' } }),
      );
    if (!this.#isParquet) {
      if (compression === 'brotli')
        throw new PermanentError('Arrow IPC has no brotli. Use lz4 or zstd, or format: parquet');
      return [eventOf({ eventType, batch: rows }, compression === 'none' ? undefined : compression)];
    }
    const described = eventOf({ eventType, batch: rows.slice(0, 0) });
    const numRows = BigInt(rows.numRows);
    return [
      Event.fromPartial({
        ...described,
        payload: await this.#engine.encodeParquet(rows, compression),
        arrowMetadata: { ...described.arrowMetadata, numRows, compressionCodec: compression ?? 'zstd' },
      }),
    ];
  }

  async #decode(events: readonly Event[], emit: Emit): Promise<void> {
    const { outputFormat } = this.#arrow;
    const isOpaque = (event: Event) => outputFormat === 'protobuf' || outputFormat === 'json' || !arrowFormatOf(event);
    const opaque: Event[] = [];
    for (const given of events) {
      const isDeclared = outputFormat === 'arrow_ipc' || outputFormat === 'parquet';
      const event = isDeclared ? Event.fromPartial({ ...given, arrowMetadata: {} }) : given;
      const eventType = event.eventType || arrowBatchType;
      if (isOpaque(event)) opaque.push(event);
      else if (arrowFormatOf(event) === 'parquet')
        await this.#engine.decodeParquet(event.payload, (rows) => emit({ eventType, rows }));
      else for (const { batch } of messagesOf(event)) if (batch) await emit({ eventType, rows: batch });
    }
    for (const [eventType, group] of Map.groupBy(opaque, (event) => event.eventType || arrowBatchType))
      await emit({ eventType, rows: rowsOfEvents(group) });
  }
}

export const payloadBytes = (events: readonly Event[]): number =>
  events.reduce((sum, { payload }) => sum + payload.length, 0);

function holdsEvents(eventType: string, { schema }: RecordBatch): boolean {
  const fits = ({ name, type }: Field) =>
    eventSchema.fields.some((field) => field.name === name && field.typeId === type.typeId);
  return !eventType.startsWith('arrow_data.') && schema.fields.every(fits) && schema.names.includes('payload');
}

function rowsOfEvents(events: readonly Event[]): RecordBatch {
  const values = [
    events.map(({ payload }) => payload),
    events.map(({ schemaVersion }) => schemaVersion),
    events.map(
      ({ timestamp: time }) =>
        time && BigInt.asIntN(64, time.seconds * 1_000_000n + BigInt(Math.floor(time.nanos / 1000))),
    ),
    events.map(({ metadata }) => metadata),
  ];
  const columns = eventSchema.fields.map(({ type, name }, i) => columnOf(values[i] ?? [], type, name));
  return recordBatchOf(eventSchema, columns, events.length);
}

function eventsOfRows(eventType: string, rows: RecordBatch): Event[] {
  const [payloads, versions, times, metadata] = eventSchema.names.map((name) => rows.getChild(name));
  return Array.from({ length: rows.numRows }, (_, row) => {
    const timeMs: number | undefined = times?.get(row) ?? undefined;
    const seconds = Math.floor((timeMs ?? 0) / 1000);
    return Event.fromPartial({
      eventType,
      payload: Buffer.from(payloads?.get(row) ?? []),
      schemaVersion: versions?.get(row) ?? 0,
      timestamp:
        timeMs === undefined
          ? undefined
          : { seconds: BigInt(seconds), nanos: Math.round((timeMs - seconds * 1000) * 1000) * 1000 },
      metadata: Object.fromEntries(metadata?.get(row) ?? []),
    });
  });
}
