import { GrpcError, Status } from '@signaldb/grpc';
import { cancelled } from '../call-failure.ts';
import type { CallOptions, FlightClient } from '../client.ts';
import type { FlightMessage } from '../flight-message.ts';
import type { FlightCall, FlightService } from '../service.ts';
import { failedStream } from '../stream/bounded-queue.ts';
import { messageBytes, overheadBytes } from '../stream/message-bytes.ts';
import type { ItemKind } from '../stream/pump.ts';
import { SchemaTracker } from '../stream/schema-tracker.ts';
import { splitMessage } from '../stream/split-message.ts';
import { InprocCall } from './inproc-call.ts';
import type { LocalNetwork } from './inproc-network.ts';

/** Calls the service's method. */
type Work<C extends FlightCall, Result> = (serve: FlightService[C], call: InprocCall) => Result;

/** Creates a client of a service in the same process. Messages are passed by reference. */
export function inprocClient(network: LocalNetwork, serviceName: string): FlightClient {
  const location = `inproc://${serviceName}`;
  const calls = new Set<InprocCall>();
  let isClosed = false;

  function begin<C extends FlightCall>(name: C, options: CallOptions = {}) {
    if (isClosed || options.signal?.aborted) throw cancelled();
    const server = network.find(serviceName);
    const method = server.service[name];
    if (!method) throw new GrpcError(Status.UNIMPLEMENTED, `${name} is not implemented at ${location}`);
    const call: InprocCall = new InprocCall(options, network.bufferBytesMax, () => {
      calls.delete(call);
      server.calls.delete(call);
    });
    calls.add(call);
    server.calls.add(call);
    return { serve: method.bind(server.service) as FlightService[C], call };
  }

  async function unary<C extends FlightCall, T>(name: C, options: CallOptions | undefined, work: Work<C, Promise<T>>) {
    const { serve, call } = begin(name, options);
    return call.unary(() => work(serve, call));
  }

  function stream<C extends FlightCall, T>(
    name: C,
    options: CallOptions | undefined,
    responses: ItemKind<T>,
    work: Work<C, AsyncIterable<T>>,
  ): AsyncIterable<T> {
    try {
      const { serve, call } = begin(name, options);
      return call.stream(responses, () => work(serve, call));
    } catch (error) {
      return failedStream(error);
    }
  }

  return {
    location,
    handshake: (requests, options) =>
      stream('handshake', options, small(), (serve, call) => serve(call.requests(requests, small()), call.context)),
    listFlights: (criteria = new Uint8Array(0), options) =>
      stream('listFlights', options, small(), (serve, { context }) => serve(criteria, context)),
    getFlightInfo: (descriptor, options) =>
      unary('getFlightInfo', options, (serve, { context }) => serve(descriptor, context)),
    pollFlightInfo: (descriptor, options) =>
      unary('pollFlightInfo', options, (serve, { context }) => serve(descriptor, context)),
    getSchema: (descriptor, options) => unary('getSchema', options, (serve, { context }) => serve(descriptor, context)),
    doGet: (ticket, options) => stream('doGet', options, data(), (serve, { context }) => serve(ticket, context)),
    doPut: (messages, options) =>
      stream('doPut', options, bytes, (serve, call) => serve(call.requests(messages, data()), call.context)),
    doExchange: (messages, options) =>
      stream('doExchange', options, data(), (serve, call) => serve(call.requests(messages, data()), call.context)),
    doAction: (action, options) => stream('doAction', options, bytes, (serve, { context }) => serve(action, context)),
    listActions: (options) => stream('listActions', options, small(), (serve, { context }) => serve(context)),
    async close() {
      isClosed = true;
      for (const call of [...calls]) call.abort(cancelled());
    },
  };
}

const small = <T>(): ItemKind<T> => ({ expand: (item) => [item], bytesOf: () => overheadBytes });

const bytes: ItemKind<Uint8Array> = { expand: (item) => [item], bytesOf: ({ length }) => overheadBytes + length };

/** Converts the messages of one stream to the form in which receivers get them. */
function data(): ItemKind<FlightMessage> {
  const tracker = new SchemaTracker();
  return { expand: (message) => splitMessage(message, tracker), bytesOf: messageBytes };
}
