// The log engine is loaded with the first ticket, because many installations have no logs.

import type { TicketOf } from '@signaldb/protocol';
import type { Answers, QueryRun, Tail } from '../query/answers.ts';
import { type LogContext, type LogKind, logKinds } from './context.ts';

/** Answers the tickets of Loki's API. */
export function logAnswers(context: LogContext): Answers<LogKind> {
  let engine: typeof import('./answer-ticket.ts') | undefined;
  const answer = async (ticket: TicketOf<LogKind>, run: QueryRun) => {
    engine ??= await import('./answer-ticket.ts');
    return engine.answerLogTicket(context, ticket, run);
  };
  return Object.fromEntries(logKinds.map((kind) => [kind, answer])) as Record<LogKind, typeof answer>;
}

/** Answers the tickets of tails. */
export const logTail = (context: LogContext): Tail =>
  async function* (ticket, run) {
    yield* (await import('./tail.ts')).tailLogs(context, ticket, run);
  };
