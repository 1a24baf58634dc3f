import { deadlineExceeded } from '../call-failure.ts';
import type { CallContext, FlightCall } from '../service.ts';
import { endedBy, failedBy } from '../stream/ended-by.ts';
import { startTimer } from '../timer.ts';
import { type ClientMiddleware, mapOptions, type ServiceMiddleware, wrapService } from '../wrap-calls.ts';

/** Time limits in ms, either one for all calls or one per method. Without a value there is no limit. */
export type CallTimes = number | Readonly<Partial<Record<FlightCall, number>>>;

export interface DeadlineOptions {
  /** The time limit of calls for which the client sets no deadline. */
  readonly defaultMs?: CallTimes;
  /** The greatest time limit. It replaces a missing or later deadline. */
  readonly maxMs?: CallTimes;
}

/**
 * Ends calls with DEADLINE_EXCEEDED when their time limit has passed, even if the service ignores its signal. The
 * service finds the deadline in its context.
 */
export function serviceDeadlines(options: DeadlineOptions): ServiceMiddleware {
  return (service) =>
    wrapService(service, {
      async unary({ name, context }, next) {
        const timeoutMs = imposedMs(name, options, remainingMs(context));
        if (timeoutMs === undefined) return next(context);
        const timed = timedCall(context, timeoutMs);
        try {
          return await failedBy(timed.context.signal, next(timed.context));
        } finally {
          timed.end();
        }
      },
      stream({ name, context }, next) {
        const timeoutMs = imposedMs(name, options, remainingMs(context));
        if (timeoutMs === undefined) return next(context);
        const timed = timedCall(context, timeoutMs);
        return endedBy(timed.context.signal, next(timed.context), timed.end);
      },
    });
}

/** Sets deadlines on calls that have none, or one that is later than `maxMs`. */
export function clientDeadlines(options: DeadlineOptions): ClientMiddleware {
  return (client) =>
    mapOptions(client, (given, call) => {
      const timeoutMs = imposedMs(call, options, given.timeoutMs);
      return timeoutMs === undefined ? given : { ...given, timeoutMs };
    });
}

/** The time limit to set for a call, or undefined if it keeps its own. */
function imposedMs(
  call: FlightCall,
  { defaultMs, maxMs }: DeadlineOptions,
  ownMs: number | undefined,
): number | undefined {
  const max = timeOf(maxMs, call);
  if (ownMs !== undefined) return max !== undefined && max < ownMs ? max : undefined;
  const preset = timeOf(defaultMs, call);
  return preset !== undefined && max !== undefined ? Math.min(preset, max) : (preset ?? max);
}

function timeOf(times: CallTimes | undefined, call: FlightCall): number | undefined {
  const ms = typeof times === 'object' ? times[call] : times;
  return ms === Number.POSITIVE_INFINITY ? undefined : ms;
}

function remainingMs({ deadline }: CallContext): number | undefined {
  return deadline && deadline.getTime() - Date.now();
}

/** The context of a call with an additional deadline. `end` releases its timer. */
function timedCall(outer: CallContext, timeoutMs: number): { readonly context: CallContext; readonly end: () => void } {
  const controller = new AbortController();
  const timer = startTimer(timeoutMs, () => controller.abort(deadlineExceeded(timeoutMs)))?.unref();
  const onOuter = (): void => controller.abort(outer.signal.reason);
  if (outer.signal.aborted) onOuter();
  else outer.signal.addEventListener('abort', onOuter, { once: true });
  return {
    context: { ...outer, signal: controller.signal, deadline: new Date(Date.now() + timeoutMs) },
    end() {
      clearTimeout(timer);
      outer.signal.removeEventListener('abort', onOuter);
    },
  };
}
