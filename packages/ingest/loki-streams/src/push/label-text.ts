import { unescapeString } from '@signaldb/codecs/go-string';
import { OtlpDecodeError } from '@signaldb/otlp';

/** Loki allows fewer characters. `labelName` replaces the others when a query reads the label. */
const bareName = /\s*([^\s=,{}"'`!~]+)/y;

/** Parses the labels of a stream in protobuf, a string such as `{app="shop", env="prod"}`. @throws OtlpDecodeError */
export function parseLabelText(text: string): Map<string, string> {
  try {
    return parseEscaped(text);
  } catch (error) {
    if (!text.startsWith('{level="') || !text.endsWith('"}')) throw error;
    return parseWinstonLabels(text);
  }
}

/**
 * winston-loki writes `{level="info",term="12" pizza"}`, without escapes. It sends a rejected request again and again, with
 * all later lines added, so its labels are split at `",name="`.
 */
function parseWinstonLabels(text: string): Map<string, string> {
  const namesAndValues = `",${text.slice(1, -2)}`.split(/",([^",=]+)="/);
  const labels = new Map<string, string>();
  for (let i = 1; i < namesAndValues.length; i += 2) labels.set(namesAndValues[i]!, namesAndValues[i + 1]!);
  return labels;
}

function parseEscaped(text: string): Map<string, string> {
  let at = 0;
  const fail = (expected: string): never => {
    const shown = JSON.stringify(text.slice(0, 200));
    throw new OtlpDecodeError(
      `invalid labels ${shown}: expected ${expected} at character ${at + 1}; write them as {app="shop"}`,
    );
  };
  const peek = (): string | undefined => {
    while (at < text.length && text[at]! <= ' ') at++;
    return text[at];
  };
  const take = (character: string): boolean => peek() === character && ++at > 0;

  function readName(): string {
    if (peek() === '"') return readString() || fail('a name');
    bareName.lastIndex = at;
    const name = bareName.exec(text)?.[1] ?? fail('a name');
    at = bareName.lastIndex;
    return name;
  }

  function readString(): string {
    const quote = peek();
    if (quote !== '"' && quote !== "'" && quote !== '`') return fail('a string in quotes');
    const start = ++at;
    while (at < text.length && text[at] !== quote) at += text[at] === '\\' && quote !== '`' ? 2 : 1;
    if (at >= text.length) return fail('a closing quote');
    const content = text.slice(start, at++);
    // Some senders don't escape backslashes, so an unknown escape stays as it is.
    return quote === '`' ? content : unescapeString(content, quote, (sequence) => sequence);
  }

  const labels = new Map<string, string>();
  if (!take('{')) fail('{');
  while (!take('}')) {
    const name = readName();
    if (!take('=')) fail('=');
    labels.set(name, readString());
    if (!take(',') && peek() !== '}') fail(', or }');
  }
  if (peek() !== undefined) fail('the end');
  return labels;
}
