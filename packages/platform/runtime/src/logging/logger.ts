import pino, { type DestinationStream } from 'pino';
import { textDestination } from './log-text.ts';

export type Logger = pino.Logger;

export interface LoggerOptions {
  /** `auto`: `warn` if standard error is a terminal, otherwise `info`. */
  readonly level?: pino.LevelWithSilent | 'auto';
  /** `auto`: text if standard error is a terminal, otherwise JSON. */
  readonly format?: 'auto' | 'json' | 'text';
  /** The service's name, a field of every line. */
  readonly name?: string;
  /**
   * Where lines are written. The default is standard error, written synchronously, so that no line is lost in a crash.
   */
  readonly destination?: DestinationStream;
}

/** Fields whose values are never logged, neither at the top level nor in a nested object. */
const secretFields = [
  'password',
  'secret',
  'secretKey',
  'accessKey',
  'sessionToken',
  'token',
  'apiKey',
  'authorization',
  'cookie',
];

/** Creates a logger. Children (`logger.child({component: 'wal'})`) share level and destination. */
export function createLogger(options: LoggerOptions = {}): Logger {
  const { level = 'info', format = 'auto', name } = options;
  const destination = options.destination ?? pino.destination({ fd: 2, sync: true });
  const isTerminal = !options.destination && process.stderr.isTTY === true;
  const asText = format === 'text' || (format === 'auto' && isTerminal);
  return pino(
    {
      level: level === 'auto' ? (isTerminal ? 'warn' : 'info') : level,
      base: name === undefined ? {} : { name },
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      redact: { paths: secretFields.flatMap((field) => [field, `*.${field}`]), censor: '[redacted]' },
    },
    asText ? textDestination(destination) : destination,
  );
}
