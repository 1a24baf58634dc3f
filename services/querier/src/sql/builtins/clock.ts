// A rule's query runs at the time of its evaluation, which may be long past. Macros in the session hide the functions
// with which DuckDB reads the clock. Keywords such as `current_date`, views and `ago` call these functions too.

/** The overloads that replace each of DuckDB's functions, given an expression for the time. */
const clockFunctions: Readonly<Record<string, (now: string) => string>> = {
  now: (now) => `() AS ${now}`,
  get_current_timestamp: (now) => `() AS ${now}`,
  transaction_timestamp: (now) => `() AS ${now}`,
  current_localtimestamp: (now) => `() AS ${now}::TIMESTAMP`,
  current_date: (now) => `() AS ${now}::DATE`,
  today: (now) => `() AS ${now}::DATE`,
  get_current_time: (now) => `() AS ${now}::TIMETZ`,
  current_localtime: (now) => `() AS ${now}::TIMESTAMP::TIME`,
  age: (now) => `(a) AS system.main.age(${now}::DATE::TIMESTAMP, a), (a, b) AS system.main.age(a, b)`,
};

/** SQL that stops a session's clock at a Unix time in milliseconds. Without a time, the clock stays as it is. */
export function createClock(timeMs: number | undefined): string[] {
  if (timeMs === undefined) return [];
  const now = `(TIMESTAMPTZ '${new Date(timeMs).toISOString()}')`;
  return Object.entries(clockFunctions).map(([name, overloads]) => `CREATE TEMP MACRO "${name}"${overloads(now)}`);
}

export const isClockFunction = (name: string): boolean => Object.hasOwn(clockFunctions, name.toLowerCase());
