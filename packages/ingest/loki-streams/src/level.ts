// The level of a line, which Loki calls `detected_level`.

/** The structured metadata that every line has. */
export const levelLabel = 'detected_level';

export const levels = ['unknown', 'trace', 'debug', 'info', 'warn', 'error', 'critical', 'fatal'] as const;
export type Level = (typeof levels)[number];

/** The labels, metadata and keys of lines that name a level. The first one that a line has counts. */
export const levelNames: readonly string[] = [
  ...['level', 'LEVEL', 'Level', 'severity', 'SEVERITY', 'Severity', 'SeverityText'],
  ...['lvl', 'LVL', 'Lvl', 'severity_text', 'Severity_Text', 'SEVERITY_TEXT'],
];

const spellings: Readonly<Record<Level, readonly string[]>> = {
  unknown: [],
  trace: ['trace', 'trc'],
  debug: ['debug', 'dbg'],
  info: ['info', 'inf', 'information'],
  warn: ['warn', 'wrn', 'warning'],
  error: ['error', 'err'],
  critical: ['critical'],
  fatal: ['fatal'],
};
/** The numbers of pino and bunyan. */
const numbers = { 10: 'trace', 20: 'debug', 30: 'info', 40: 'warn', 50: 'error', 60: 'fatal' } as const;

const bySpelling = new Map<string, Level>([
  ...levels.flatMap((level) => spellings[level].map((text) => [text, level] as const)),
  ...Object.entries(numbers),
]);

/** The spellings of levels, in lower case. */
export const levelSpellings: readonly (readonly [string, Level])[] = [...bySpelling];

// biome-ignore lint/suspicious/noControlCharactersInRegex: ANSI colours begin with ESC
const colours = /\x1b\[[\d;]*m/g;

/** The level that a value such as `WARNING` names, if any. It may be coloured. */
export const levelOfText = (text: string): Level | undefined => bySpelling.get(text.replace(colours, '').toLowerCase());

const severities: Readonly<Record<Level, number>> = {
  unknown: 0,
  trace: 1,
  debug: 5,
  info: 9,
  warn: 13,
  error: 17,
  critical: 18,
  fatal: 21,
};

/** The `severity_number` with which a pushed line of this level is stored. */
export const severityOf = (level: Level): number => severities[level];

const bySeverity: readonly Level[] = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'];

/** The level of a `severity_number`. OTLP has no critical level, so only pushed lines can have it. */
export function levelOfSeverity(severity: number, isPushed: boolean): Level {
  if (isPushed && severity === severities.critical) return 'critical';
  return bySeverity[(severity - 1) >> 2] ?? 'unknown';
}
