import { deadlineExceeded } from '../call-failure.ts';
import type { CallOptions } from '../client.ts';
import type { CallContext, FlightCall } from '../service.ts';
import { startTimer } from '../timer.ts';
import { type ClientMiddleware, type ServiceMiddleware, wrapClient, wrapService } from '../wrap-calls.ts';
import { endedBy, failedBy } from './ended-by.ts';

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
        const timed = new TimedCall(context, timeoutMs);
        try {
          return await failedBy(timed.signal, next(timed.context));
        } finally {
          timed.end();
        }
      },
      stream({ name, context }, next) {
        const timeoutMs = imposedMs(name, options, remainingMs(context));
        if (timeoutMs === undefined) return next(context);
        const timed = new TimedCall(context, timeoutMs);
        return endedBy(timed.signal, next(timed.context), () => timed.end());
      },
    });
}

/** Sets deadlines on calls that have none, or one that is later than `maxMs`. */
export function clientDeadlines(options: DeadlineOptions): ClientMiddleware {
  const timed = (name: FlightCall, given: CallOptions): CallOptions => {
    const timeoutMs = imposedMs(name, options, given.timeoutMs);
    return timeoutMs === undefined ? given : { ...given, timeoutMs };
  };
  return (client) =>
    wrapClient(client, {
      unary: ({ name, context }, next) => next(timed(name, context)),
      stream: ({ name, context }, next) => next(timed(name, context)),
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

/** The context of a call with an additional deadline. */
class TimedCall {
  readonly context: CallContext;
  readonly #controller = new AbortController();
  readonly #timer: NodeJS.Timeout | undefined;
  readonly #outer: AbortSignal;

  constructor(context: CallContext, timeoutMs: number) {
    const { signal } = this.#controller;
    this.context = { ...context, signal, deadline: new Date(Date.now() + timeoutMs) };
    this.#timer = startTimer(timeoutMs, () => this.#controller.abort(deadlineExceeded(timeoutMs)))?.unref();
    this.#outer = context.signal;
    if (this.#outer.aborted) this.#onOuter();
    else this.#outer.addEventListener('abort', this.#onOuter, { once: true });
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  end(): void {
    clearTimeout(this.#timer);
    this.#outer.removeEventListener('abort', this.#onOuter);
  }

  readonly #onOuter = (): void => this.#controller.abort(this.#outer.reason);
}
