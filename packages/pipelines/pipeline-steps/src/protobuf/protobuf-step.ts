import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { columnOf } from '@signaldb/client/columns';
import { recordBatchOf } from '@signaldb/flight';
import {
  arrowBatchType,
  type Batch,
  PermanentError,
  type Processor,
  type StepContext,
  type StepSpec,
} from '@signaldb/pipeline';
import { Binary, Field, Schema } from 'apache-arrow';
import protobuf from 'protobufjs';
import { type MessageColumn, messageColumns } from './message-columns.ts';

export interface ProtobufConfig {
  readonly proto_file: string;
  /** Default: the event type. */
  readonly message?: string | undefined;
}

interface Conversion {
  readonly type: protobuf.Type;
  readonly columns: readonly MessageColumn[];
  readonly schema: Schema;
}

/** The processor `protobuf`: a row for each event, a column for each field. Events that aren't valid become dead letters. */
export function protobufStep(step: StepSpec<ProtobufConfig>, context: StepContext): Processor {
  const { conversionMode, inputFormat = 'protobuf', outputFormat } = step.arrow;
  if (!['protobuf', 'json'].includes(inputFormat) || outputFormat === 'protobuf' || outputFormat === 'json')
    throw new PermanentError('it converts protobuf or json to Arrow. Correct input_format and output_format');
  const root = loadDefinitions(resolve(context.baseDir, step.config.proto_file));
  const conversions = new Map<string, Conversion>();

  function conversionOf(eventType: string): Conversion {
    const name = step.config.message ?? eventType;
    const known = conversions.get(name);
    if (known) return known;
    const type = root.lookup(name, [protobuf.Type]);
    if (!(type instanceof protobuf.Type))
      throw new PermanentError(
        `${step.config.proto_file} has no message ${name}. Add it, or set config.message or input_event_types`,
      );
    const columns = messageColumns(type, conversionMode === 'compatibility');
    const original = conversionMode === 'hybrid' ? [new Field('raw_payload', new Binary(), true)] : [];
    const conversion = { type, columns, schema: new Schema([...columns.map(({ field }) => field), ...original]) };
    conversions.set(name, conversion);
    return conversion;
  }

  function decode({ type, columns }: Conversion, payload: Uint8Array): unknown[] {
    const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
    const encoded = inputFormat === 'json' ? type.encode(type.fromObject(parseJson(type, bytes))).finish() : bytes;
    const message = type.decode(encoded);
    return [...columns.map((column) => column.valueOf(message)), payload];
  }

  for (const eventType of step.schemaMapping.keys()) conversionOf(eventType);
  return {
    async process({ eventType, rows }: Batch, emit) {
      const conversion = conversionOf(eventType);
      const payloads = rows.getChild('payload');
      if (!payloads || !/Binary/.test(String(payloads.type)))
        throw new PermanentError(`${eventType} has no binary column "payload", so it isn't a stream of events`);
      const startMs = performance.now();
      const decoded: unknown[][] = [];
      for (let row = 0; row < rows.numRows; row++) {
        try {
          decoded.push(decode(conversion, payloads.get(row)));
        } catch (error) {
          const reason = `the payload is no valid ${conversion.type.name}: ${(error as Error).message}`;
          await context.reject({ eventType, rows: rows.slice(row, row + 1) }, reason);
        }
      }
      if (decoded.length === 0) return;
      const { schema } = conversion;
      const columns = schema.fields.map(({ type, name }, i) =>
        columnOf(
          decoded.map((values) => values[i]),
          type,
          name,
        ),
      );
      context.meter.deserialized(performance.now() - startMs);
      await emit({
        eventType: step.schemaMapping.get(eventType) ?? arrowBatchType,
        rows: recordBatchOf(schema, columns, decoded.length),
      });
    },
  };
}

/** Reads protobuf's JSON form, in which names may be in camel case and times are text. */
function parseJson(type: protobuf.Type, bytes: Buffer): object {
  const messageOf = (of: protobuf.Type, json: unknown): object => {
    if (of.fullName === '.google.protobuf.Timestamp' && typeof json === 'string') {
      const nanos = Number((/\.(\d{1,9})/.exec(json)?.[1] ?? '').padEnd(9, '0'));
      return { seconds: String(BigInt(Math.floor(Date.parse(json) / 1000))), nanos };
    }
    if (typeof json !== 'object' || json === null || Array.isArray(json))
      throw new Error(`${of.name} must be an object`);
    const entries = of.fieldsArray.map(({ name, resolvedType, repeated, map, type: scalar }) => {
      const value = Reflect.get(json, name) ?? Reflect.get(json, protobuf.util.camelCase(name));
      const inner = (item: unknown) => {
        if (resolvedType instanceof protobuf.Type) return messageOf(resolvedType, item);
        if (!resolvedType && /(32|64)$/.test(scalar) && !/^-?\d+$/.test(String(item)))
          throw new Error(`${name} must be an integer`);
        return item;
      };
      if (value === undefined || value === null) return [name, undefined];
      if (map) return [name, Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inner(item)]))];
      return [name, repeated ? value.map(inner) : inner(value)];
    });
    return Object.fromEntries(entries);
  };
  return messageOf(type, JSON.parse(bytes.toString()));
}

/** Imports are looked for beside the importing file, and then in the folders above it. */
function loadDefinitions(path: string): protobuf.Root {
  const root = new protobuf.Root();
  root.resolvePath = (origin, target) => {
    for (let folder = dirname(origin); origin && folder !== dirname(folder); folder = dirname(folder))
      if (existsSync(join(folder, target))) return join(folder, target);
    return target;
  };
  try {
    root.loadSync(path, { keepCase: true }).resolveAll();
    return root;
  } catch (error) {
    throw new PermanentError(`config.proto_file ${path} can't be read: ${(error as Error).message}`);
  }
}
