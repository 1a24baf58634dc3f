import { quoteLiteral } from '@signaldb/duckdb';
import { nearestName } from './nearest-name.ts';

const candidatesMax = 6;

/** Names that a statement could have meant. */
export interface KnownNames {
  /** The columns of the tables that it reads. */
  readonly columns: readonly string[];
}

/**
 * Improves DuckDB's message where that is possible: it names the most similar existing column, and leaves out advice
 * that can't be followed.
 */
export function plainMessage(
  message: string,
  details: Readonly<Record<string, string>>,
  { columns }: KnownNames,
): string {
  const candidates = (details.candidates ?? '').split(',').filter((name) => name !== '');
  const missing = missingColumn(message);
  if (missing !== undefined) return noColumn(missing, [...columns, ...candidates]);
  const table = /^Referenced table "([^"]*)" not found/.exec(message)?.[1];
  if (table !== undefined) return noTableOf(table, [...columns, ...candidates], message);
  if (/expression depth limit|tree depth/i.test(message)) {
    return `the statement is nested too deeply: ${/limit of (\d+)/.exec(message)?.[1] ?? 1000} levels are allowed`;
  }
  if (
    /^Cannot (compare|mix) values of type (BIGINT and (type )?(TIMESTAMP|DATE)|(TIMESTAMP|DATE).* and (type )?BIGINT)/.test(
      message,
    )
  )
    return `${message.replace(/ - an explicit cast is required$/, '')}. The tables of signals have times in nanoseconds: compare them with ago('1 hour'), or query the views spans and log_lines, whose times are timestamps`;
  const advice = message.indexOf('\nUse "SET ');
  const kept = (advice < 0 ? message : message.slice(0, advice))
    .trimEnd()
    .replace(/Either add it to the GROUP BY list/, 'either add it to the GROUP BY list');
  return shortened(kept).trim();
}

function missingColumn(message: string): string | undefined {
  const patterns = [
    /^Referenced column "([^"]*)" (?:not found in FROM|was not found)/,
    /^Values list "[^"]*" does not have a column named "([^"]*)"/,
    /^Table "[^"]*" does not have a column named "([^"]*)"/,
    /^Column "([^"]*)" does not exist on (?:left|right) side of join/,
    /^Column "([^"]*)" in (?:EXCLUDE|REPLACE|RENAME) list not found/,
    /^column ([^\s"]+) must appear in the GROUP BY clause/,
    /^Could not find key "([^"]*)" in struct/,
  ];
  return patterns.map((pattern) => pattern.exec(message)?.[1]).find((name) => name !== undefined);
}

function noColumn(name: string, known: readonly string[]): string {
  const exact = known.find((candidate) => candidate.toLowerCase() === name.toLowerCase());
  // The column exists, but not in this part of the statement.
  if (exact !== undefined)
    return `the column ${name} can’t be used here; add it to GROUP BY, use it in an aggregate function, or add its table to FROM`;
  const nearest = nearestName(name, known);
  const advice =
    nearest === undefined ? '; DESCRIBE lists the columns of a table' : `; did you mean ${shown(nearest)}?`;
  return `there is no column ${name}${advice}${overflowAdvice(name)}`;
}

/** A table has a limited number of columns. Later attributes are only in its overflow columns. */
function overflowAdvice(name: string): string {
  const [, scope, key] = /^(span|log|metric|resource|scope)\.(.+)$/.exec(name) ?? [];
  if (key === undefined || name === 'resource.service.name') return '';
  return ` (if the attribute has no column of its own, read it from its table with attribute(${scope}_overflow, ${quoteLiteral(key)}))`;
}

/** Columns of attributes have dots in their names. Without quotes, the part before a dot looks like a table. */
function noTableOf(name: string, known: readonly string[], message: string): string {
  const column = known.find((candidate) => candidate.toLowerCase().startsWith(`${name.toLowerCase()}.`));
  if (column === undefined) {
    const tables = /Candidate tables: (.*)/.exec(message)?.[1];
    return `there is no table ${name} in FROM${tables === undefined ? '' : `; there is ${tables}`}`;
  }
  return `there is no table ${name} in FROM; columns with a dot in their name are written in double quotes, such as ${shown(column)}`;
}

const shown = (name: string): string => (/^[A-Za-z_]\w*$/.test(name) ? name : `"${name}"`);

/** Shortens a long list of candidates. */
function shortened(message: string): string {
  const lines = message.split('\n');
  const first = lines.findIndex((line) => /^\t/.test(line) && !/:$/.test(line));
  if (first < 0 || lines.length - first <= candidatesMax) return message;
  return [...lines.slice(0, first + candidatesMax), '\t…'].join('\n');
}
