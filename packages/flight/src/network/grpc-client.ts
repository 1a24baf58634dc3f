import { GrpcError, Status } from '@signaldb/grpc';
import { cancelled } from '../call-failure.ts';
import type { CallOptions, FlightClient } from '../client.ts';
import type { Compression } from '../ipc/compression.ts';
import type { IpcLimits } from '../ipc/limits.ts';
import { decodeSchemaBytes } from '../ipc/schema-bytes.ts';
import { failedStream } from '../stream/bounded-queue.ts';
import { FlightDataDecoder } from '../stream/decode.ts';
import { type EncodedMessage, encodeMessages } from '../stream/encode.ts';
import { mapped } from '../stream/mapped.ts';
import { paddingForBody } from '../wire/flight-data.ts';
import {
  asBuffer,
  descriptorToWire,
  flightInfoFromWire,
  handshakeFromWire,
  handshakeToWire,
  pollInfoFromWire,
} from '../wire/messages.ts';
import { flightMethods } from './flight-methods.ts';
import { Http2Call, type RunningCall } from './http2-call.ts';
import type { Http2Link } from './http2-link.ts';
import { sendRequests } from './request-writer.ts';
import { ResponseStream } from './response-stream.ts';
import { StreamPool, type StreamPoolSettings } from './stream-pool.ts';

export interface GrpcClientSettings {
  readonly compression?: Compression | undefined;
  readonly limits?: Partial<IpcLimits> | undefined;
  /** The number of bytes of one call that are read ahead, and that may wait to be sent. Default 8 MiB. */
  readonly bufferBytesMax?: number | undefined;
  /** The greatest size of a received message. Default: unlimited. */
  readonly maxMessageBytes?: number | undefined;
  /** The calls that reuse open streams. Default: none. */
  readonly lanes?: StreamPoolSettings | undefined;
}

/** The only request of a call, or a stream of them. */
type Requests = Buffer | AsyncIterable<EncodedMessage>;

/** A method of the generated service. */
interface Method<Request, Response> {
  readonly path: string;
  readonly requestSerialize: (request: Request) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
}

/** Creates a client for a service on the network. Calls share one connection, up to the number that the server allows on it. */
export function grpcClient(location: string, link: Http2Link, settings: GrpcClientSettings): FlightClient {
  const { compression, limits, maxMessageBytes, lanes } = settings;
  const bufferBytesMax = settings.bufferBytesMax ?? 8 << 20;
  const calls = new Set<RunningCall>();
  const pool = lanes && new StreamPool(link, { ...lanes, maxMessageBytes, paddingOf: paddingForBody });
  const pooledPaths = new Set<string>(lanes?.calls.map((name) => flightMethods[name].path));
  let isClosed = false;

  /** Makes a call of any kind. Answers stay encoded until they are read. They are left out if `map` returns undefined. */
  function start<T>(
    path: string,
    requests: Requests,
    options: CallOptions | undefined = {},
    map: (bytes: Buffer) => T | undefined,
    paddingOf?: typeof paddingForBody,
  ): AsyncIterable<T> {
    if (isClosed || options.signal?.aborted) return failedStream(cancelled());
    const isStream = Symbol.asyncIterator in requests;
    if (pool && !isStream && pooledPaths.has(path)) {
      const pooled = pool.start(path, requests, options);
      calls.add(pooled);
      return new ResponseStream(pooled, options, bufferBytesMax, map, () => calls.delete(pooled));
    }
    const call = new Http2Call(link, path, options, { maxMessageBytes, paddingOf });
    const over = new AbortController();
    calls.add(call);
    const responses = new ResponseStream(call, options, bufferBytesMax, map, () => {
      calls.delete(call);
      over.abort('ended'); // The default reason is an exception, whose stack trace is costly.
    });
    const messages = isStream ? requests : only(requests);
    sendRequests(call, messages, bufferBytesMax, over.signal).catch((error) => responses.fail(error));
    return responses;
  }

  /** Makes a call whose answers are FlightData. */
  function data(path: string, requests: Requests, options: CallOptions | undefined) {
    const decoder = new FlightDataDecoder(limits);
    return start(path, requests, options, (bytes) => decoder.decode(bytes), paddingForBody);
  }

  /** Makes a call with one request. */
  function stream<Request, Response, T>(
    { path, requestSerialize, responseDeserialize }: Method<Request, Response>,
    request: Request,
    options: CallOptions | undefined,
    map: (response: Response) => T,
  ): AsyncIterable<T> {
    return start(path, requestSerialize(request), options, (bytes) => map(responseDeserialize(bytes)));
  }

  const { handshake, listFlights, getFlightInfo, pollFlightInfo, getSchema } = flightMethods;
  const { doGet, doPut, doExchange, doAction, listActions } = flightMethods;
  return {
    location,
    handshake(requests, options) {
      const messages = mapped(requests, (request) => [handshake.requestSerialize(handshakeToWire(request))]);
      return start(handshake.path, messages, options, (bytes) =>
        handshakeFromWire(handshake.responseDeserialize(bytes)),
      );
    },
    listFlights: (criteria, options) =>
      stream(listFlights, { expression: asBuffer(criteria) }, options, flightInfoFromWire),
    getFlightInfo: async (descriptor, options) =>
      single(stream(getFlightInfo, descriptorToWire(descriptor), options, flightInfoFromWire)),
    pollFlightInfo: async (descriptor, options) =>
      single(stream(pollFlightInfo, descriptorToWire(descriptor), options, pollInfoFromWire)),
    getSchema: async (descriptor, options) =>
      single(stream(getSchema, descriptorToWire(descriptor), options, ({ schema }) => decodeSchemaBytes(schema))),
    doGet: (ticket, options) => data(doGet.path, doGet.requestSerialize({ ticket: asBuffer(ticket) }), options),
    doPut(messages, options) {
      const requests = encodeMessages(messages, { compression });
      return start(doPut.path, requests, options, (bytes) => doPut.responseDeserialize(bytes).appMetadata);
    },
    doExchange: (messages, options) => data(doExchange.path, encodeMessages(messages, { compression }), options),
    doAction: ({ type, body }, options) =>
      stream(doAction, { type, body: asBuffer(body) }, options, (result) => result.body),
    listActions: (options) => stream(listActions, {}, options, ({ type, description }) => ({ type, description })),
    async close() {
      isClosed = true;
      for (const call of [...calls]) call.cancel();
      link.close();
    },
  };
}

async function* only(request: Buffer): AsyncGenerator<EncodedMessage> {
  yield [request];
}

async function single<T>(responses: AsyncIterable<T>): Promise<T> {
  const answers: T[] = [];
  for await (const answer of responses) answers.push(answer);
  if (answers.length === 1) return answers[0]!;
  throw new GrpcError(Status.INTERNAL, `The server sent ${answers.length} answers to a call that has one`);
}
