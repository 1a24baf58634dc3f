// VictoriaMetrics' JSON line format, converted to series of remote write 1.0:
// https://docs.victoriametrics.com/victoriametrics/single-server-victoriametrics/#json-line-format
import { writeLabel, writeSample } from '../remote-write.ts';
import type { WireWriter } from '../wire/writer.ts';
import { textEnd } from './long-integers.ts';

/** One line: samples of one series. */
export interface SampleLine {
  readonly labels: Readonly<Record<string, string>>;
  /** Unix time in milliseconds. */
  readonly timestamps: readonly number[];
  readonly values: readonly number[];
}

const lineForm = '{"metric":{"__name__":"up"},"values":[1],"timestamps":[1767225600000]}';
/** A line needs three levels and a member for each label. The rest leaves room for members that are ignored. */
const [containersMax, membersMax] = [100, 10_000];
/** A line of 10 MiB has fewer, if its timestamps have 13 digits. */
const valuesMax = 2_000_000;
const goEscape = /\\(?:x[\da-f]{2}|U00(?:0[\da-f]|10)[\da-f]{4}|.)/g;
const specialToken = /NaN|[+-]?Inf(?:inity)?/y;
/** By the token's first character. */
const specialJson: Readonly<Record<string, string>> = { N: '"NaN"', I: '"Inf"', '+': '"Inf"', '-': '"-Inf"' };
const specialValues = new Map<unknown, number>([
  [null, Number.NaN],
  ['NaN', Number.NaN],
  ...['Inf', '+Inf', 'Infinity', '+Infinity'].map((name) => [name, Number.POSITIVE_INFINITY] as const),
  ...['-Inf', '-Infinity'].map((name) => [name, Number.NEGATIVE_INFINITY] as const),
]);

/** Parses a line. @throws SyntaxError with the reason */
export function parseSampleLine(line: string): SampleLine {
  const { metric, timestamps, values } = JSON.parse(strictJson(line)) ?? {};
  if (!metric || typeof metric !== 'object' || !Array.isArray(timestamps) || !Array.isArray(values))
    throw new SyntaxError(`expected ${lineForm}`);
  if (Object.values(metric).some((value) => typeof value !== 'string'))
    throw new SyntaxError('the values of labels must be strings');
  if (timestamps.length !== values.length)
    throw new SyntaxError(`there are ${timestamps.length} timestamps for ${values.length} values`);
  if (!timestamps.every(Number.isSafeInteger)) throw new SyntaxError('timestamps must be Unix time in milliseconds');
  const numbers = values.map((value) => (typeof value === 'number' ? value : specialValues.get(value)));
  if (numbers.includes(undefined)) throw new SyntaxError('values must be numbers, NaN, +Inf or -Inf');
  return { labels: metric, timestamps, values: numbers as number[] };
}

/**
 * vmctl writes `NaN` and `+Inf` without quotes, and strings with the escapes of Go. This also applies the limits, because
 * `JSON.parse` takes about 70 bytes of memory for each bracket, also if the line turns out to be invalid.
 */
function strictJson(line: string): string {
  const parts: string[] = [];
  let [copied, containers, members, values] = [0, 0, 0, 0];
  const replace = (start: number, end: number, text: string) => {
    parts.push(line.slice(copied, start), text);
    copied = end;
  };
  const hasGoEscapes = /\\[xUav]/.test(line);
  for (let at = 0; at < line.length; at++) {
    const char = line[at];
    if (char === '"') {
      const start = at;
      at = textEnd(line, at);
      const text = hasGoEscapes ? line.slice(start, at) : '';
      if (text.includes('\\')) replace(start, at, text.replace(goEscape, jsonEscape));
    } else if (char === '[' || char === '{') containers++;
    else if (char === ':') members++;
    else if (char === ',') values++;
    else if (char === 'N' || char === 'I' || char === '+' || char === '-') {
      specialToken.lastIndex = at;
      const token = specialToken.exec(line)?.[0];
      if (token === undefined) continue;
      replace(at, at + token.length, specialJson[token[0]!]!);
      at += token.length - 1;
      values++;
    }
    if (containers > containersMax)
      throw new SyntaxError(`it has more than ${containersMax} lists and objects; expected ${lineForm}`);
    if (members > membersMax) throw new SyntaxError(`it has more than ${membersMax} labels`);
    if (values > valuesMax) throw new SyntaxError('it has too many samples; divide them');
  }
  return parts.join('') + line.slice(copied);
}

function jsonEscape(sequence: string): string {
  if (sequence.length === 2) return { '\\a': '\\u0007', '\\v': '\\u000b' }[sequence] ?? sequence;
  const code = Number.parseInt(sequence.slice(2), 16);
  const isInvalidUtf8 = sequence[1] === 'x' && code >= 0x80;
  return JSON.stringify(String.fromCodePoint(isInvalidUtf8 ? 0xfffd : code)).slice(1, -1);
}

export interface SeriesOptions {
  /** The indexes of the first sample and of the one after the last. Default: all samples. */
  readonly start?: number;
  readonly end?: number;
  /**
   * The format has one NaN for values and for stale markers. As a value, a stale marker would turn each rate and sum
   * over its series into NaN. So the default is true, except for the quantiles of a summary, which are commonly NaN.
   */
  readonly isNanStale?: boolean;
}

/** Appends samples as a series of a WriteRequest. */
export function writeSeries(
  out: WireWriter,
  { labels, timestamps, values }: SampleLine,
  { start = 0, end = values.length, isNanStale = !Object.hasOwn(labels, 'quantile') }: SeriesOptions = {},
): void {
  const series = out.open(1);
  for (const name of Object.keys(labels).sort()) writeLabel(out, Buffer.from(name), Buffer.from(labels[name]!));
  for (let i = start; i < end; i++)
    writeSample(out, isNanStale && Number.isNaN(values[i]) ? 'stale' : values[i]!, timestamps[i]!);
  out.close(series);
}
