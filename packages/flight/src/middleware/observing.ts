import { GrpcError, Status } from '@signaldb/grpc';
import { asGrpcError } from '../call-failure.ts';
import type { FlightCall } from '../service.ts';
import { type StreamWatcher, watched } from '../stream/watched-stream.ts';
import type { CallWrapper } from '../wrap-calls.ts';

/** The outcome of a call: its status, and the error if it failed. */
export interface Ending {
  readonly code: number;
  readonly error?: GrpcError;
}

/** What a middleware does during one call. */
export interface Observation<C> {
  /** The context with which the call goes on. */
  readonly context: C;
  readonly onRequest?: (message: unknown) => void;
  readonly onResponse?: (message: unknown) => void;
  /** Without it, the call isn't observed. */
  readonly onEnd: ((ending: Ending) => void) | undefined;
}

/** Observes the messages and the end of each call. A request that isn't a stream is reported as `undefined`. */
export function observing<C extends { readonly signal?: AbortSignal }>(
  begin: (call: FlightCall, context: C) => Observation<C>,
): CallWrapper<C> {
  return {
    async unary(call, next) {
      const { context, onRequest, onResponse, onEnd } = begin(call.name, call.context);
      if (!onEnd) return next(context);
      onRequest?.(undefined);
      try {
        const response = await next(context);
        onResponse?.(response);
        onEnd({ code: Status.OK });
        return response;
      } catch (error) {
        onEnd(failure(error));
        throw error;
      }
    },
    stream(call, next) {
      const { context, onRequest, onResponse, onEnd } = begin(call.name, call.context);
      if (!onEnd) return next(context);
      if (!call.requests) onRequest?.(undefined);
      const requests = call.requests && onRequest && watched(call.requests, { item: onRequest, over: () => {} });
      try {
        return watched(next(context, requests), { item: onResponse, over: (how) => onEnd(endingOf(how, context)) });
      } catch (error) {
        onEnd(failure(error));
        throw error;
      }
    },
  };
}

/**
 * The outcome of a call with a streamed answer. The call counts as cancelled if its stream was left, or ended because
 * of its signal.
 */
function endingOf(
  how: Parameters<StreamWatcher<unknown>['over']>[0],
  { signal }: { readonly signal?: AbortSignal },
): Ending {
  if (typeof how === 'object') return failure(how.error);
  if (how === 'left') return { code: Status.CANCELLED };
  if (!signal?.aborted) return { code: Status.OK };
  return { code: signal.reason instanceof GrpcError ? signal.reason.code : Status.CANCELLED };
}

function failure(thrown: unknown): Ending {
  const error = asGrpcError(thrown);
  return { code: error.code, error };
}
