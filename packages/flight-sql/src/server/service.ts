import {
  type CallContext,
  type FlightActions,
  type FlightDescriptor,
  type FlightInfo,
  type FlightMessage,
  type FlightService,
  fittingBatches,
  flightActions,
  type PollInfo,
} from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { Schema } from 'apache-arrow';
import type { SqlInfoValue } from '../metadata/sql-info.ts';
import { type Command, decodeCommand } from '../wire/command.ts';
import { planFromWire, transactionFromWire } from '../wire/statement-wire.ts';
import { type ActionContext, sqlAction, sqlActions } from './actions.ts';
import type { ParameterLimits } from './bound-rows.ts';
import { endpointActions } from './endpoints.ts';
import type { FlightSqlHandlers } from './handlers.ts';
import { metadataResult } from './metadata-commands.ts';
import { peek } from './peek.ts';
import { type PutContext, put, updateResult } from './put.ts';
import { RunningQueries } from './running-queries.ts';
import { fixedSessions } from './sessions.ts';
import { defaultSqlInfo } from './sql-info-defaults.ts';
import { decodeHandle, type HeldStatement } from './statement-handle.ts';
import { Statements } from './statements.ts';
import { plainSeal, type TicketSeal } from './ticket-seal.ts';

export interface FlightSqlOptions {
  /** Protects tickets. All servers that should accept each other's tickets need the same seal. Default: none. */
  readonly seal?: TicketSeal;
  /** Protects the handles of prepared statements, which may need a longer lifetime than tickets. Default: `seal`. */
  readonly handleSeal?: TicketSeal;
  /**
   * Serves everything that isn't part of Flight SQL: other descriptors, tickets and actions, and the calls that Flight
   * SQL doesn't use.
   */
  readonly fallback?: Partial<FlightService>;
  /**
   * The number of rows of parameters that can be bound to a query at once. The query runs once for each row.
   * Default 10 000.
   */
  readonly parameterRowsMax?: number;
  /**
   * The size of the parameters that can be bound at once. They are kept in memory together, and a query's handle and
   * ticket contain them. Default 16 MiB.
   */
  readonly parameterBytesMax?: number;
  /** The number of cancelled queries that are remembered, so that their tickets are refused. Default 10 000. */
  readonly cancelledMax?: number;
  /** The name and version in GetSqlInfo. */
  readonly server?: { readonly name: string; readonly version: string };
}

/**
 * Creates a Flight service that supports Flight SQL, based on the given handlers. It keeps no state between calls that
 * other servers would need. Handles contain everything about prepared statements, so any server with the same handlers
 * and seal can continue. https://arrow.apache.org/docs/format/FlightSql.html
 */
export function createFlightSqlService(
  handlers: FlightSqlHandlers,
  options: FlightSqlOptions = {},
): Partial<FlightService> {
  const { fallback = {} } = options;
  const sql = new SqlCalls(handlers, options);
  const { handshake, listFlights, doExchange } = fallback;
  return {
    ...(handshake && { handshake: handshake.bind(fallback) }),
    ...(listFlights && { listFlights: listFlights.bind(fallback) }),
    ...(doExchange && { doExchange: doExchange.bind(fallback) }),
    async getFlightInfo(descriptor, context) {
      const command = commandOf(descriptor);
      if (command) return sql.info(command, descriptor, context);
      return required(fallback, 'getFlightInfo', descriptor)(descriptor, context);
    },
    async pollFlightInfo(descriptor, context) {
      const command = commandOf(descriptor);
      if (command) return sql.poll(command, descriptor, context);
      return required(fallback, 'pollFlightInfo', descriptor)(descriptor, context);
    },
    async getSchema(descriptor, context) {
      const command = commandOf(descriptor);
      if (command) return sql.schema(command, context);
      return required(fallback, 'getSchema', descriptor)(descriptor, context);
    },
    async *doGet(ticket, context) {
      const command = decodeCommand(ticket);
      if (command) yield* sql.rows(command, context);
      else if (fallback.doGet) yield* fallback.doGet(ticket, context);
      else throw new GrpcError(Status.INVALID_ARGUMENT, 'the ticket was not created by this service');
    },
    async *doPut(messages, context) {
      const { first, all } = await peek(messages);
      const command = first?.descriptor && commandOf(first.descriptor);
      if (command) yield await put(command, all, sql, context);
      // For a table without batches, ADBC's bulk ingest sends nothing and waits for the number of rows.
      else if (!first) yield updateResult(0);
      else if (fallback.doPut) yield* fallback.doPut(all, context);
      else throw new GrpcError(Status.INVALID_ARGUMENT, 'DoPut needs a descriptor with a Flight SQL command');
    },
    async *doAction(action, context) {
      const results = await sqlAction(action, sql, context);
      if (results) yield* results;
      else if (fallback.doAction) yield* fallback.doAction(action, context);
      else throw new GrpcError(Status.UNIMPLEMENTED, `there is no action ${JSON.stringify(action.type)}`);
    },
    async *listActions(context) {
      yield* sqlActions(sql);
      if (fallback.listActions) yield* fallback.listActions(context);
    },
  };
}

