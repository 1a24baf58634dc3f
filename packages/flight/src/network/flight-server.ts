import type { GrpcServer, Interceptor, ServerCall } from '@signaldb/grpc';
import { arrowStatusTrailers } from '../arrow-status.ts';
import { admissionOf } from '../auth/admission.ts';
import { askedCompression } from '../compression-header.ts';
import type { FlightMessage } from '../flight-message.ts';
import type { Compression } from '../ipc/compression.ts';
import type { IpcLimits } from '../ipc/limits.ts';
import { encodeSchemaBytes } from '../ipc/schema-bytes.ts';
import type { CallContext, FlightService } from '../service.ts';
import { FlightDataDecoder } from '../stream/decode.ts';
import { encodeMessages } from '../stream/encode.ts';
import { mapped } from '../stream/mapped.ts';
import {
  asBuffer,
  descriptorFromWire,
  flightInfoToWire,
  handshakeFromWire,
  handshakeToWire,
  pollInfoToWire,
} from '../wire/messages.ts';
import { flightMethods } from './flight-methods.ts';

/** @grpc/grpc-js puts a message and its length prefix into the same buffer. */
const CLIENT_PREFIX_BYTES = 5;

export interface FlightServerOptions {
  /** Limits for a stream from a client. */
  readonly limits?: Partial<IpcLimits>;
  /** Compresses the bodies of sent batches, unless the client requests something else: see COMPRESSION_HEADER. */
  readonly compression?: Compression;
  /** The greatest size of an action in bytes. Default: the server's limit for all messages. */
  readonly actionBytesMax?: number;
  /**
   * Callers need no credentials in their headers, because the service checks what they send. It then calls
   * `CallContext.trust`. Clients that haven't proved anything may begin only a limited number of calls.
   */
  readonly isOpen?: boolean;
  /** Called before each call, when its headers have arrived, after authentication. */
  readonly interceptors?: readonly Interceptor[];
}

/** Serves Flight's calls on a gRPC server. Calls that the service doesn't implement return UNIMPLEMENTED. */
export function addFlightService(
  server: Pick<GrpcServer, 'addService'>,
  service: Partial<FlightService>,
  options: FlightServerOptions = {},
): void {
  const all = implementation(service, options);
  const served = Object.entries(all).filter(([name]) => service[name as keyof FlightService] !== undefined);
  const doAction = { ...flightMethods.doAction, requestBytesMax: options.actionBytesMax };
  const methods = { ...flightMethods, doAction };
  server.addService(
    options.isOpen ? openMethods(methods) : methods,
    Object.fromEntries(served) as unknown as typeof all,
    {
      errorMetadata: arrowStatusTrailers,
      interceptors: [...authentication(service), ...(options.interceptors ?? [])],
    },
  );
}

function openMethods(methods: typeof flightMethods): typeof flightMethods {
  const open = Object.entries(methods).map(([name, method]) => [name, { ...method, isOpen: true }]);
  return Object.fromEntries(open);
}

/** Authenticates calls by their headers, except for handshakes, which may have the credentials in a message. */
function authentication(service: Partial<FlightService>): Interceptor[] {
  const admit = admissionOf(service);
  return admit ? [(call) => (call.path === flightMethods.handshake.path ? undefined : admit(contextOf(call)))] : [];
}

function implementation(service: Partial<FlightService>, options: FlightServerOptions) {
  const decoded = (requests: AsyncIterable<Buffer>) => decodeMessages(requests, options.limits);
  const encoded = (call: ServerCall, serve: () => AsyncIterable<FlightMessage>) => {
    const compression = askedCompression(call.metadata, options.compression);
    return encodeMessages(serve(), { compression, messageStart: CLIENT_PREFIX_BYTES });
  };
  return {
    handshake: (requests: AsyncIterable<{ protocolVersion: bigint; payload: Buffer }>, call: ServerCall) =>
      mapped(service.handshake!(mapped(requests, handshakeFromWire), contextOf(call)), handshakeToWire),
    listFlights: ({ expression }: { expression: Buffer }, call: ServerCall) =>
      mapped(service.listFlights!(expression, contextOf(call)), flightInfoToWire),
    getFlightInfo: async (wire: Parameters<typeof descriptorFromWire>[0], call: ServerCall) =>
      flightInfoToWire(await service.getFlightInfo!(descriptorFromWire(wire), contextOf(call))),
    pollFlightInfo: async (wire: Parameters<typeof descriptorFromWire>[0], call: ServerCall) =>
      pollInfoToWire(await service.pollFlightInfo!(descriptorFromWire(wire), contextOf(call))),
    getSchema: async (wire: Parameters<typeof descriptorFromWire>[0], call: ServerCall) => ({
      schema: asBuffer(encodeSchemaBytes(await service.getSchema!(descriptorFromWire(wire), contextOf(call)))),
    }),
    doGet: ({ ticket }: { ticket: Buffer }, call: ServerCall) =>
      encoded(call, () => service.doGet!(ticket, contextOf(call))),
    doPut: (requests: AsyncIterable<Buffer>, call: ServerCall) =>
      mapped(service.doPut!(decoded(requests), contextOf(call)), (bytes) => ({ appMetadata: asBuffer(bytes) })),
    doExchange: (requests: AsyncIterable<Buffer>, call: ServerCall) =>
      encoded(call, () => service.doExchange!(decoded(requests), contextOf(call))),
    doAction: (action: { type: string; body: Buffer }, call: ServerCall) =>
      mapped(service.doAction!(action, contextOf(call)), (body) => ({ body: asBuffer(body) })),
    listActions: (_: unknown, call: ServerCall) =>
      mapped(service.listActions!(contextOf(call)), ({ type, description }) => ({ type, description })),
  };
}

function contextOf(call: ServerCall): CallContext {
  return {
    metadata: call.metadata,
    signal: call.signal,
    peer: call.peer,
    responseHeaders: call.responseHeaders,
    transport: 'grpc',
    // The calls of the first servers lack these two.
    trust: () => call.trust?.(),
    recheck: (check) => call.recheck?.(check),
    ...(call.deadline && { deadline: call.deadline }),
    ...(call.peerCertificate && { peerCertificate: call.peerCertificate }),
  };
}

async function* decodeMessages(
  requests: AsyncIterable<Buffer>,
  limits: Partial<IpcLimits> | undefined,
): AsyncGenerator<FlightMessage> {
  const decoder = new FlightDataDecoder(limits);
  for await (const bytes of requests) {
    const message = decoder.decode(bytes);
    if (message) yield message;
  }
}
