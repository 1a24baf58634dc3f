/** The type of a field or literal. `duration` is an integer of nanoseconds, which compares like any number. */
export type FieldType = 'string' | 'int' | 'float' | 'bool' | 'duration' | 'status' | 'kind';

/** The type of each built-in field. */
export const intrinsicTypes = {
  'span:duration': 'duration',
  'span:name': 'string',
  'span:kind': 'kind',
  'span:status': 'status',
  'span:statusMessage': 'string',
  'span:id': 'string',
  'span:parentID': 'string',
  'span:childCount': 'int',
  'trace:duration': 'duration',
  'trace:rootName': 'string',
  'trace:rootService': 'string',
  'trace:id': 'string',
  'event:name': 'string',
  'event:timeSinceStart': 'duration',
  'link:traceID': 'string',
  'link:spanID': 'string',
  'instrumentation:name': 'string',
  'instrumentation:version': 'string',
  nestedSetLeft: 'int',
  nestedSetRight: 'int',
  nestedSetParent: 'int',
} as const satisfies Record<string, FieldType>;

/** The built-in fields, by their scoped names (older names such as `duration` mean `span:duration`). */
export type Intrinsic = keyof typeof intrinsicTypes;

/**
 * The built-in fields that a span may lack: a root has no parent, a trace may have no root, and a span may have no
 * events or links. All others always have a value; texts that weren't sent are empty.
 */
export const optionalIntrinsics: ReadonlySet<Intrinsic> = new Set<Intrinsic>([
  'span:parentID',
  'trace:rootName',
  'trace:rootService',
  'event:name',
  'event:timeSinceStart',
  'link:traceID',
  'link:spanID',
]);

/** Fields that contain ids, with their number of hexadecimal digits. Users may omit leading zeros. */
export const idDigits: Readonly<Partial<Record<Intrinsic, number>>> = {
  'trace:id': 32,
  'span:id': 16,
  'span:parentID': 16,
  'link:traceID': 32,
  'link:spanID': 16,
};

/** The names that older queries use, without a scope. */
export const unscopedIntrinsics: ReadonlyMap<string, Intrinsic> = new Map<string, Intrinsic>([
  ['duration', 'span:duration'],
  ['name', 'span:name'],
  ['status', 'span:status'],
  ['statusMessage', 'span:statusMessage'],
  ['kind', 'span:kind'],
  ['rootName', 'trace:rootName'],
  ['rootService', 'trace:rootService'],
  ['rootServiceName', 'trace:rootService'],
  ['traceDuration', 'trace:duration'],
  ['childCount', 'span:childCount'],
  ['nestedSetLeft', 'nestedSetLeft'],
  ['nestedSetRight', 'nestedSetRight'],
  ['nestedSetParent', 'nestedSetParent'],
]);

/** OTLP's numbers of the span statuses. */
export const statusCodes = { unset: 0, ok: 1, error: 2 } as const;
export type StatusName = keyof typeof statusCodes;

/** OTLP's numbers of the span kinds. */
export const kindCodes = {
  unspecified: 0,
  internal: 1,
  server: 2,
  client: 3,
  producer: 4,
  consumer: 5,
} as const;
export type KindName = keyof typeof kindCodes;
