import type { GrpcError } from '@signaldb/grpc';
import type { Principal } from '../auth/principal.ts';
import type { CallOptions } from '../client.ts';
import type { FlightMessage } from '../flight-message.ts';
import type { CallContext, FlightCall } from '../service.ts';
import {
  type CallWrapper,
  type ClientMiddleware,
  type ServiceMiddleware,
  wrapClient,
  wrapService,
} from '../wrap-calls.ts';
import { observing } from './observing.ts';

/** A call that has ended. */
export interface FlightCallReport {
  readonly call: FlightCall;
  /** One of `Status`. CANCELLED if the reader left the answer before its end. */
  readonly code: number;
  /**
   * The error of the call. Its `cause` is what the service threw, which may contain information that clients must not
   * get.
   */
  readonly error?: GrpcError;
  readonly durationMs: number;
  /** The number of messages from the client and in the answer. */
  readonly requestMessages: number;
  readonly responseMessages: number;
  /** The number of rows in them. */
  readonly requestRows: number;
  readonly responseRows: number;
  /** The caller's address (on a server) or the location (on a client). */
  readonly peer: string;
  readonly principal?: Principal;
}

/** Receives reports of calls, for metrics and logs. It must not throw, because an exception would end the call. */
export interface CallObserver {
  began?(call: FlightCall): void;
  ended(report: FlightCallReport): void;
}

/**
 * Reports the calls that a service answers. Bytes are counted by the gRPC server: see `onCallEnd` in @signaldb/grpc.
 */
export function serviceReports(observer: CallObserver): ServiceMiddleware {
  const about = ({ peer, principal }: CallContext) => ({ peer, ...(principal && { principal }) });
  return (service) => wrapService(service, reporting(observer, about));
}

/** Reports the calls that a client makes. There is no report for an answer that is neither read to its end nor left. */
export function clientReports(observer: CallObserver): ClientMiddleware {
  return (client) =>
    wrapClient(
      client,
      reporting<CallOptions>(observer, () => ({ peer: client.location })),
    );
}

function reporting<C extends { readonly signal?: AbortSignal }>(
  observer: CallObserver,
  about: (context: C) => Pick<FlightCallReport, 'peer' | 'principal'>,
): CallWrapper<C> {
  return observing((call, context) => {
    const startedMs = performance.now();
    observer.began?.(call);
    const counts = { requestMessages: 0, responseMessages: 0, requestRows: 0, responseRows: 0 };
    return {
      context,
      onRequest(message) {
        counts.requestMessages++;
        counts.requestRows += rowsOf(message);
      },
      onResponse(message) {
        counts.responseMessages++;
        counts.responseRows += rowsOf(message);
      },
      onEnd: (ending) =>
        observer.ended({ call, ...ending, durationMs: performance.now() - startedMs, ...counts, ...about(context) }),
    };
  });
}

const rowsOf = (message: unknown): number => (message as FlightMessage | undefined)?.batch?.numRows ?? 0;
