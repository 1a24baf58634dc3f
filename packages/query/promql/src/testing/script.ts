// Runs scripts in the format of Prometheus' tests: `load`, `eval` and `clear`, each followed by its lines.

import { QueryError } from '@signaldb/query-kit/errors';
import { parseDurationMs } from '@signaldb/query-kit/time';
import type { StepRangeMs } from '../engine/query.ts';
import { parseSeries } from '../notation/series-notation.ts';
import { Lexer } from '../parse/lexer.ts';
import { labelsKey } from '../vector/labels.ts';
import { checkAnnotations, checkSeries, type Expectation, matchesMessage, type ScriptResult } from './expectations.ts';
import { nativeFromClassic } from './load.ts';
import { memoryTarget, type ScriptTarget } from './script-target.ts';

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
    if (/^(clear$|(load|load_with_nhcb|eval|eval_fail|eval_warn)\s)/.test(text))
      commands.push({ line: i + 1, command: text, body: [] });
    else if (commands.length > 0) commands.at(-1)!.body.push(text);
    else throw new Error(`line ${i + 1}: expected a command, got "${text}"`);
  }
  return commands;
}

function milliseconds(text: string): number {
  const ms = parseDurationMs(text) ?? Math.round(Number(text) * 1000);
  if (Number.isNaN(ms)) throw new Error(`invalid time "${text}"`);
  return ms;
}

/** Parses `from A to B step C`, and returns the text after it too. */
function parseRange(text: string): { range: StepRangeMs; rest: string } | undefined {
  const match = /^from\s+(\S+)\s+to\s+(\S+)\s+step\s+(\S+)\s*(.*)$/.exec(text);
  if (!match) return undefined;
  const [startMs, endMs, stepMs] = match.slice(1, 4).map(milliseconds) as [number, number, number];
  return { range: { startMs, endMs, stepMs }, rest: match[4]! };
}

function checkResult(result: ScriptResult, range: StepRangeMs, expectations: Expectation[], lines: string[]): void {
  const find = (wanted: string) => expectations.find(({ kind }) => kind === wanted);
  checkAnnotations(result, expectations);
  if (result.type === 'string') {
    if (result.text !== new Lexer(find('string')?.detail ?? '').string()) throw new Error(`got "${result.text}"`);
    return;
  }
  const { startMs, stepMs } = parseRange(find('range vector')?.detail ?? '')?.range ?? range;
  checkSeries(result.series, lines.map(parseSeries), (step) => startMs + step * stepMs, find('ordered') !== undefined);
}

async function runEval(target: ScriptTarget, { command, body }: Command): Promise<void> {
  const kind = /^eval_(\w+)/.exec(command)?.[1];
  const expectations: Expectation[] = kind ? [{ kind, detail: '' }] : [];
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
  let result: ScriptResult;
  try {
    result = await (ranged ? target.query(ranged.rest, ranged.range) : target.query(instant![2]!, timeMs));
  } catch (error) {
    if (error instanceof QueryError && failure && matchesMessage(failure, error.message)) return;
    throw error;
  }
  if (failure) throw new Error('expected the query to fail');
  checkResult(result, ranged?.range ?? { startMs: timeMs, endMs: timeMs, stepMs: 0 }, expectations, lines);
  if (instant && result.type === 'vector') await checkAsMiddleStep(target, instant[2]!, timeMs, lines);
}

/** An instant query has to give the same samples as a step in the middle of a range query. */
async function checkAsMiddleStep(target: ScriptTarget, query: string, timeMs: number, lines: string[]): Promise<void> {
  if (/\b(start|end|step|range)\(\)/i.test(query)) return;
  const { series } = await target.query(query, { startMs: timeMs - 60_000, endMs: timeMs + 60_000, stepMs: 60_000 });
  const middle = series.map(({ labels, samples }) => ({ labels, samples: samples.filter(([ms]) => ms === timeMs) }));
  const present = middle.filter(({ samples }) => samples.length > 0);
  checkSeries(present, lines.map(parseSeries), () => timeMs, false);
}

/**
 * Runs a script, and returns the outcome of each `eval`.
 * @throws Error if a `load` is invalid
 */
export async function runScript(script: string, emptyTarget: () => ScriptTarget = memoryTarget): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  let target = emptyTarget();
  for (const entry of commandsOf(script)) {
    const { line, command, body } = entry;
    const [verb, step] = command.split(/\s+/);
    if (verb === 'clear') target = emptyTarget();
    else if (verb === 'load' || verb === 'load_with_nhcb') {
      // A line with `@st` has start times, which only count with a feature flag.
      const lines = body.filter((text) => !/^\S*(\{.*\})?@st\s/.test(text)).map(parseSeries);
      // Of two lines for one series, the later one counts.
      const written = [...new Map(lines.map((series) => [labelsKey(series.labels), series])).values()];
      const stepMs = milliseconds(step!);
      await target.load(
        (verb === 'load' ? written : [...written, ...nativeFromClassic(written)]).map(({ labels, samples }) => ({
          labels,
          samples: samples.flatMap((sample, i) => (sample === undefined ? [] : [[i * stepMs, sample] as const])),
        })),
      );
    } else {
      const failed = await runEval(target, entry).catch((error: Error) => ({ failure: error.message }));
      outcomes.push({ line, command, ...failed });
    }
  }
  return outcomes;
}
