import { accountOf, checkWrite } from '@signaldb/access';
import type { CallContext, FlightService } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type ActionHandler, actionService } from '@signaldb/protocol';

/** Refuses writes of accounts that may only read. */
export function withRights(service: Partial<FlightService>): Partial<FlightService> {
  const { doPut, doExchange } = service;
  return {
    ...service,
    ...(doPut && { doPut: (messages, context) => doPut.call(service, messages, writing(context)) }),
    ...(doExchange && { doExchange: (messages, context) => doExchange.call(service, messages, writing(context)) }),
  };
}

function writing(context: CallContext): CallContext {
  checkWrite(accountOf(context));
  return context;
}

/** The part of a Flight service that serves actions, to those accounts for which each action is meant. */
export function guardedActions(handlers: readonly ActionHandler[]): Pick<FlightService, 'doAction' | 'listActions'> {
  return actionService(handlers.map(withRightsOfAction));
}

function withRightsOfAction(handler: ActionHandler): ActionHandler {
  const { type, clients } = handler;
  return {
    ...handler,
    async *run(body, context) {
      const account = accountOf(context);
      if (clients === undefined && !account.internal)
        throw new GrpcError(Status.PERMISSION_DENIED, `the action ${type} is for the services of the cluster`);
      if (clients === 'writers') checkWrite(account);
      yield* handler.run(body, context);
    },
  };
}
