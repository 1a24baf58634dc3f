// OTLP's names as Prometheus translates them by default.
// See https://opentelemetry.io/docs/specs/otel/compatibility/prometheus_and_openmetrics/.

const wordsOf = (text: string) => new Map(text.split(' ').map((pair) => pair.split('=') as [string, string]));

const units = wordsOf(
  'd=days h=hours min=minutes s=seconds ms=milliseconds us=microseconds ns=nanoseconds By=bytes KiBy=kibibytes ' +
    'MiBy=mebibytes GiBy=gibibytes TiBy=tebibytes KBy=kilobytes MBy=megabytes GBy=gigabytes TBy=terabytes m=meters ' +
    'V=volts A=amperes J=joules W=watts g=grams Cel=celsius Hz=hertz 1= %=percent',
);
const divisors = wordsOf('s=second m=minute h=hour d=day w=week mo=month y=year');

const tokensOf = (text: string): string[] => text.split(/[^a-zA-Z0-9:]+/).filter((token) => token !== '');

/** The words for a unit such as `By/s`: none, one or both of `bytes` and `per_second`. */
export function unitWords(unit: string): string[] {
  const slash = unit.includes('/') ? unit.indexOf('/') : unit.length;
  const wordOf = (part: string, known: ReadonlyMap<string, string>) =>
    /[{}]/.test(part) ? '' : tokensOf(known.get(part.trim()) ?? part).join('_');
  const divisor = wordOf(unit.slice(slash + 1), divisors);
  return [wordOf(unit.slice(0, slash), units), divisor && `per_${divisor}`].filter((word) => word !== '');
}

/** The name of a metric family, with the suffixes for its unit and its kind. */
export function metricNameOf(name: string, unit: string, kind: 'counter' | 'gauge' | 'other'): string {
  let tokens = tokensOf(name);
  tokens.push(...unitWords(unit).filter((word) => !tokens.includes(word)));
  const last = kind === 'counter' ? 'total' : kind === 'gauge' && unit === '1' ? 'ratio' : undefined;
  if (last) tokens = [...tokens.filter((token) => token !== last), last];
  return tokens.join('_').replace(/^\d|^$/, '_$&');
}

/** `metricNameOf` as an expression of DuckDB. @param last SQL for the suffix of the kind: `total`, `ratio` or NULL */
export function metricNameSql(name: string, unit: string, last: string): string {
  const tokens = (text: string) => `regexp_extract_all(coalesce(${text}, ''), '[a-zA-Z0-9:]+')`;
  function word(part: string, known: ReadonlyMap<string, string>): string {
    const cases = Array.from(known, ([short, long]) => `WHEN '${short}' THEN '${long}'`).join(' ');
    const spelled = `CASE trim(${part}) ${cases} ELSE regexp_replace(${part}, '.*[{}].*', '', 's') END`;
    return `nullif(list_aggregate(${tokens(spelled)}, 'string_agg', '_'), '')`;
  }
  const words = `[${word(`split_part(${unit}, '/', 1)`, units)}, 'per_' || ${word(`regexp_extract(${unit}, '/(.*)', 1)`, divisors)}]`;
  const all = `${tokens(name)} || list_filter(${words}, lambda word: NOT list_contains(${tokens(name)}, word))`;
  const ordered = `list_filter(${all}, lambda token: token IS DISTINCT FROM ${last}) || [${last}]`;
  return String.raw`regexp_replace(coalesce(list_aggregate(${ordered}, 'string_agg', '_'), ''), '^\d|^$', '_\0')`;
}

/** The label for an attribute's key. */
export function labelNameOf(key: string): string {
  const name = key.replace(/[^a-zA-Z0-9]/gu, '_');
  if (/^\d/.test(name)) return `key_${name}`;
  return /^_(?!_)/.test(name) ? `key${name}` : name;
}
