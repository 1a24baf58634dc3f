import { GrpcError, Metadata, Status } from '@signaldb/grpc';

/** The codes of Arrow's status, with the numbers of its C++ library and their gRPC statuses. */
const codes = {
  OutOfMemory: { number: 1, status: Status.RESOURCE_EXHAUSTED },
  KeyError: { number: 2, status: Status.NOT_FOUND },
  TypeError: { number: 3, status: Status.INVALID_ARGUMENT },
  Invalid: { number: 4, status: Status.INVALID_ARGUMENT },
  IOError: { number: 5, status: Status.UNKNOWN },
  CapacityError: { number: 6, status: Status.RESOURCE_EXHAUSTED },
  IndexError: { number: 7, status: Status.OUT_OF_RANGE },
  Cancelled: { number: 8, status: Status.CANCELLED },
  UnknownError: { number: 9, status: Status.UNKNOWN },
  NotImplemented: { number: 10, status: Status.UNIMPLEMENTED },
  SerializationError: { number: 11, status: Status.INVALID_ARGUMENT },
  AlreadyExists: { number: 45, status: Status.ALREADY_EXISTS },
} as const;

/** Arrow's name for an error. pyarrow raises the exception of that name: `Invalid` becomes `ArrowInvalid`. */
export type ArrowStatusCode = keyof typeof codes;

export interface ArrowStatus {
  readonly code: ArrowStatusCode;
  readonly message: string;
  /** Additional text from the server's status. */
  readonly detail?: string;
  /** Bytes for the application, which pyarrow calls `extra_info`. In gRPC, this is a serialized `google.rpc.Status`. */
  readonly extraInfo?: Uint8Array;
}

const CODE_HEADER = 'x-arrow-status';
const MESSAGE_HEADER = 'x-arrow-status-message-bin';
const DETAIL_HEADER = 'x-arrow-status-detail-bin';
const EXTRA_HEADER = 'grpc-status-details-bin';
/** Clients refuse trailers of more than about 8 KiB, and `grpc-message` already contains the text. */
const MESSAGE_BYTES_MAX = 2048;

const codeNames = new Map<number, ArrowStatusCode>(
  Object.entries(codes).map(([name, { number }]) => [number, name as ArrowStatusCode]),
);

/** Arrow's code for each gRPC status. C++ clients use the same mapping if the server doesn't send a code. */
const fromGrpc: Readonly<Record<number, ArrowStatusCode>> = {
  [Status.CANCELLED]: 'Cancelled',
  [Status.UNKNOWN]: 'UnknownError',
  [Status.INVALID_ARGUMENT]: 'Invalid',
  [Status.DEADLINE_EXCEEDED]: 'IOError',
  [Status.NOT_FOUND]: 'KeyError',
  [Status.ALREADY_EXISTS]: 'AlreadyExists',
  [Status.PERMISSION_DENIED]: 'IOError',
  [Status.RESOURCE_EXHAUSTED]: 'CapacityError',
  [Status.FAILED_PRECONDITION]: 'Invalid',
  [Status.ABORTED]: 'IOError',
  [Status.OUT_OF_RANGE]: 'IndexError',
  [Status.UNIMPLEMENTED]: 'NotImplemented',
  [Status.INTERNAL]: 'IOError',
  [Status.UNAVAILABLE]: 'IOError',
  [Status.DATA_LOSS]: 'IOError',
  [Status.UNAUTHENTICATED]: 'IOError',
};

/**
 * Creates an error with Arrow's code: `arrowError({code: 'TypeError', message: '…'})` becomes a TypeError in pyarrow
 * too.
 */
export function arrowError({ code, message, detail, extraInfo }: ArrowStatus): GrpcError {
  const metadata = new Metadata({ [CODE_HEADER]: String(codes[code].number) });
  if (detail !== undefined) metadata.set(DETAIL_HEADER, Buffer.from(detail));
  if (extraInfo !== undefined) metadata.set(EXTRA_HEADER, extraInfo);
  return new GrpcError(codes[code].status, message, metadata);
}

/** Arrow's status of an error, from the headers that the server sent. Undefined if it sent none. */
export function arrowStatusOf(error: GrpcError): ArrowStatus | undefined {
  const { metadata } = error;
  const code = codeNames.get(Number(metadata?.get(CODE_HEADER)));
  if (!metadata || !code) return undefined;
  const detail = textOf(metadata.getBinary(DETAIL_HEADER));
  const extraInfo = metadata.getBinary(EXTRA_HEADER);
  return {
    code,
    message: textOf(metadata.getBinary(MESSAGE_HEADER)) ?? error.details,
    ...(detail !== undefined && { detail }),
    ...(extraInfo && { extraInfo }),
  };
}

/**
 * The trailers that give C++ clients, including pyarrow, the error with Arrow's code, in addition to the error's own
 * metadata. They match `ToGrpcStatus` in Arrow C++.
 */
export function arrowStatusTrailers(error: GrpcError): Metadata {
  const trailers = new Metadata();
  if (!error.metadata?.has(CODE_HEADER)) {
    trailers.set(CODE_HEADER, String(codes[fromGrpc[error.code] ?? 'UnknownError'].number));
  }
  const message = Buffer.from(error.details);
  if (message.length <= MESSAGE_BYTES_MAX && !error.metadata?.has(MESSAGE_HEADER))
    trailers.set(MESSAGE_HEADER, message);
  return trailers;
}

/**
 * Converts an error for the client. For many errors that Arrow has a code for, such as IndexError, C++ servers send
 * UNKNOWN. Arrow's code then determines the gRPC status.
 */
export function withArrowCode(error: GrpcError): GrpcError {
  if (error.code !== Status.UNKNOWN) return error;
  const status = arrowStatusOf(error);
  const code = status && codes[status.code].status;
  return code === undefined || code === Status.UNKNOWN
    ? error
    : new GrpcError(code, error.details, error.metadata, { cause: error.cause });
}

function textOf(bytes: Uint8Array | undefined): string | undefined {
  return bytes && Buffer.from(bytes).toString();
}
