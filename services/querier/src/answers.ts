// What the Flight service needs from a query language: a function for each kind of its tickets.
import type { Ticket, TicketOf } from '@signaldb/protocol';
import type { RecordBatch } from 'apache-arrow';
import type { Outcome } from './outcome.ts';

/** One query: where it reports its results and costs, and the signal that stops it. */
export interface QueryRun {
  readonly outcome: Outcome;
  readonly signal: AbortSignal;
}

/** The kinds of tickets whose answers are complete before they are sent. SQL streams its rows. */
type AnsweredKind = Exclude<Ticket['kind'], 'sql' | 'share' | 'write'>;

export type Answers<Kinds extends AnsweredKind = AnsweredKind> = {
  readonly [Kind in Kinds]: (ticket: TicketOf<Kind>, run: QueryRun) => Promise<readonly RecordBatch[]>;
};

export function answerTicket(
  answers: Answers,
  ticket: TicketOf<AnsweredKind>,
  run: QueryRun,
): Promise<readonly RecordBatch[]> {
  // TypeScript can't tell that the function which a ticket's kind selects takes that ticket.
  return answers[ticket.kind](ticket as never, run);
}
