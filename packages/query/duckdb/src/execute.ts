import { DuckDbError, parseError } from './error.ts';
import { library, type Pointer, resultBytes } from './ffi/library.ts';
import { cell, pointerIn } from './ffi/memory.ts';
import { bindParameters, type Parameters } from './parameters.ts';
import { QueryResult, type ResultOwner } from './query-result.ts';
import { type StatementType, statementTypeOf } from './statement-type.ts';

/** The options of `execute`. */
export interface Execution extends Omit<ResultOwner, 'streaming' | 'statementType'> {
  readonly params: Parameters | undefined;
  /** Statements of other types are refused. Default: all types are allowed. */
  readonly statementTypes?: readonly StatementType[] | undefined;
  readonly stream: boolean;
}

const pendingState = { ready: 0, notReady: 1, error: 2, noTasks: 3 } as const;

/**
 * Starts a prepared statement. Resolves when its first rows are available (streaming) or when all of them are. The work
 * is done in tasks that each occupy a thread for some milliseconds only, so that long and short queries take turns.
 * If it throws, `onFree` isn't called.
 */
export async function execute(statement: Pointer, execution: Execution): Promise<QueryResult> {
  const lib = library();
  const { calls, sql } = execution;
  const statementType = statementTypeOf(lib.prepared_statement_type(statement));
  if (execution.statementTypes?.includes(statementType) === false)
    throw new DuckDbError('Statement', `${statementType} statements are not allowed here`);
  bindParameters(statement, execution.params ?? []);
  const streaming = execution.stream && statementType === 'SELECT';
  const pending = cell();
  try {
    const start = streaming ? lib.pending_prepared_streaming : lib.pending_prepared;
    if ((await calls.call<number>(start, statement, pending)) !== 0)
      throw parseError(lib.pending_error(pointerIn(pending)), sql);
    await workUntilReady(pointerIn(pending), execution);
    const result = Buffer.alloc(resultBytes);
    if (lib.execute_pending(pointerIn(pending), result) !== 0) {
      const error = parseError(lib.result_error(result), sql);
      lib.destroy_result(result);
      throw error;
    }
    return new QueryResult({ ...execution, streaming, statementType }, result);
  } finally {
    lib.destroy_pending(pending);
  }
}

async function workUntilReady(pending: Pointer, { calls, lease, sql }: Execution): Promise<void> {
  const lib = library();
  // The start of a query clears an earlier interruption. DuckDB's threads would then run it to its end, and
  // disconnecting would wait for them.
  if (lease.stopCause() !== undefined) lease.interrupt();
  for (let idle = 0; ;) {
    lease.throwIfStopped();
    const state = await calls.call<number>(lib.pending_execute_task, pending);
    if (state === pendingState.ready) return;
    if (state === pendingState.error) throw parseError(lib.pending_error(pending), sql);
    if (state === pendingState.noTasks) {
      // DuckDB's own threads do the remaining work. Check soon, then less and less often.
      await calls.pause(Math.min(0.05 * 1.15 ** idle++, 10));
    } else if (state === pendingState.notReady) idle = 0;
    else throw new DuckDbError('INTERNAL', `unknown state ${state} of a pending query`);
  }
}
