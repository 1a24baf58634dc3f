import type { RecordBatch } from 'apache-arrow';
import { describePrepared, type StatementDescription } from './describe.ts';
import { DuckDbError, parseError } from './error.ts';
import { execute } from './execute.ts';
import type { Calls } from './ffi/calls.ts';
import { library, type Pointer, resultBytes } from './ffi/library.ts';
import { Lease } from './lease.ts';
import type { Parameters } from './parameters.ts';
import type { Prepared } from './prepared.ts';
import { checkedText, type ExtractedStatements, extractStatements, refuseNul, takeValue } from './prepared.ts';
import type { BatchLimits, QueryResult } from './query-result.ts';
import { quoteLiteral } from './quote.ts';
import { RegisteredBatches, type Registration } from './registered-batches.ts';
import type { StatementType } from './statement-type.ts';

/** Options of `Connection.query`. */
export interface QueryOptions extends BatchLimits {
  readonly params?: Parameters | undefined;
  /** Aborting it interrupts the query. Pending calls then reject with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /**
   * true (default): batches are returned while the query runs, so memory stays bounded. false: the whole result is
   * computed first, in turns with other queries. This is better for results that are known to be small.
   */
  readonly stream?: boolean;
  /** The types of statements that may run. Others are rejected. Default: all. */
  readonly statementTypes?: readonly StatementType[] | undefined;
}

/** DuckDB's serialized syntax tree, with one node per statement. */
export interface SyntaxTree {
  readonly statements: readonly unknown[];
}

/** A connection that is lent to another thread. */
export interface Loan {
  /** The argument for `borrowConnection` on the other thread. */
  readonly address: bigint;
  /**
   * Makes the running call on the connection fail soon. A statement that is just starting may miss the interruption, so
   * repeat the call until the loan has ended.
   */
  interrupt(): void;
  /** Ends the loan. Call it when the other thread has finished. May be called twice. */
  release(): void;
}

/**
 * One session of a database. It does one thing at a time. While a call is pending or a result is open, other calls are
 * rejected with `Busy`. Connections are cheap, so use several. After `close`, every call rejects with `Closed`.
 */
export class Connection implements AsyncDisposable {
  readonly #calls: Calls;
  readonly #sqlBytesMax: number;
  readonly #onClose: (pointer: Pointer) => void;
  readonly #pointer: Pointer;
  #registered: RegisteredBatches | undefined;
  #lease: Lease | undefined;
  #result: QueryResult | undefined;
  #closing: Promise<void> | undefined;

  /** Created by `Database.connect` and `borrowConnection`. `onClose` disconnects, if the connection isn't borrowed. */
  constructor(pointer: Pointer, calls: Calls, sqlBytesMax: number, onClose: (pointer: Pointer) => void) {
    this.#pointer = pointer;
    this.#calls = calls;
    this.#sqlBytesMax = sqlBytesMax;
    this.#onClose = onClose;
  }

