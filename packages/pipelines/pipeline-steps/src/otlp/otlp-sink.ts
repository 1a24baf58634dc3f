import { encodeLogs, encodeMetrics, encodeTraces } from '@signaldb/otlp-rows';
import { type Batch, PermanentError, type Sink, type StepContext, type StepSpec } from '@signaldb/pipeline';
import { backoffMs, pause } from '@signaldb/runtime/async';
import { signals } from '@signaldb/tables';
import { DataType, type RecordBatch, type Schema, TimeUnit } from 'apache-arrow';
import protobuf from 'protobufjs/minimal.js';
import { grpcExporter, httpExporter } from './exporters.ts';
import type { OtlpSinkConfig } from './otlp-config.ts';

/** Receivers accept 4 MiB by default. */
const requestBytesMax = 3 << 20;
const requestTimeoutMs = 30_000;
/** After these, the pipeline starts again, so that its status shows the reason. */
const attemptsMax = 8;
const requiredColumns = { traces: ['trace_id', 'span_id', 'start_time'], logs: ['time'], metrics: ['name', 'time'] };

/** The sink `otlp`. It converts rows of a signal's table back to OTLP, and returns when the endpoint has accepted them. */
export function otlpSink({ config }: StepSpec<OtlpSinkConfig>, context: StepContext): Sink {
  const table = config.signal;
  const name = table === 'traces' || table === 'logs' ? table : 'metrics';
  const exporter = (config.protocol === 'grpc' ? grpcExporter : httpExporter)(config, signals[name].service);
  const { host } = new URL(config.endpoint);

  function checkSchema({ fields }: Schema): undefined {
    const missing = requiredColumns[name].filter((column) => !fields.some((field) => field.name === column));
    if (missing.length > 0)
      throw new PermanentError(`its input lacks ${missing.join(', ')}. Give it the columns of the table ${table}`);
    for (const { name: column, type } of fields)
      if (DataType.isTimestamp(type) && type.unit !== TimeUnit.NANOSECOND && column.endsWith('time'))
        throw new PermanentError(`the column ${column} must count nanoseconds. Convert it with epoch_ns()`);
  }

  function encode(batch: RecordBatch): Uint8Array {
    try {
      if (name === 'metrics') return encodeMetrics([{ table, batch }], 'protobuf');
      return name === 'traces' ? encodeTraces([batch], 'protobuf') : encodeLogs([batch], 'protobuf');
    } catch (error) {
      throw new PermanentError(`${(error as Error).message}. Give it the types of the table ${table}`);
    }
  }

  async function send({ eventType, rows }: Batch): Promise<void> {
    const sendHalves = async () => {
      await send({ eventType, rows: rows.slice(0, rows.numRows >> 1) });
      await send({ eventType, rows: rows.slice(rows.numRows >> 1) });
    };
    const request = encode(rows);
    if (request.length > requestBytesMax && rows.numRows > 1) return sendHalves();
    for (let attempt = 1; ; attempt++) {
      const result = await exporter.send(
        request,
        AbortSignal.any([context.signal, AbortSignal.timeout(requestTimeoutMs)]),
      );
      context.signal.throwIfAborted();
      if (result.outcome === 'accepted') {
        const partial = partialSuccessOf(result.response);
        if (partial) context.logger.warn({ ...partial }, 'the OTLP endpoint accepted only part of a request');
        return;
      }
      if (result.outcome === 'too large' && rows.numRows > 1) return sendHalves();
      const reason = `${host} didn't accept the rows: ${result.reason}`;
      if (result.outcome === 'invalid' || result.outcome === 'too large')
        return context.reject({ eventType, rows }, reason);
      if (result.outcome === 'refused' || attempt === attemptsMax) throw new Error(reason);
      await pause(Math.min(result.afterMs || backoffMs(attempt, { maxMs: 5000 }), 60_000), context.signal);
    }
  }

  return {
    describe: async (input) => checkSchema(input),
    async write(batch) {
      checkSchema(batch.rows.schema);
      if (batch.rows.numRows > 0) await send(batch);
    },
    close: async () => exporter.close?.(),
  };
}

/** `partial_success` of an answer. OTLP forbids sending such a request again, and doesn't say which items were rejected. */
function partialSuccessOf(response: Uint8Array): { rejected: number; reason: string } | undefined {
  try {
    const outer = protobuf.Reader.create(response);
    if (outer.uint32() !== 0x0a) return undefined;
    const reader = protobuf.Reader.create(outer.bytes());
    if (reader.uint32() !== 0x08) return undefined;
    const rejected = Number(reader.int64());
    return { rejected, reason: reader.pos < reader.len && reader.uint32() === 0x12 ? reader.string() : '' };
  } catch {
    return undefined;
  }
}
