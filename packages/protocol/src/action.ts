import type { CallContext, CallOptions, FlightClient, FlightService } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { z } from 'zod';
import {
  answerMessage,
  type Content,
  clientMessage,
  type DeepReadonly,
  type Message,
  requestMessage,
} from './message.ts';

/** A Flight action (DoAction) that one service offers to others: a request, and any number of results. */
export interface Action<Request, Result> {
  readonly type: string;
  /** Shown to clients that list the actions. */
  readonly description: string;
  /** The clients that may call it: all, or those with the right to write. Absent if only services of the cluster may. */
  readonly clients?: 'all' | 'writers';
  readonly request: Message<Request>;
  readonly result: Message<Result>;
}

type Body = z.ZodType | Message<unknown>;
type ValueOf<B extends Body> = B extends z.ZodType ? DeepReadonly<z.output<B>> : Content<B>;

/** Defines an action. A request or a result that is given as a schema is a JSON message, which errors name after the action. */
export function defineAction<Request extends Body, Result extends Body>(
  action: Omit<ActionHandler, 'run'> & { readonly request: Request; readonly result: Result },
): Action<ValueOf<Request>, ValueOf<Result>> {
  const { type, clients, request, result } = action;
  const requestOf = clients ? clientMessage : requestMessage;
  return {
    ...action,
    request: request instanceof z.ZodType ? requestOf(`${type} request`, request) : request,
    result: result instanceof z.ZodType ? answerMessage(`answer to ${type}`, result) : result,
  } as Action<ValueOf<Request>, ValueOf<Result>>;
}

/** Calls an action and returns all of its results. */
export async function callAction<Request, Result>(
  client: Pick<FlightClient, 'doAction'>,
  { type, request, result }: Action<Request, Result>,
  value: Request,
  options?: CallOptions,
): Promise<Result[]> {
  const results: Result[] = [];
  for await (const bytes of client.doAction({ type, body: request.encode(value) }, options))
    results.push(result.parse(bytes));
  return results;
}

/** An action together with the function that answers it. */
export interface ActionHandler extends Pick<Action<unknown, unknown>, 'type' | 'description' | 'clients'> {
  run(body: Uint8Array, context: CallContext): AsyncIterable<Uint8Array>;
}

/** @param answer returns one result, none (undefined), or a stream of them */
export function actionHandler<Request, Result>(
  { request, result, ...action }: Action<Request, Result>,
  answer: (value: Request, context: CallContext) => Promise<Result | undefined> | AsyncIterable<Result>,
): ActionHandler {
  return {
    ...action,
    async *run(body, context) {
      // Results for clients may go on over the network.
      const isLocal = context.transport === 'inproc' && action.clients === undefined;
      const bytesOf = (value: Result) => (isLocal && result.refer?.(value)) || result.encode(value);
      const answered = answer(request.parse(body), context);
      if (Symbol.asyncIterator in answered) {
        for await (const one of answered) yield bytesOf(one);
        return;
      }
      const only = await answered;
      if (only !== undefined) yield bytesOf(only);
    },
  };
}

/** The part of a Flight service that serves actions. An unknown action is refused with a list of the known ones. */
export function actionService(handlers: readonly ActionHandler[]): Pick<FlightService, 'doAction' | 'listActions'> {
  return {
    async *doAction({ type, body }, context) {
      const handler = handlers.find((one) => one.type === type);
      if (!handler) {
        const known = handlers.map((one) => one.type).join(', ');
        const shown = JSON.stringify(type.slice(0, 100));
        throw new GrpcError(Status.UNIMPLEMENTED, `unknown action ${shown}; known actions: ${known}`);
      }
      yield* handler.run(body, context);
    },
    async *listActions() {
      yield* handlers.map(({ type, description }) => ({ type, description }));
    },
  };
}
