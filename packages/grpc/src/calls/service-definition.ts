import type { Serialized } from '../wire/message-encoder.ts';
import type { ServerCall } from './server-call.ts';

/**
 * One method of a service. The code that ts-proto generates for `outputServices=grpc-js` has this form.
 * `requestDeserialize` gets a view whose memory isn't reused. `responseSerialize` may return several parts, which
 * aren't joined.
 */
export interface MethodDefinition<Request, Response> {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  requestDeserialize(bytes: Buffer): Request;
  /**
   * Returns how many bytes to leave free before a message that is assembled from several chunks, based on its first
   * bytes. This allows aligning the content in memory. Messages that arrive in one chunk aren't moved.
   */
  readonly requestPadding?: ((head: Uint8Array) => number) | undefined;
  /** The greatest size of a request message, if it is lower than the server's limit `receiveMessageBytesMax`. */
  readonly requestBytesMax?: number | undefined;
  /** Whether callers need no credentials in their headers. Such a call makes a client trusted only by `ServerCall.trust`. */
  readonly isOpen?: boolean | undefined;
  responseSerialize(response: Response): Serialized;
}

// biome-ignore lint/suspicious/noExplicitAny: only `any` allows methods with all request and response types
export type AnyMethod = MethodDefinition<any, any>;

/** A service: its methods, by the names of their handlers. */
export type ServiceDefinition = Readonly<Record<string, AnyMethod>>;

type RequestOf<M extends AnyMethod> = ReturnType<M['requestDeserialize']>;
type ResponseOf<M extends AnyMethod> = Parameters<M['responseSerialize']>[0];

/** The handler of a method. Its type depends on the kind of the call. */
export type Handler<M extends AnyMethod> = M['requestStream'] extends true
  ? M['responseStream'] extends true
    ? (requests: AsyncIterable<RequestOf<M>>, call: ServerCall) => AsyncIterable<ResponseOf<M>>
    : (requests: AsyncIterable<RequestOf<M>>, call: ServerCall) => Promise<ResponseOf<M>>
  : M['responseStream'] extends true
    ? (request: RequestOf<M>, call: ServerCall) => AsyncIterable<ResponseOf<M>>
    : (request: RequestOf<M>, call: ServerCall) => Promise<ResponseOf<M>> | ResponseOf<M>;

/** A handler for each method of a service. */
export type ServiceImplementation<D extends ServiceDefinition> = { readonly [K in keyof D]: Handler<D[K]> };
