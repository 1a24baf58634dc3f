// A line from Loki's push API is stored with a level even if its sender stated none: the acceptor, or the Loki that it
// was imported from, has then guessed it from the line's words. Nothing marks a guess, so a level counts as stated only
// if the row itself confirms it. This holds for the rows of every release.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import { levelLabel, levelNames, levelSpellings, levels, pushScope, severityOf } from '@signaldb/loki-streams';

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

const lineKeys = [...levelNames, 'log.level'];
const pair = String.raw`[^\s="]+=(?:"(?:[^"\\]|\\.)*"|[^\s"]*)`;
const key = lineKeys.map((name) => name.replace('.', '[.]')).join('|');
/** The whole line consists of pairs, so this is no sentence such as "switched to level=debug". */
const logfmtLine = String.raw`^\s*(?:${pair}\s+)*?(?:${key})="?([A-Za-z]+)"?(?:\s+${pair})*\s*$`;
const klogHeader = String.raw`^([IWEF])\d{4}(?:\d{4})? \d\d:\d\d:\d\d\.\d`;
const jsonPaths = list([...lineKeys.map((name) => `$."${name}"`), '$.log.level']);

const wordsOfLine = `CASE WHEN json_valid(body) THEN [lower(word) FOR word IN json_extract_string(body, ${jsonPaths})]
  ELSE [lower(regexp_extract(body, ${quoteLiteral(logfmtLine)}, 1)), regexp_extract(body, ${quoteLiteral(klogHeader)}, 1)] END`;

/**
 * SQL that is true for the rows of `logs` whose level is a guess, and false for all others.
 * @param hasColumn whether the table has a column of exactly this name
 */
export function guessedLevelSql(hasColumn: (name: string) => boolean): string {
  const labels = ['resource', 'log'].flatMap((scope) => {
    const columns = levelNames.map((name) => `${scope}.${name}`).filter(hasColumn);
    return [
      ...columns.map((column) => `[lower(${quoteIdentifier(column)}::VARCHAR)]`),
      `[lower(json_extract_string(entry.value, 'stringValue')) FOR entry IN ${scope}_overflow IF list_contains(${list(levelNames)}, entry.key)]`,
    ];
  });
  const wordsOfLabels = `list_concat(${labels.join(', ')})`;
  // 0 says that the sender has stated no level. That is wrong if it has stated an unknown one, such as `crit`.
  const hasWord = `len([word FOR word IN list_concat(${wordsOfLabels}, ${wordsOfLine}) IF word != '']) > 0`;
  const stated = [
    `list_has_any(${wordsOfLevel}, ${wordsOfLabels})`,
    ...(hasColumn('log.severity_number')
      ? [`(TRY_CAST("log.severity_number"::VARCHAR AS SMALLINT)::INTEGER + 3) // 4 = (severity_number + 3) // 4`]
      : []),
    `list_has_any(${wordsOfLevel}, ${wordsOfLine})`,
  ];
  return `(CASE WHEN scope_name IS DISTINCT FROM ${quoteLiteral(pushScope)} THEN FALSE WHEN severity_number = 0 THEN ${hasWord}
    ${stated.map((test) => `WHEN ${test} THEN FALSE`).join(' ')} ELSE TRUE END)`;
}
