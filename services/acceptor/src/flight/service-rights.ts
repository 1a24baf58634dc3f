import { accountOf, checkWrite } from '@signaldb/access';
import type { FlightService } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { type ActionHandler, actionService } from '@signaldb/protocol';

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
