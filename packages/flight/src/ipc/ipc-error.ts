import { GrpcError, Status } from '@signaldb/grpc/error';

export type IpcErrorReason =
  /** The bytes are inconsistent or violate the specification. */
  | 'MALFORMED'
  /** The data is valid, but its type, version or byte order isn't supported. */
  | 'UNSUPPORTED'
  /** The data may be valid, but exceeds a limit. */
  | 'LIMIT_EXCEEDED';

/** Received data can't be decoded. The message says what is wrong. Clients get INVALID_ARGUMENT. */
export class IpcError extends GrpcError {
  readonly reason: IpcErrorReason;

  constructor(reason: IpcErrorReason, message: string) {
    super(reason === 'LIMIT_EXCEEDED' ? Status.RESOURCE_EXHAUSTED : Status.INVALID_ARGUMENT, shortened(message));
    this.reason = reason;
  }
}

/**
 * Errors are sent in an HTTP/2 header, where a character may take 9 bytes. C++ accepts 8 KiB, and names may have any
 * length.
 */
const MESSAGE_CHARACTERS_MAX = 400;
const NAME_CHARACTERS_MAX = 80;

/** Quotes a received name for an error message. */
export function quoted(name: string): string {
  return JSON.stringify(name.length > NAME_CHARACTERS_MAX ? `${name.slice(0, NAME_CHARACTERS_MAX)}…` : name);
}

function shortened(message: string): string {
  if (message.length <= MESSAGE_CHARACTERS_MAX) return message;
  const half = MESSAGE_CHARACTERS_MAX / 2;
  return `${message.slice(0, half)} … ${message.slice(-half)}`;
}

export function malformed(message: string): IpcError {
  return new IpcError('MALFORMED', message);
}

export function unsupported(message: string): IpcError {
  return new IpcError('UNSUPPORTED', message);
}
