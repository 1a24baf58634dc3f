// Runs scripts in the format of Prometheus' tests: `load`, `eval` and `clear`, each followed by its lines.
import { instantQuery, type QueryResult, rangeQuery, type TimeRange } from '../engine/query.ts';
import { PromQLError } from '../errors.ts';
import { filterSamples } from '../functions/range.ts';
import { parseDuration, tokenize } from '../parse/lexer.ts';
import { checkAnnotations, checkSeries, type Expectation, matchesMessage } from './expectations.ts';
import { load, nativeFromClassic } from './load.ts';
import { MemorySource } from './memory-source.ts';
import { parseSeries } from './series-notation.ts';

/** The outcome of one `eval`. */
export interface Outcome {
  /** Counts from 1. */
  readonly line: number;
  readonly command: string;
  /** Why the `eval` doesn't hold. Absent if it does. */
  readonly failure?: string;
}

interface Command {
  readonly line: number;
  readonly command: string;
  readonly body: string[];
}

function commandsOf(script: string): Command[] {
  const commands: Command[] = [];
  for (const [i, raw] of script.split('\n').entries()) {
    const text = raw.trim();
    if (text === '' || text.startsWith('#')) continue;
    if (/^(clear$|(load|load_with_nhcb|eval|eval_fail)\s)/.test(text))
      commands.push({ line: i + 1, command: text, body: [] });
    else if (commands.length > 0) commands.at(-1)!.body.push(text);
    else throw new Error(`line ${i + 1}: expected a command, got "${text}"`);
  }
  return commands;
}

function milliseconds(text: string): number {
  const ms = parseDuration(text) ?? Math.round(Number(text) * 1000);
  if (Number.isNaN(ms)) throw new Error(`invalid time "${text}"`);
  return ms;
}

/** Parses `from A to B step C`, and returns the text after it too. */
function parseRange(text: string): { range: TimeRange; rest: string } | undefined {
  const match = /^from\s+(\S+)\s+to\s+(\S+)\s+step\s+(\S+)\s*(.*)$/.exec(text);
  if (!match) return undefined;
  const [startMs, endMs, stepMs] = match.slice(1, 4).map(milliseconds) as [number, number, number];
  return { range: { startMs, endMs, stepMs }, rest: match[4]! };
}

function checkResult(result: QueryResult, range: TimeRange, expectations: Expectation[], lines: string[]): void {
  const find = (wanted: string) => expectations.find(({ kind }) => kind === wanted);
  checkAnnotations(result, expectations);
  if (result.type === 'string') {
    if (result.value !== tokenize(find('string')?.detail ?? '')[0]!.text) throw new Error(`got "${result.value}"`);
    return;
  }
  const { startMs, stepMs } = parseRange(find('range vector')?.detail ?? '')?.range ?? range;
  const scalar = (value: number) => {
    return { labels: [], timesMs: Float64Array.of(startMs), values: Float64Array.of(value), histograms: undefined };
  };
  const series = result.type === 'scalar' ? [scalar(result.value)] : result.series;
  checkSeries(series, lines.map(parseSeries), (step) => startMs + step * stepMs, find('ordered') !== undefined);
}

async function runEval(source: MemorySource, { command, body }: Command): Promise<void> {
  const expectations: Expectation[] = command.startsWith('eval_fail') ? [{ kind: 'fail', detail: '' }] : [];
  const lines = body.filter((text) => {
    const match = /^expect\s+(range vector|\w+)\s*(.*)$/.exec(text);
    if (match) expectations.push({ kind: match[1]!, detail: match[2]! });
    return !match;
  });
  const instant = /^\w+\s+instant\s+at\s+(\S+)\s+(.*)$/.exec(command);
  const ranged = parseRange(command.replace(/^\w+\s+range\s+/, ''));
  if (!instant && !ranged) throw new Error('invalid command');
  const timeMs = instant ? milliseconds(instant[1]!) : 0;
  const failure = expectations.find(({ kind }) => kind === 'fail');
  let result: QueryResult;
  try {
    result = await (ranged
      ? rangeQuery(ranged.rest, ranged.range, { source })
      : instantQuery(instant![2]!, timeMs, { source }));
  } catch (error) {
    if (error instanceof PromQLError && failure && matchesMessage(failure, error.message)) return;
    throw error;
  }
  if (failure) throw new Error('expected the query to fail');
  checkResult(result, ranged?.range ?? { startMs: timeMs, endMs: timeMs, stepMs: 0 }, expectations, lines);
  if (instant && result.type === 'vector') await checkAsMiddleStep(source, instant[2]!, timeMs, lines);
}

/** An instant query has to give the same samples as a step in the middle of a range query. */
async function checkAsMiddleStep(source: MemorySource, query: string, timeMs: number, lines: string[]): Promise<void> {
  if (/\b(start|end|step|range)\(\)/i.test(query)) return;
  const result = await rangeQuery(
    query,
    { startMs: timeMs - 60_000, endMs: timeMs + 60_000, stepMs: 60_000 },
    { source },
  );
  const all = result.type === 'matrix' ? result.series : [];
  const middle = all.map((series) => filterSamples(series, (i) => series.timesMs[i] === timeMs));
  const present = middle.filter(({ values }) => values.length > 0);
  checkSeries(present, lines.map(parseSeries), () => timeMs, false);
}

/**
 * Runs a script, and returns the outcome of each `eval`.
 * @throws Error if a `load` is invalid
 */
export async function runScript(script: string): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  let source = new MemorySource();
  for (const entry of commandsOf(script)) {
    const { line, command, body } = entry;
    const [verb, step] = command.split(/\s+/);
    if (verb === 'clear') source = new MemorySource();
    else if (verb === 'load' || verb === 'load_with_nhcb') {
      const written = body.map(parseSeries);
      load(source, milliseconds(step!), verb === 'load' ? written : [...written, ...nativeFromClassic(written)]);
    } else {
      const failed = await runEval(source, entry).catch((error: Error) => ({ failure: error.message }));
      outcomes.push({ line, command, ...failed });
    }
  }
  return outcomes;
}
