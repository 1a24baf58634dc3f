import type { FlightActions } from '@signaldb/flight';
import type { ParameterLimits } from './bound-rows.ts';
import type { FlightSqlHandlers } from './handlers.ts';
import type { Statements } from './statements.ts';
import type { TicketSeal } from './ticket-seal.ts';

/** What the calls of one service share. */
export interface ServiceParts {
  readonly handlers: FlightSqlHandlers;
  readonly statements: Statements;
  /** Protects the handles of prepared statements. */
  readonly handleSeal: TicketSeal;
  /** The actions that Flight itself defines. */
  readonly standard: FlightActions;
  readonly parameterLimits: ParameterLimits;
}
