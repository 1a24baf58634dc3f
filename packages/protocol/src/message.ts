import { GrpcError, Status } from '@signaldb/grpc';
import { z } from 'zod';
import { hasMoreValues } from './json-values.ts';

/** A JSON message between two services. Both sides use the same object, so that they can't disagree about a field. */
export interface Message<T> {
  /** @throws GrpcError if the value isn't valid, with the error that the receiver would report */
  encode(value: T): Uint8Array;
  /** @throws GrpcError that names the first invalid field */
  parse(bytes: Uint8Array): T;
  /**
   * Returns bytes that stand for the value within this process: for them, `parse` returns the value itself. So nothing has to be
   * encoded and checked. Absent for messages that aren't JSON.
   */
  refer?(value: T): Uint8Array;
}

/** What a {@link Message} carries. */
export type Content<M> = M extends Message<infer T> ? T : never;

export type DeepReadonly<T> = unknown extends T
  ? T
  : T extends string | number | bigint | boolean | null | undefined
    ? T
    : { readonly [K in keyof T]: DeepReadonly<T[K]> };

/** A message that asks for something. An invalid one is the caller's mistake: INVALID_ARGUMENT. */
export function requestMessage<S extends z.ZodType>(name: string, schema: S): Message<DeepReadonly<z.output<S>>> {
  return jsonMessage(name, schema, Status.INVALID_ARGUMENT);
}

const clientBytesMax = 16 << 20;
const clientValuesMax = 200_000;

/**
 * A request that users' programs send. Its size is limited: a list of numbers where texts are expected would take 200 times as
 * much memory as the request has bytes, because each of them is an error.
 */
export function clientMessage<S extends z.ZodType>(name: string, schema: S): Message<DeepReadonly<z.output<S>>> {
  return jsonMessage(name, schema, Status.INVALID_ARGUMENT, { bytes: clientBytesMax, values: clientValuesMax });
}

/** A message that answers a request. An invalid one is the answering service's mistake: INTERNAL. */
export function answerMessage<S extends z.ZodType>(name: string, schema: S): Message<DeepReadonly<z.output<S>>> {
  return jsonMessage(name, schema, Status.INTERNAL);
}

/** The request of an action that takes none: whatever the body is, it is ignored. */
export const emptyRequest: Message<object> = { encode: () => Buffer.from('{}'), parse: () => ({}) };

/** Bytes as they are. */
export const bytesMessage: Message<Uint8Array> = { encode: (bytes) => bytes, parse: (bytes) => bytes };

interface SizeLimits {
  readonly bytes: number;
  /** The number of texts, numbers, lists and so on. */
  readonly values: number;
}

const unlimited: SizeLimits = { bytes: Number.POSITIVE_INFINITY, values: Number.POSITIVE_INFINITY };

function jsonMessage<S extends z.ZodType>(
  name: string,
  schema: S,
  code: number,
  limits = unlimited,
): Message<DeepReadonly<z.output<S>>> {
  const checked = <T>(result: z.ZodSafeParseResult<T>): T => {
    if (result.success) return result.data;
    throw new GrpcError(code, `invalid ${name}: ${describeIssue(result.error.issues[0]!)}`);
  };
  const referred = new WeakMap<Uint8Array, DeepReadonly<z.output<S>>>();
  return {
    encode: (value) => Buffer.from(JSON.stringify(checked(z.safeEncode(schema, value as z.output<S>)))),
    refer(value) {
      const bytes = new Uint8Array(1); // Empty bytes would mean that there is no message.
      referred.set(bytes, value);
      return bytes;
    },
    parse(bytes) {
      const value = referred.get(bytes);
      if (value !== undefined) return value;
      if (bytes.length > limits.bytes)
        throw new GrpcError(code, `invalid ${name}: it has ${bytes.length} bytes, of at most ${limits.bytes}`);
      if (hasMoreValues(bytes, limits.values))
        throw new GrpcError(code, `invalid ${name}: it has more than ${limits.values} values`);
      let json: unknown;
      try {
        json = JSON.parse(decoder.decode(bytes));
      } catch (error) {
        throw new GrpcError(code, `invalid ${name}: it isn't JSON: ${(error as Error).message}`);
      }
      return checked(z.safeDecode(schema, json as z.input<S>)) as DeepReadonly<z.output<S>>;
    },
  };
}

const decoder = new TextDecoder('utf-8', { fatal: true });

function describeIssue({ path, message }: z.core.$ZodIssue): string {
  const what = message.replace(/^Invalid (?:input|option): /, '');
  return path.length === 0 ? what : `${path.map((part) => wireName(String(part))).join('.')}: ${what}`;
}

/** The name of a field in a message: `tableUuid` becomes `table_uuid`. */
export const wireName = (name: string): string => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** Any JSON object. (`z.record` would look at each key and value, for which the schemas below have their own checks.) */
const jsonObject = z.custom<Record<string, unknown>>((value) => kindOfJson(value) === 'object', {
  error: ({ input }) => `expected record, received ${kindOfJson(input)}`,
});

function kindOfJson(value: unknown): string {
  return value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
}

/**
 * The schema of a JSON object. Its fields are in camel case in the code and in snake case in the JSON (`tableUuid`, `table_uuid`). Fields
 * that aren't listed are ignored, so that a newer version may add some.
 */
export function fields<S extends z.ZodRawShape>(shape: S) {
  const names = Object.keys(shape).map((name) => [name, wireName(name)] as const);
  return z.codec(jsonObject, z.object(shape), {
    decode(json) {
      const value: Record<string, unknown> = {};
      for (const [name, wire] of names) if (Object.hasOwn(json, wire)) value[name] = json[wire];
      return value as z.input<z.ZodObject<S>>;
    },
    encode(value) {
      const json: Record<string, unknown> = {};
      for (const [name, wire] of names) json[wire] = value[name as keyof typeof value];
      return json;
    },
  });
}

/** Values of one of several kinds, each with its own schema; the field `kind` of the value names it. */
type Variant<V extends Readonly<Record<string, z.ZodType>>> = {
  [K in keyof V & string]: { readonly kind: K } & z.output<V[K]>;
}[keyof V & string];

/** The schema of a JSON object that has one of several forms, which its field `kind` names. */
export function variants<V extends Readonly<Record<string, z.ZodType>>>(schemas: V) {
  const kinds = Object.keys(schemas);
  const schemaOf = (kind: unknown) => (typeof kind === 'string' && kinds.includes(kind) ? schemas[kind] : undefined);
  return z.codec(jsonObject, z.custom<Variant<V>>(), {
    decode(json, context) {
      const { kind } = json;
      const schema = schemaOf(kind);
      if (!schema) {
        context.issues.push({
          code: 'custom',
          input: kind,
          path: ['kind'],
          message: `must be one of ${kinds.join(', ')}`,
        });
        return z.NEVER;
      }
      const { data, error } = z.safeDecode(schema, json);
      if (!error) return { ...(data as object), kind } as Variant<V>;
      context.issues.push(...error.issues.map((issue) => ({ ...issue, code: 'custom' as const, input: json })));
      return z.NEVER;
    },
    encode(value, context) {
      const { data, error } = z.safeEncode(schemas[value.kind]!, value);
      if (!error) return { kind: value.kind, ...(data as object) };
      context.issues.push(...error.issues.map((issue) => ({ ...issue, code: 'custom' as const, input: value })));
      return z.NEVER;
    },
  });
}