  /**
   * Runs one statement. The result occupies the connection until it is read to the end or closed. @throws DuckDbError
   */
  async query(sql: string, options: QueryOptions = {}): Promise<QueryResult> {
    const lease = this.#take(options.signal);
    try {
      const result = await this.#prepared(sql, lease, (statement) =>
        execute(statement, {
          calls: this.#calls,
          lease,
          onFree: () => lease.release(),
          sql,
          params: options.params,
          statementTypes: options.statementTypes,
          stream: options.stream ?? true,
          limits: options,
        }),
      );
      if (this.#closing !== undefined) {
        await result.close();
        throw new DuckDbError('Closed', 'the connection was closed during the call');
      }
      this.#result = result;
      return result;
    } catch (error) {
      // The cause of an interruption is known only until the lease is released.
      const shown = lease.explain(error);
      lease.release();
      throw shown;
    }
  }

  /** Runs any number of statements in order and discards their results. Returns how many rows the last one changed. */
  run(sql: string, options: Pick<QueryOptions, 'params' | 'signal' | 'statementTypes'> = {}): Promise<number> {
    return this.#during(options.signal, async (lease) => {
      using statements = await this.#extract(sql);
      let changed = 0;
      for (let i = 0; i < statements.count; i++) {
        using statement = await this.#prepare(statements, i, sql, lease);
        await using result = await this.#execute(statement.pointer, lease, sql, options);
        changed = result.rowsChanged;
      }
      return changed;
    });
  }

  /**
   * Runs short statements, such as CREATE VIEW, with one call into DuckDB. `run` takes five for each, and binds it twice.
   * They don't take turns with other queries. Returns the first value of the result as text, or '' if there is none.
   * @throws DuckDbError `Busy` while batches are registered, because nothing checks how often they would be read
   */
  runShort(sql: string, { signal }: Pick<QueryOptions, 'signal'> = {}): Promise<string> {
    return this.#during(signal, async () => {
      if (this.#registered !== undefined)
        throw new DuckDbError('Busy', `release the batches of ${this.#registered.name} first`);
      const [text, result] = [checkedText(sql, this.#sqlBytesMax), Buffer.alloc(resultBytes)];
      return takeValue(await this.#calls.call(library().query, this.#pointer, text, result), result, sql);
    });
  }

  /** Describes a statement without running it: its type, columns and parameters. */
  describe(sql: string): Promise<StatementDescription> {
    return this.#during(undefined, (lease) =>
      this.#prepared(sql, lease, async (statement) => describePrepared(this.#pointer, statement)),
    );
  }

  /**
   * Lends the connection to another thread of this process. Until the loan ends, the connection is busy for everybody
   * else.
   */
  lend(): Loan {
    const lease = this.#take(undefined);
    return {
      address: this.#pointer,
      interrupt: () => lease.interrupt(),
      release: () => lease.release(),
    };
  }

  /** The syntax tree of SELECT statements. @throws DuckDbError `Parser` with the position, `Statement` for other statements */
  async parse(sql: string): Promise<SyntaxTree> {
    return JSON.parse(await this.parseToJson(sql));
  }

  /** The syntax tree as JSON. The text can be passed on, however deep the tree is. */
  async parseToJson(sql: string): Promise<string> {
    refuseNul(sql);
    const json = await this.runShort(`SELECT json_serialize_sql(${quoteLiteral(sql)})`);
    if (!json.startsWith('{"error":true')) return json;
    const { error_message: message, error_type: type, ...rest } = JSON.parse(json);
    if (type !== 'parser') throw new DuckDbError('Statement', String(message));
    throw parseError(JSON.stringify({ exception_type: 'Parser', exception_message: message, ...rest }), sql);
  }

  /**
   * Makes batches available as a table of this connection, without copying them. Only one such table can exist at a
   * time, and its memory is kept until it is released. If schemas differ, columns are matched by name, and missing ones
   * are null. A statement may read the table only once; one that would read it twice is rejected. `CREATE TEMP TABLE …
   * AS` makes a copy without this limit.
   * @throws DuckDbError `Unsupported` for types that DuckDB doesn't support, `Busy` while another table is registered
   */
  registerBatches(name: string, batches: readonly RecordBatch[]): Registration {
    this.#throwIfTaken();
    if (this.#registered !== undefined)
      throw new DuckDbError(
        'Busy',
        `the batches of ${this.#registered.name} are already registered on this connection`,
      );
    const registered = new RegisteredBatches(this.#pointer, name, batches);
    this.#registered = registered;
    return {
      release: () => {
        if (this.#closing !== undefined || this.#registered !== registered) return;
        this.#throwIfTaken();
        this.#registered = undefined;
        registered.drop();
      },
    };
  }

  /** Interrupts the running call, frees the open result and disconnects. May be called twice. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    const lease = this.#lease;
    lease?.stop();
    await this.#result?.close();
    await lease?.over;
    // DuckDB's threads may still be working on a result that wasn't read to the end, and read the batches meanwhile.
    // Disconnecting waits for them.
    this.#onClose(this.#pointer);
    this.#registered?.free();
    this.#registered = undefined;
  }

  #throwIfTaken(): void {
    if (this.#closing !== undefined) throw new DuckDbError('Closed', 'the connection is closed');
    if (this.#lease !== undefined) {
      throw new DuckDbError(
        'Busy',
        'the connection is busy: a call is running, or a result was neither read to the end nor closed',
      );
    }
  }

  #take(signal: AbortSignal | undefined): Lease {
    this.#throwIfTaken();
    const lease = new Lease(this.#pointer, signal, () => {
      this.#lease = undefined;
      this.#result = undefined;
    });
    this.#lease = lease;
    return lease;
  }

  async #during<T>(signal: AbortSignal | undefined, work: (lease: Lease) => Promise<T>): Promise<T> {
    const lease = this.#take(signal);
    try {
      return await work(lease);
    } catch (error) {
      throw lease.explain(error);
    } finally {
      lease.release();
    }
  }

  async #prepare(statements: ExtractedStatements, index: number, sql: string, lease: Lease): Promise<Prepared> {
    if (this.#registered !== undefined) {
      if (statements.count !== 1)
        throw new DuckDbError('Statement', 'only one statement can run at a time while batches are registered');
      this.#registered.arm();
      this.#registered.check(await this.#plan(sql, lease));
    }
    lease.throwIfStopped();
    return statements.prepare(index);
  }

  /** The plan of a statement as JSON text, or '' if it has none. */
  async #plan(sql: string, lease: Lease): Promise<string> {
    const explain = `EXPLAIN (FORMAT json) ${sql}`;
    using statements = await this.#extract(explain).catch(() => undefined);
    if (statements === undefined) return '';
    using statement = await statements.prepare(0);
    const result = await this.#execute(statement.pointer, lease, sql, { params: [] });
    return String((await result.table()).getChild('explain_value')?.get(0));
  }

  /** Runs a prepared statement to its end. Its result doesn't release the lease. */
  #execute(
    statement: Pointer,
    lease: Lease,
    sql: string,
    options: Pick<QueryOptions, 'params' | 'statementTypes'>,
  ): Promise<QueryResult> {
    const { params, statementTypes } = options;
    const fixed = { calls: this.#calls, onFree: () => {}, stream: false, limits: {} };
    return execute(statement, { ...fixed, lease, sql, params, statementTypes });
  }

  #extract(sql: string): Promise<ExtractedStatements> {
    return extractStatements(this.#calls, this.#pointer, sql, this.#sqlBytesMax);
  }

  async #prepared<T>(sql: string, lease: Lease, use: (statement: Pointer) => Promise<T>): Promise<T> {
    using statements = await this.#extract(sql);
    if (statements.count !== 1)
      throw new DuckDbError('Statement', `expected one statement, but the SQL text has ${statements.count}`);
    using statement = await this.#prepare(statements, 0, sql, lease);
    return await use(statement.pointer);
  }
}
