import type { GrpcError } from '@signaldb/grpc';
import type { CallOptions } from '../client.ts';
import type { CallContext, FlightCall } from '../service.ts';
import { type ClientMiddleware, type ServiceMiddleware, wrapClient, wrapService } from '../wrap-calls.ts';
import { type Ending, observing } from './observing.ts';
import { readTraceParent, type TraceParent, traceHeaders } from './trace-parent.ts';

/** The call for which a span starts. */
export interface TracedCall {
  readonly call: FlightCall;
  readonly side: 'server' | 'client';
  /** The caller's address (on a server) or the location (on a client). */
  readonly peer: string;
  /** The parent span of the call, if known. */
  readonly parent?: TraceParent;
}

export interface CallSpan {
  /** The reference that a client sends to the server, and that a service finds in `context.trace`. */
  readonly trace?: TraceParent;
  /** Called once, with one of `Status`, and the error if the call failed. */
  end(code: number, error?: GrpcError): void;
}

/** Creates spans, with any tracing library. If it returns undefined, the call isn't traced. */
export interface CallTracer {
  start(call: TracedCall): CallSpan | undefined;
  /** The parent span of a client's call, if the call's headers don't name one. */
  current?(): TraceParent | undefined;
}

/** Creates a span for each call that a service answers. Its parent comes from the header `traceparent`. */
export function serviceTracing(tracer: CallTracer): ServiceMiddleware {
  const start = (call: FlightCall, context: CallContext) => {
    const parent = readTraceParent(context.metadata);
    const span = tracer.start({ call, side: 'server', peer: context.peer, ...(parent && { parent }) });
    const trace = span?.trace ?? parent;
    return { onEnd: ending(span), context: trace ? { ...context, trace } : context };
  };
  return (service) => wrapService(service, observing(start));
}

/**
 * Creates a span for each call of a client, and sends it to the server in the header `traceparent`. Its parent comes
 * from that header if the call has it, or else from the tracer's current span.
 */
export function clientTracing(tracer: CallTracer): ClientMiddleware {
  return (client) => {
    const start = (call: FlightCall, options: CallOptions) => {
      const parent = readTraceParent({ get: (key) => options.metadata?.[key] }) ?? tracer.current?.();
      const span = tracer.start({ call, side: 'client', peer: client.location, ...(parent && { parent }) });
      const trace = span?.trace ?? parent;
      return {
        onEnd: ending(span),
        context: trace ? { ...options, metadata: { ...options.metadata, ...traceHeaders(trace) } } : options,
      };
    };
    return wrapClient(client, observing(start));
  };
}

const ending = (span: CallSpan | undefined) => span && (({ code, error }: Ending) => span.end(code, error));
