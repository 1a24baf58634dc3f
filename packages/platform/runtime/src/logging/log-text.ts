import type { DestinationStream } from 'pino';

/** Turns JSON log lines into `12:00:01.123 INFO  acceptor  log recovered  records=12`. */
export function textDestination(target: DestinationStream): DestinationStream {
  return { write: (line) => target.write(toText(line)) };
}

/**
 * Escapes control characters as JSON does. Names and messages may come from clients, and must not look like log lines
 * or change the terminal's colours.
 */
function printable(text: string, but = ''): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the expression has to find control characters
  return text.replace(/[\x00-\x1f\x7f-\x9f\u2028\u2029]/g, (character) =>
    character === but ? character : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function toText(line: string): string {
  const { level, time, name, component, msg, err, ...fields } = JSON.parse(line) as Record<string, unknown>;
  const words = [
    String(time).slice(11, 23),
    String(level).toUpperCase().padEnd(5),
    name,
    component === name ? undefined : component,
    msg,
  ];
  const rest = Object.entries(fields).map(
    ([key, value]) => `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  const trace = err ? String((err as { stack?: string }).stack ?? JSON.stringify(err)) : undefined;
  const stack = trace ? `\n  ${printable(trace, '\n').replaceAll('\n', '\n  ')}` : '';
  return `${printable([...words, ...rest].filter((word) => word !== undefined).join(' '))}${stack}\n`;
}
