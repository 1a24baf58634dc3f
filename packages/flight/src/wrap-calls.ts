import { FlightServiceService } from '@signaldb/proto/arrow/flight/protocol/flight';
import type { CallOptions, FlightClient } from './client.ts';
import type { CallContext, FlightCall, FlightService } from './service.ts';

/** Wraps a service in another one. */
export type ServiceMiddleware = (service: Partial<FlightService>) => Partial<FlightService>;

/** Wraps a client in another one. Closing the result closes the inner client. */
export type ClientMiddleware = (client: FlightClient) => FlightClient;

/** A call as it passes through a middleware. `C` is CallContext on a service and CallOptions on a client. */
export interface WrappedCall<C> {
  readonly name: FlightCall;
  readonly context: C;
  /** The messages from the client, if the call has any. */
  readonly requests?: AsyncIterable<unknown>;
}

/** Runs around every call. `next` makes the call, with other requests if they are given. */
export interface CallWrapper<C> {
  unary<T>(call: WrappedCall<C>, next: (context: C) => Promise<T>): Promise<T>;
  stream<T>(
    call: WrappedCall<C>,
    next: (context: C, requests?: AsyncIterable<unknown>) => AsyncIterable<T>,
  ): AsyncIterable<T>;
}

type Method = (request: unknown, context: unknown) => unknown;

/** Wraps every call that the service serves. */
export function wrapService(
  service: Partial<FlightService>,
  wrapper: CallWrapper<CallContext>,
): Partial<FlightService> {
  return wrapMethods(service, wrapper, (context) => context as CallContext) as Partial<FlightService>;
}

/** Wraps every call of the client. */
export function wrapClient(client: FlightClient, wrapper: CallWrapper<CallOptions>): FlightClient {
  const methods = wrapMethods(client, wrapper, (options = {}) => options as CallOptions);
  return { ...methods, location: client.location, close: () => client.close() } as FlightClient;
}

/** Wraps a client so that every call gets other options. */
export function mapOptions(
  client: FlightClient,
  map: (options: CallOptions, call: FlightCall) => CallOptions,
): FlightClient {
  return wrapClient(client, {
    unary: ({ name, context }, next) => next(map(context, name)),
    stream: ({ name, context }, next) => next(map(context, name)),
  });
}

function wrapMethods<C>(
  target: object,
  wrapper: CallWrapper<C>,
  contextOf: (given: unknown) => C,
): Partial<Record<FlightCall, unknown>> {
  const wrapped: Partial<Record<FlightCall, unknown>> = {};
  for (const name of Object.keys(FlightServiceService) as FlightCall[]) {
    const { requestStream, responseStream } = FlightServiceService[name];
    const method = (target as Partial<Record<FlightCall, Method>>)[name]?.bind(target);
    if (!method) continue;
    const call = (request: unknown, given: unknown, invoke: Method) => {
      const context = contextOf(given);
      if (!responseStream) {
        return wrapper.unary({ name, context }, (inner) => invoke(request, inner) as Promise<unknown>);
      }
      const requests = requestStream ? (request as AsyncIterable<unknown>) : undefined;
      return wrapper.stream(
        { name, context, ...(requests && { requests }) },
        (inner, others) => invoke(others ?? request, inner) as AsyncIterable<unknown>,
      );
    };
    wrapped[name] =
      name === 'listActions'
        ? (given: unknown) => call(undefined, given, (_, context) => (method as (context: unknown) => unknown)(context))
        : (request: unknown, given: unknown) => call(request, given, method);
  }
  return wrapped;
}
