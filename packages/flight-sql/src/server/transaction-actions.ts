import type { CallContext, FlightAction, FlightActionType } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import {
  ActionEndSavepointRequest_EndSavepoint as EndSavepoint,
  ActionEndTransactionRequest_EndTransaction as EndTransaction,
} from '@signaldb/proto/arrow/flight/protocol/sql/flight_sql';
import { decodeAs, encodeCommand } from '../wire/command.ts';
import type { SqlTransactions } from './handlers.ts';

const whole: readonly FlightActionType[] = [
  { type: 'BeginTransaction', description: 'Begins a transaction.' },
  { type: 'EndTransaction', description: 'Commits a transaction, or rolls it back.' },
];
const savepoints: readonly FlightActionType[] = [
  { type: 'BeginSavepoint', description: 'Sets a savepoint in a transaction.' },
  { type: 'EndSavepoint', description: 'Releases a savepoint, or rolls back to it.' },
];

export function hasSavepoints(transactions: SqlTransactions | undefined): boolean {
  return transactions?.beginSavepoint !== undefined && transactions.endSavepoint !== undefined;
}

/** The actions that these handlers support. */
export function transactionActions(transactions: SqlTransactions | undefined): readonly FlightActionType[] {
  if (!transactions) return [];
  return hasSavepoints(transactions) ? [...whole, ...savepoints] : whole;
}

/** Serves the actions for transactions and savepoints. Returns undefined for other actions. */
export async function transactionAction(
  { type, body }: FlightAction,
  transactions: SqlTransactions | undefined,
  context: CallContext,
): Promise<Uint8Array[] | undefined> {
  const isOfType = (action: FlightActionType) => action.type === type;
  if (![...whole, ...savepoints].some(isOfType)) return undefined;
  if (!transactions || !transactionActions(transactions).some(isOfType)) throw unserved(type, transactions);
  switch (type) {
    case 'BeginTransaction': {
      decodeAs('ActionBeginTransactionRequest', body);
      const transactionId = Buffer.from(await transactions.begin(context));
      return [encodeCommand('ActionBeginTransactionResult', { transactionId })];
    }
    case 'EndTransaction': {
      const { transactionId, action } = decodeAs('ActionEndTransactionRequest', body);
      await transactions.end(transactionId, endOf(action), context);
      return [];
    }
    case 'BeginSavepoint': {
      const { transactionId, name } = decodeAs('ActionBeginSavepointRequest', body);
      const savepointId = Buffer.from(await transactions.beginSavepoint!(transactionId, name, context));
      return [encodeCommand('ActionBeginSavepointResult', { savepointId })];
    }
    default: {
      const { savepointId, action } = decodeAs('ActionEndSavepointRequest', body);
      await transactions.endSavepoint!(savepointId, savepointEndOf(action), context);
      return [];
    }
  }
}

function unserved(type: string, transactions: SqlTransactions | undefined): GrpcError {
  const reason = transactions
    ? 'this server supports transactions, but no savepoints'
    : 'this server does not support transactions: every statement is committed on its own (leave autocommit on)';
  return new GrpcError(Status.UNIMPLEMENTED, `${type} is not supported: ${reason}`);
}

function endOf(action: number): 'COMMIT' | 'ROLLBACK' {
  if (action === EndTransaction.END_TRANSACTION_COMMIT) return 'COMMIT';
  if (action === EndTransaction.END_TRANSACTION_ROLLBACK) return 'ROLLBACK';
  throw new GrpcError(Status.INVALID_ARGUMENT, 'EndTransaction says neither COMMIT nor ROLLBACK');
}

function savepointEndOf(action: number): 'RELEASE' | 'ROLLBACK' {
  if (action === EndSavepoint.END_SAVEPOINT_RELEASE) return 'RELEASE';
  if (action === EndSavepoint.END_SAVEPOINT_ROLLBACK) return 'ROLLBACK';
  throw new GrpcError(Status.INVALID_ARGUMENT, 'EndSavepoint says neither RELEASE nor ROLLBACK');
}
