// The acceptor stores a level for records that were sent without one. For a pushed line, releases up to 0.7 may have
// guessed it from the line's words, and so may the Loki that the line was imported from. So such a level counts only if the row itself
// confirms it. Likewise, severity 0 counts only if nothing in the row suggests a level: LogQL guesses one for records of
// OTLP when it reads them, and releases up to 0.4 stored even stated ones as 0. Releases up to 0.5 stored the level of a
// line's first similar key, so all of its keys have to agree.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import {
  derivedBits,
  derivedColumn,
  isCommonSpelling,
  type Level,
  levelKeyRanks,
  levelLabel,
  levelNames,
  levelSpellings,
  levels,
  pushScope,
  settingKeys,
  severityOf,
} from '@signaldb/loki-streams';

/** The columns of `logs` that may have a guessed level. */
export const levelColumns: readonly string[] = ['severity_number', `log.${levelLabel}`];

/** The columns that {@link guessedLevelSql} needs. */
export const levelEvidenceColumns: readonly string[] = [
  'severity_number',
  'scope_name',
  'body',
  'log_overflow',
  'resource_overflow',
];

const list = (texts: readonly string[]): string => `[${texts.map(quoteLiteral).join(', ')}]`;

/**
 * The words for the stored level, and its letter in klog's header. Numbers are left out: 20 is debug in pino, and info
 * in Python.
 */
const wordsOfLevel = `CASE severity_number ${levels
  .slice(1)
  .map((level) => {
    const words = levelSpellings.filter(([word, of]) => of === level && !/\d/.test(word)).map(([word]) => word);
    return `WHEN ${severityOf(level)} THEN ${list([...words, level[0]!.toUpperCase()])}`;
  })
  .join(' ')} END`;

const lineKeys = [...levelKeyRanks.keys()].filter((name) => !settingKeys.includes(name));
const pair = String.raw`[^\s="]+=(?:"(?:[^"\\]|\\.)*"|[^\s"]*)`;
const key = lineKeys.map((name) => name.replace('.', '[.]')).join('|');
/** The whole line consists of pairs, so this is no sentence such as "switched to level=debug". */
const logfmtLine = String.raw`^\s*${pair}(?:\s+${pair})*\s*$`;
/** Matches every pair, so that none is found within a value. The group has the value of a level's key. */
const levelPair = String.raw`(?:${key})=("(?:[^"\\]|\\.)*"|[^\s"]*)|${pair}`;
const klogHeader = String.raw`^([IWEF])\d{4}(?:\d{4})? \d\d:\d\d:\d\d\.\d`;
/** These neither confirm nor contradict a level: the numbers that loggers write beside the names of low levels. */
const ignoredValue = '|[5-7]|[12]0|[12][05]0';
const jsonPaths = list([...lineKeys.map((name) => `$."${name}"`), '$.log.level']);

const wordsOfLine = `CASE WHEN json_valid(body) THEN [lower(word) FOR word IN json_extract_string(body, ${jsonPaths})]
  WHEN regexp_matches(body, ${quoteLiteral(logfmtLine)})
    THEN [lower(trim(word, '"')) FOR word IN regexp_extract_all(body, ${quoteLiteral(levelPair)}, 1)]
  ELSE [regexp_extract(body, ${quoteLiteral(klogHeader)}, 1)] END`;

/** The values of a level's keys in a body that is a map. */
const wordsOfMap = `[lower(coalesce(member.value.stringValue, member.value.intValue))
  FOR member IN from_json(try(json_extract(body_value, '$.kvlistValue.values')), '[{"key":"VARCHAR","value":{"stringValue":"VARCHAR","intValue":"VARCHAR"}}]')
  IF list_contains(${list(lineKeys)}, member.key)]`;

/** Matches at least the lines in which LogQL guesses a level: by a word, or by an abbreviation in colour. */
const mayHaveLevel = [
  String.raw`(?i)(?:^|[\s\[({"=])(?:trace|debug|info|warn|warning|error|err|critical|fatal)(?:$|[\s\[\](){}:,!"=\x1b])`,
  String.raw`\x1b\[[\d;]*[a-z](?:tra?c|debu|dbg|inf|wa?rn|err|critical|fata|ftl)`,
].join('|');

const anyWord = levelSpellings.flatMap(([word]) => (/\d/.test(word) ? [] : word)).join('|');
/** Matches at least the lines that have a level in a key or in their header. Earlier releases knew fewer of both. */
const mayStateLevel = [
  `(?i:${key})["=]`,
  String.raw`(?:^|[\s\[(<|:.m])(?:${anyWord.toUpperCase()})(?:$|[^\w/])`,
  String.raw`(?i:(?:^\s*|[\[\t]|\x1b\[[\d;]*m)(?:${anyWord}) *[:\]|\t\x1b])`,
].join('|');

