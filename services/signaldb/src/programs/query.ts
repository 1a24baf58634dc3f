import { runOneOf } from '../program.ts';
import { logql, promql, traceql } from '../terminal/query-commands.ts';
import { sql } from '../terminal/sql-command.ts';
import { tail } from '../terminal/tail-command.ts';
import { trace } from '../terminal/trace-command.ts';

export const run = (): Promise<void> => runOneOf([sql, promql, logql, tail, traceql, trace]);
