import type { X509Certificate } from 'node:crypto';
import type { Metadata } from '@signaldb/grpc';
import type { Schema } from 'apache-arrow';
import type { Principal } from './auth/principal.ts';
import type { FlightDescriptor } from './descriptor.ts';
import type { FlightInfo, PollInfo } from './flight-info.ts';
import type { FlightMessage } from './flight-message.ts';
import type { TraceParent } from './middleware/trace-parent.ts';

/** One message of a handshake. */
export interface HandshakeMessage {
  readonly protocolVersion?: number;
  readonly payload: Uint8Array;
}

export interface FlightAction {
  readonly type: string;
  readonly body: Uint8Array;
}

export interface FlightActionType {
  readonly type: string;
  readonly description: string;
}

/** The context of a call, as its service sees it. */
export interface CallContext {
  /** The headers of the request, with keys in lower case. */
  readonly metadata: Metadata;
  /** Aborted when the client cancels, its deadline passes or the connection is lost. */
  readonly signal: AbortSignal;
  readonly deadline?: Date;
  /** The caller's address, or `inproc` for calls in the same process. */
  readonly peer: string;
  /** Headers that are sent with the first message of the answer. */
  readonly responseHeaders: Metadata;
  readonly transport: 'inproc' | 'grpc';
  /** The caller, as determined by `withAuthentication`. Absent without authentication. */
  readonly principal?: Principal;
  /** The span of this call if `serviceTracing` is used. `traceHeaders` passes it on to other services. */
  readonly trace?: TraceParent;
  /** The client's TLS certificate, if it sent one that was signed by the server's `ca`. */
  readonly peerCertificate?: X509Certificate;
  /** Call this when the request has proved that its sender may make it. See the option `isOpen` of `addFlightService`. */
  readonly trust?: () => void;
  /** Calls `check` every second while a call over the network is open. If it throws, the call ends with that error. */
  readonly recheck?: (check: () => void) => void;
}

/**
 * Flight's ten calls. Implement those that the service supports; the others return UNIMPLEMENTED. Throw a `GrpcError`
 * to return an error; anything else becomes UNKNOWN.
 * https://arrow.apache.org/docs/format/Flight.html#rpc-methods-and-request-patterns
 */
export interface FlightService {
  handshake(requests: AsyncIterable<HandshakeMessage>, context: CallContext): AsyncIterable<HandshakeMessage>;
  listFlights(criteria: Uint8Array, context: CallContext): AsyncIterable<FlightInfo>;
  getFlightInfo(descriptor: FlightDescriptor, context: CallContext): Promise<FlightInfo>;
  pollFlightInfo(descriptor: FlightDescriptor, context: CallContext): Promise<PollInfo>;
  getSchema(descriptor: FlightDescriptor, context: CallContext): Promise<Schema>;
  doGet(ticket: Uint8Array, context: CallContext): AsyncIterable<FlightMessage>;
  /** Yields the `app_metadata` of each PutResult. */
  doPut(messages: AsyncIterable<FlightMessage>, context: CallContext): AsyncIterable<Uint8Array>;
  doExchange(messages: AsyncIterable<FlightMessage>, context: CallContext): AsyncIterable<FlightMessage>;
  /** Yields the body of each Result. */
  doAction(action: FlightAction, context: CallContext): AsyncIterable<Uint8Array>;
  listActions(context: CallContext): AsyncIterable<FlightActionType>;
}

/** The name of one of Flight's ten calls. */
export type FlightCall = keyof FlightService;