const isError = (level: Level): boolean => severityOf(level) >= severityOf('error');

/** The words for levels other than that of a sent severity. Libraries map `critical` to error or to fatal. */
const wordsOfOtherLevels = `CASE (severity_number + 3) // 4 ${levels
  .filter((level) => level !== 'unknown' && level !== 'critical')
  .map((level, index) => {
    const own = level === 'error' || level === 'fatal' ? [level, 'critical'] : [level];
    // Libraries also differ on spellings such as `verbose`, so these count only as errors.
    const isCertain = (word: string, of: Level) => isCommonSpelling(word) || (isError(of) && !isError(level));
    const others = levelSpellings.filter(([word, of]) => !own.includes(of) && !/\d/.test(word) && isCertain(word, of));
    return `WHEN ${index + 1} THEN ${list(others.map(([word]) => word))}`;
  })
  .join(' ')} END`;

/**
 * SQL that is true for the rows of `logs` whose stored level is a guess or contradicts the row, and false for all others.
 * @param hasColumn whether the table has a column of exactly this name
 */
export function guessedLevelSql(hasColumn: (name: string) => boolean): string {
  const wordsOfLabels = labelWordsSql(levelNames, hasColumn);
  const wordsOfBody = hasColumn('body_value') ? `list_concat(${wordsOfLine}, ${wordsOfMap})` : wordsOfLine;
  const hasAny = (words: string): string => `len([word FOR word IN ${words} IF word NOT IN ('', 'unknown')]) > 0`;
  const isPushed = `scope_name IS NOT DISTINCT FROM ${quoteLiteral(pushScope)}`;
  const isDerived = hasColumn(derivedColumn)
    ? `coalesce(${derivedColumn}, 0) & ${derivedBits.get('severity_number')} != 0`
    : 'FALSE';
  const line = hasColumn('body_value') ? 'coalesce(body, body_value)' : 'body';
  const shownWords = labelWordsSql([levelLabel, ...levelNames], hasColumn);
  const suggestsLevel = `${hasAny(`list_concat(${labelWordsSql([levelLabel, ...lineKeys], hasColumn)}, ${wordsOfBody})`)}
    OR regexp_matches(${line}, ${quoteLiteral(mayStateLevel)})
    OR (NOT (${isPushed}) AND regexp_matches(${line}, ${quoteLiteral(mayHaveLevel)}))`;
  const parsedKeys = lineKeys.filter((name) => !levelNames.includes(name));
  const wordsOfKeys = `list_concat(${wordsOfBody}, ${labelWordsSql(parsedKeys, hasColumn, ['log'])})`;
  const stated = [
    `list_has_any(${wordsOfLevel}, ${wordsOfLabels})`,
    ...(hasColumn('log.severity_number')
      ? [`(TRY_CAST("log.severity_number"::VARCHAR AS SMALLINT)::INTEGER + 3) // 4 = (severity_number + 3) // 4`]
      : []),
    `list_bool_and([list_contains(${wordsOfLevel}, word) FOR word IN ${wordsOfKeys} IF NOT regexp_full_match(word, ${quoteLiteral(ignoredValue)})])`,
  ];
  return `(CASE WHEN severity_number = 0 THEN (${suggestsLevel}) IS TRUE
    WHEN NOT (${isPushed} OR ${isDerived}) THEN list_has_any(${wordsOfOtherLevels}, ${shownWords}) IS TRUE
    ${stated.map((test) => `WHEN ${test} THEN FALSE`).join(' ')} ELSE TRUE END)`;
}

/** A list of a row's `severity_text` and of its attributes with these names, in lower case. */
function labelWordsSql(
  names: readonly string[],
  hasColumn: (name: string) => boolean,
  scopes = ['resource', 'scope', 'log'],
): string {
  const columns = ['severity_text', ...scopes.flatMap((scope) => names.map((name) => `${scope}.${name}`))];
  const value = `coalesce(json_extract_string(entry.value, 'stringValue'), entry.value)`;
  const lists = [
    ...columns.filter(hasColumn).map((column) => `[lower(${quoteIdentifier(column)}::VARCHAR)]`),
    ...scopes
      .map((scope) => `${scope}_overflow`)
      .filter(hasColumn)
      .map((overflow) => `[lower(${value}) FOR entry IN ${overflow} IF list_contains(${list(names)}, entry.key)]`),
  ];
  return `list_concat([], ${lists.join(', ')})`;
}
