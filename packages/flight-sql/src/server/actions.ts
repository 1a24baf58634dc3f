import {
  type CallContext,
  encodeSchemaBytes,
  type FlightAction,
  type FlightActions,
  type FlightActionType,
} from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  CancelFlightInfoRequest,
  CancelFlightInfoResult,
  FlightInfo,
} from '@signaldb/proto/arrow/flight/protocol/flight';
import { decodeAs, encodeCommand } from '../wire/command.ts';
import { planFromWire, transactionFromWire } from '../wire/statement-wire.ts';
import { announcedParameters } from './announced-parameters.ts';
import type { ServiceParts } from './parts.ts';
import { encodeHandle, type HeldStatement } from './statement-handle.ts';
import { transactionAction, transactionActions } from './transaction-actions.ts';

const always: readonly FlightActionType[] = [
  { type: 'CreatePreparedStatement', description: 'Prepares a statement; every server accepts its handle.' },
  { type: 'ClosePreparedStatement', description: 'Ends a prepared statement.' },
  { type: 'CancelQuery', description: 'Cancels a query (superseded by CancelFlightInfo).' },
];

/** The actions that these handlers support, with their descriptions for ListActions. */
export function sqlActions({ handlers, standard }: ServiceParts): readonly FlightActionType[] {
  const { substrait, transactions } = handlers;
  const plans = [{ type: 'CreatePreparedSubstraitPlan', description: 'Prepares a Substrait plan, as a statement.' }];
  return [...always, ...(substrait ? plans : []), ...transactionActions(transactions), ...standard.types];
}

/** Serves an action. Returns its results, or undefined if it isn't an action of Flight SQL. */
export async function sqlAction(
  action: FlightAction,
  calls: ServiceParts,
  context: CallContext,
): Promise<Uint8Array[] | undefined> {
  const { type, body } = action;
  switch (type) {
    case 'CreatePreparedStatement': {
      const { query: sql, transactionId } = decodeAs('ActionCreatePreparedStatementRequest', body);
      return [await prepare({ sql, ...transactionFromWire(transactionId) }, calls, context)];
    }
    case 'CreatePreparedSubstraitPlan': {
      const { plan, transactionId } = decodeAs('ActionCreatePreparedSubstraitPlanRequest', body);
      return [await prepare({ plan: planFromWire(plan), ...transactionFromWire(transactionId) }, calls, context)];
    }
    case 'ClosePreparedStatement':
      decodeAs('ActionClosePreparedStatementRequest', body);
      return [];
    case 'CancelQuery':
      return [await cancelQuery(body, calls.standard, context)];
    default:
      return (
        (await transactionAction(action, calls.handlers.transactions, context)) ??
        (await calls.standard.serve(action, context))
      );
  }
}

async function prepare(
  held: HeldStatement,
  { statements, handleSeal }: ServiceParts,
  context: CallContext,
): Promise<Uint8Array> {
  const { schema, parameters } = await statements.prepare(held, context);
  return encodeCommand('ActionCreatePreparedStatementResult', {
    preparedStatementHandle: Buffer.from(encodeHandle(held, handleSeal)),
    datasetSchema: Buffer.from(schema ? encodeSchemaBytes(schema) : []),
    parameterSchema: Buffer.from(parameters ? encodeSchemaBytes(announcedParameters(parameters)) : []),
    isUpdate: !schema,
  });
}

/** Serves the older action CancelQuery like CancelFlightInfo. Both use the same numbers for their results. */
async function cancelQuery(body: Uint8Array, standard: FlightActions, context: CallContext): Promise<Uint8Array> {
  const { info } = decodeAs('ActionCancelQueryRequest', body);
  let request: Uint8Array;
  try {
    request = CancelFlightInfoRequest.encode({ info: FlightInfo.decode(info) }).finish();
  } catch (error) {
    throw new GrpcError(Status.INVALID_ARGUMENT, `the info can't be decoded: ${(error as Error).message}`);
  }
  const [result] = (await standard.serve({ type: 'CancelFlightInfo', body: request }, context)) ?? [];
  const { status } = CancelFlightInfoResult.decode(result!);
  return encodeCommand('ActionCancelQueryResult', { result: status });
}