/** Serves Flight SQL's commands, for every call that can contain them. */
class SqlCalls implements ActionContext, PutContext {
  readonly handlers: FlightSqlHandlers;
  readonly statements: Statements;
  readonly handleSeal: TicketSeal;
  readonly standard: FlightActions;
  readonly parameterLimits: ParameterLimits;
  readonly #seal: TicketSeal;
  readonly #info: Readonly<Record<number, SqlInfoValue>>;

  constructor(handlers: FlightSqlHandlers, options: FlightSqlOptions) {
    this.handlers = handlers;
    this.#seal = options.seal ?? plainSeal;
    this.handleSeal = options.handleSeal ?? this.#seal;
    const running = new RunningQueries(options.cancelledMax ?? 10_000);
    this.statements = new Statements(handlers, this.#seal, running);
    this.standard = flightActions({
      ...endpointActions(handlers, running, this.#seal),
      sessions: handlers.sessions ?? fixedSessions({}),
    });
    this.parameterLimits = {
      rowsMax: options.parameterRowsMax ?? 10_000,
      bytesMax: options.parameterBytesMax ?? 16 << 20,
    };
    this.#info = { ...defaultSqlInfo(handlers, options.server), ...handlers.info };
  }

  async info(command: Command, descriptor: FlightDescriptor, context: CallContext): Promise<FlightInfo> {
    const schema = metadataResult(command)?.schema;
    if (!schema) return this.statements.info(this.#statement(command), descriptor, context);
    const endpoints = [{ ticket: descriptor.command!, locations: [] }];
    return { schema, descriptor, endpoints, totalRecords: -1, totalBytes: -1, ordered: true };
  }

  async poll(command: Command, descriptor: FlightDescriptor, context: CallContext): Promise<PollInfo> {
    if (metadataResult(command)) return { info: await this.info(command, descriptor, context), progress: 1 };
    const held = command.name === 'TicketStatementQuery' ? this.#ticket(command) : this.#statement(command);
    return this.statements.poll(held, descriptor, context);
  }

  async schema(command: Command, context: CallContext): Promise<Schema> {
    return metadataResult(command)?.schema ?? this.statements.schema(this.#statement(command), context);
  }

  async *rows(command: Command, context: CallContext): AsyncGenerator<FlightMessage> {
    const result = metadataResult(command);
    if (result) {
      const rows = await result.read(this.handlers.metadata, context, this.#info);
      for (const batch of fittingBatches(rows)) yield { batch };
    } else if (command.name === 'TicketStatementQuery') yield* this.statements.rows(this.#ticket(command), context);
    else throw new GrpcError(Status.INVALID_ARGUMENT, `${command.name} is not allowed in a ticket`);
  }

  #ticket({ message }: Extract<Command, { name: 'TicketStatementQuery' }>): HeldStatement {
    return decodeHandle(message.statementHandle, this.#seal);
  }

  #statement(command: Command): HeldStatement {
    switch (command.name) {
      case 'CommandStatementQuery':
        return { sql: command.message.query, ...transactionFromWire(command.message.transactionId) };
      case 'CommandPreparedStatementQuery':
        return decodeHandle(command.message.preparedStatementHandle, this.handleSeal);
      case 'CommandStatementSubstraitPlan':
        return { plan: planFromWire(command.message.plan), ...transactionFromWire(command.message.transactionId) };
      default:
        throw new GrpcError(Status.INVALID_ARGUMENT, `${command.name} has no rows to fetch`);
    }
  }
}

function commandOf({ command }: FlightDescriptor): Command | undefined {
  return command && decodeCommand(command);
}

function required<C extends 'getFlightInfo' | 'pollFlightInfo' | 'getSchema'>(
  fallback: Partial<FlightService>,
  call: C,
  descriptor: FlightDescriptor,
): FlightService[C] {
  const method = fallback[call];
  if (method) return method.bind(fallback) as FlightService[C];
  const what = descriptor.path
    ? `the path ${descriptor.path.join('/')}`
    : 'a command that does not belong to Flight SQL';
  throw new GrpcError(Status.INVALID_ARGUMENT, `this server does not support ${what}`);
}
