// SQL that converts text to a type. DuckDB's casts round numbers, drop offsets and take 3/4/26 for a day in the year 3,
// so each cast gets only the spellings that it keeps exactly. Any other value becomes null, and its row is rejected.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb/syntax';
import type { TextOptions } from './text-options.ts';

export type Spelling = Pick<TextOptions, 'date_format' | 'timestamp_format' | 'decimal_separator'>;

/** What `String.trim` removes. */
const blanks = String.fromCharCode(...Array(0x3001).keys(), 0xfeff).replace(/\S/g, '');
export const trimmed = (text: string): string => `trim(${text}, '${blanks}')`;

const matches = (text: string, pattern: string): string => `regexp_full_match(${text}, '${pattern}')`;
const only = (condition: string, value: string): string => `CASE WHEN ${condition} THEN ${value} END`;
const cast = (text: string, type: string): string => `TRY_CAST(${text} AS ${type})`;

/** Evaluates an expression once, however often `use` refers to it. */
const bind = (name: string, value: string, use: (name: string) => string): string =>
  `list_transform([${value}], lambda ${name}: ${use(name)})[1]`;

const isNested = (type: string): boolean => /^(STRUCT|MAP)\(|\]$/.test(type);
const isTime = (type: string): boolean => /^(DATE|TIMESTAMP)/.test(type);

/**
 * @param type as DuckDB writes it
 * @param isInferred whether the type was chosen because it holds the values
 */
export function conversion(text: string, type: string, spelling: Spelling, isInferred = false): string {
  if (type === 'VARCHAR') return text;
  if (isNested(type)) {
    if (isInferred) return `TRY(from_json(${text}, ${quoteLiteral(JSON.stringify(type))}))`;
    return `TRY(${bind('v0', type.includes('DECIMAL') ? withQuotedNumbers(text) : text, (v) => nested(v, type, spelling, 1))})`;
  }
  // SignalDB writes bytes as hexadecimal digits, and DuckDB with escapes.
  if (type === 'BLOB')
    return `CASE WHEN ${matches(text, '([[:xdigit:]]{2})*')} THEN unhex(${text}) ELSE coalesce(${cast(text, type)}, encode(${text})) END`;
  const checked = bind('t', trimmed(text), (t) => scalar(t, type, spelling));
  if (isTime(type) && (spelling.date_format || spelling.timestamp_format)) return checked;
  if (isInferred) return `coalesce(${cast(text, type)}, ${checked})`;
  const usual = usualSpelling(type, spelling);
  return usual ? `CASE WHEN ${matches(text, usual)} THEN ${cast(text, type)} ELSE ${checked} END` : checked;
}

/** The number of decimal places of an exact number. Undefined for other types. */
const scaleOf = (type: string): number | undefined =>
  /^(DECIMAL|\w*INT(EGER)?$)/.test(type) ? Number(/,(\d+)\)/.exec(type)?.[1] ?? 0) : undefined;

const secondsOf = (type: string): string => {
  const places = { _S: 0, MS: 3, NS: 9 }[type.slice(-2)] ?? 6;
  return String.raw`:\d\d(\.\d{0,${places}}0*)?`;
};

