import { checkAlerts } from '../fleet/alerts.ts';
import { checkLogql } from '../fleet/logql.ts';
import { checkPromql } from '../fleet/promql.ts';
import type { Check } from './context.ts';
import { checkSearch } from './search.ts';
import { checkSignalTables } from './sql.ts';
import { checkTags } from './tags.ts';
import { checkTraces } from './trace-by-id.ts';
import { checkUserTable } from './user-table.ts';
import { checkViews } from './views.ts';

/** The checks that need only Node.js, by the names that `--only` accepts. */
export const allChecks: Readonly<Record<string, Check>> = {
  sql: checkSignalTables,
  traces: checkTraces,
  search: checkSearch,
  tags: checkTags,
  things: checkUserTable,
  views: checkViews,
  promql: checkPromql,
  logql: checkLogql,
  alerts: checkAlerts,
};