/** Values that need only the cast, which is 20 times as fast as all checks. */
function usualSpelling(type: string, { decimal_separator: point }: Spelling): string | undefined {
  const scale = scaleOf(type);
  if (scale !== undefined) return scale > 0 && point === '.' ? String.raw`-?\d+(\.\d{1,${scale}})?` : String.raw`-?\d+`;
  if (type === 'DOUBLE' && point === '.') return String.raw`-?(\d{1,9}(\.\d{1,6})?|\d{1,3}\.\d{1,12})`;
  if (type === 'BOOLEAN') return '[a-zA-Z01]+';
  if (type === 'DATE') return String.raw`\d{4}-\d\d-\d\d`;
  const zone = type.endsWith('ZONE') ? String.raw`(Z|[-+]\d\d(:\d\d)?)?` : 'Z?';
  return isTime(type) ? String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d${secondsOf(type)}${zone}` : undefined;
}

function scalar(text: string, type: string, spelling: Spelling): string {
  if (isTime(type)) return time(text, type, spelling);
  if (/^TIME(_NS)?$/.test(type))
    return only(matches(text, String.raw`\d\d?:\d\d(${secondsOf(type)})?`), cast(text, type));
  if (type === 'INTERVAL') return interval(text);
  const scale = scaleOf(type);
  if (scale === undefined && type !== 'DOUBLE' && type !== 'FLOAT') return cast(text, type);
  const number = spelling.decimal_separator === ',' ? `translate(${text}, '.,', '?.')` : text;
  const value = cast(number, type);
  const digitsOf = (written: string) => String.raw`trim(regexp_replace(${written}, '[eE].*|\D', '', 'g'), '0')`;
  const digits = digitsOf(number);
  const isNumber = matches(number, String.raw`(?i)[-+]?((\d+\.?\d*|\.\d+)(e[-+]?\d+)?|nan|inf(inity)?)`);
  // Rounding changes the significant digits. Some programs print more digits of a double than it needs.
  const longer = `printf('%.' || least(greatest(length(${digits}) - 1, 0), 60) || 'e', ${value}::DOUBLE)`;
  const printed = [`${value}::VARCHAR`, ...(scale === undefined ? [longer] : [])];
  return only(`${isNumber} AND ${digits} IN (${printed.map(digitsOf).join(', ')})`, value);
}

/** As DuckDB writes it, or in ISO 8601 as SignalDB does: `P1M2DT0.5S`. */
function interval(text: string): string {
  const iso = String.raw`P(?:(-?\d+)M)?(?:(-?\d+)D)?T(-?[\d.]+)S`;
  const part = (n: number, type: string) =>
    cast(`coalesce(nullif(regexp_extract(${text}, '${iso}', ${n}), ''), '0')`, type);
  const ofIso = `to_months(${part(1, 'INTEGER')}) + to_days(${part(2, 'INTEGER')})
    + to_microseconds(${cast(`${part(3, 'DECIMAL(24,6)')} * 1000000`, 'BIGINT')})`;
  const value = `CASE WHEN ${matches(text, iso)} THEN ${ofIso} ELSE ${cast(text, 'INTERVAL')} END`;
  return only(String.raw`NOT regexp_matches(${text}, '\.\d{6}\d*[1-9]')`, value);
}

/** A time with an offset becomes the same moment in UTC. */
function time(text: string, type: string, { date_format, timestamp_format }: Spelling): string {
  const formatted = [date_format, timestamp_format].flatMap((format) => {
    if (!format) return [];
    const hasNanoseconds = format.includes('%n');
    const parsed = `try_strptime(${text}, ${quoteLiteral(format)})::${hasNanoseconds ? 'TIMESTAMP_NS' : 'TIMESTAMP'}`;
    const value = cast(type === 'TIMESTAMP_NS' ? parsed : `${parsed}::TIMESTAMP`, type);
    const back = type === 'TIMESTAMP_NS' ? value : `${value}::TIMESTAMP`;
    // %Y also reads a year of two digits.
    return only(`year(${parsed}) >= 100 AND ${back} = ${parsed}`, value);
  });
  const clock =
    type === 'DATE'
      ? String.raw`00?:00(:00(\.0*)?)?( ?(Z|UTC|[-+]00(:?00)?))?`
      : String.raw`\d\d?:\d\d(${secondsOf(type)})?( ?(Z|UTC|[-+]\d\d(:?\d\d)?)${type === 'TIMESTAMP_NS' ? '' : String.raw`| [A-Z]\w+/[\w/+-]+`})?`;
  // DuckDB reads a zone only after seconds, and no space before an offset.
  const withSeconds = String.raw`regexp_replace(${text}, '^([^:]+:\d\d)($|[^:])', '\1:00\2')`;
  const joined = String.raw`regexp_replace(regexp_replace(${withSeconds}, ' ?(UTC|Z)$', 'Z'), ' ([-+])', '\1')`;
  const iso = type === 'TIMESTAMP_NS' ? cast(joined, 'TIMESTAMPTZ_NS') : `${cast(joined, 'TIMESTAMPTZ')}::TIMESTAMP`;
  const isIso = matches(text, String.raw`\d{4}[-/]\d\d?[-/]\d\d?([T ]${clock})?|-?infinity`);
  return `coalesce(${[...formatted, only(isIso, cast(iso, type))].join(', ')})`;
}

/** DuckDB reads the fractions of JSON as doubles, unless they are strings. */
const withQuotedNumbers = (json: string): string =>
  String.raw`CASE WHEN json_valid(${json}) THEN replace(replace(regexp_replace(${json},
    '("(?:[^"\\]|\\.)*")|(-?\d[\d.eE+-]*)', '\1' || chr(1) || '\2' || chr(1), 'g'), chr(1) || chr(1), ''), chr(1), '"')
    ELSE ${json} END`;

/** Converts JSON, or a value as DuckDB writes it. It throws if any part doesn't fit. */
function nested(text: string, type: string, spelling: Spelling, depth: number): string {
  const fail = `CASE WHEN CAST('!' || ${text} AS BOOLEAN) THEN NULL END`;
  if (!isNested(type)) return `coalesce(${conversion(text, type, { ...spelling, decimal_separator: '.' })}, ${fail})`;
  const [item, whole] = [`v${depth}`, `w${depth}`];
  const part = (partType: string) => nested(item, partType, spelling, depth + 1);
  const each = (list: string, itemType: string) => `list_transform(${list}, lambda ${item}: ${part(itemType)})`;
  const parsed = (jsonType: string, ofJson: string, ofText: string) =>
    `CASE WHEN NOT json_valid(${text}) THEN ${ofText} WHEN json_type(${text}) = '${jsonType}' THEN ${ofJson} ELSE ${fail} END`;
  const itemType = /^(.*)\[\d*\]$/s.exec(type)?.[1];
  if (itemType)
    return `${each(parsed('ARRAY', `json_extract_string(${text}, '$[*]')`, `${text}::VARCHAR[]`), itemType)}::${type}`;
  const list = type.slice(type.indexOf('(') + 1, -1);
  const parts = partsOf(list);
  const entries = `map(json_keys(${text}), json_extract_string(${text}, '$.*'))`;
  if (type.startsWith('MAP'))
    return bind(
      whole,
      parsed('OBJECT', entries, `${text}::MAP(VARCHAR, VARCHAR)`),
      (map) => `map(${each(`map_keys(${map})`, parts[0]!)}, ${each(`map_values(${map})`, parts[1]!)})`,
    );
  const fields = fieldsOf(list).map((field) => ({ ...field, key: quoteLiteral(field.name) }));
  const keys = `[${fields.map(({ key }) => key).join(', ')}]`;
  const ofText = bind(
    whole,
    `${text}::STRUCT(${fields.map(({ name }) => `${quoteIdentifier(name)} VARCHAR`).join(', ')})`,
    (struct) => `map(${keys}, [${fields.map(({ key }) => `${struct}[${key}]`).join(', ')}])`,
  );
  return bind(whole, parsed('OBJECT', entries, ofText), (map) => {
    const values = fields.map((field) => `${field.key}: ${bind(item, `${map}[${field.key}]`, () => part(field.type))}`);
    return `CASE WHEN list_has_all(${keys}, map_keys(${map})) THEN {${values.join(', ')}} ELSE ${fail} END`;
  });
}

/** The names and types in a list such as `id BIGINT, "unit price" DECIMAL(9,2)`. */
export const fieldsOf = (list: string): { readonly name: string; readonly type: string }[] =>
  partsOf(list).map((field) => {
    const [, quoted, plain = '', type = ''] = /^(?:"((?:[^"]|"")*)"|([^\s=:]*))[\s=:]*(.*)$/s.exec(field)!;
    return { name: quoted?.replaceAll('""', '"') ?? plain, type };
  });

/** Splits a list at the commas outside of parentheses and quotes. */
function partsOf(list: string): string[] {
  const parts = [''];
  let depth = 0;
  for (const [token] of list.matchAll(/"[^"]*"|./gs)) {
    depth += Number(token === '(') - Number(token === ')');
    if (token === ',' && depth === 0) parts.push('');
    else parts[parts.length - 1] += token;
  }
  return parts.map((part) => part.trim()).filter(Boolean);
}
