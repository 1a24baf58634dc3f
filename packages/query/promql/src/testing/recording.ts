// Files of queries, each followed by the response that Prometheus gave, indented:
//
//   instant 10m sum by (job) (up)
//     {job="api"} 2
//   range 0 2m 1m up{pod="a"}
//     {__name__="up", pod="a"} 1 _ 1

import { parseDurationMs } from '@signaldb/query-kit/time';
import type { StepRangeMs } from '../engine/query.ts';
import { bucketsOf } from '../histogram/histogram.ts';
import { formatLabels } from '../vector/labels.ts';
import type { ResultSeries, ScriptResult } from './expectations.ts';

export interface RecordedQuery {
  /** The comments and empty lines before the command, as they are written. */
  readonly preamble: string;
  readonly command: string;
  readonly query: string;
  readonly when: number | StepRangeMs;
  readonly response: readonly string[];
}

/** A result, or the `errorType` of Prometheus' API. */
export type Response = ScriptResult | string;

const milliseconds = (text: string): number => parseDurationMs(text) ?? 1000 * Number(text);

export function parseRecording(text: string): RecordedQuery[] {
  const entries = text.matchAll(/((?:#.*\n|\n)*)(\S.*)\n((?: {2}.*\n)*)/g);
  return Array.from(entries, ([, preamble, command, response]) => {
    const match = /^(?:instant (\S+)|range (\S+) (\S+) (\S+)) (.*)$/.exec(command!);
    if (!match) throw new Error(`expected "instant TIME QUERY" or "range START END STEP QUERY", got "${command}"`);
    const [, time, start, end, step, query] = match;
    const when = time
      ? milliseconds(time)
      : { startMs: milliseconds(start!), endMs: milliseconds(end!), stepMs: milliseconds(step!) };
    const lines = response!.split('\n').slice(0, -1);
    return { preamble: preamble!, command: command!, query: query!, when, response: lines.map((line) => line.trim()) };
  });
}

const showNumber = (value: number): string => String(Number(value.toPrecision(12)));

function showSample([, sample]: ResultSeries['samples'][number]): string {
  if (typeof sample === 'number') return showNumber(sample);
  const buckets = ('buckets' in sample ? sample.buckets : bucketsOf(sample)).filter(({ count }) => count !== 0);
  const texts = buckets.map(({ lower, upper, count }) => [lower, upper, count].map(showNumber).join('|'));
  return `(${['count', showNumber(sample.count), 'sum', showNumber(sample.sum), ...texts].join(' ')})`;
}

function showSeries({ labels, samples }: ResultSeries, when: RecordedQuery['when']): string {
  const { startMs, stepMs } = typeof when === 'number' ? { startMs: when, stepMs: Infinity } : when;
  const words: string[] = [];
  for (const sample of samples) {
    const [timeMs] = sample;
    const isAtStep = timeMs >= startMs && (timeMs - startMs) % stepMs === 0;
    while (isAtStep && words.length < (timeMs - startMs) / stepMs) words.push('_');
    words.push(isAtStep ? showSample(sample) : `${showSample(sample)}@${timeMs / 1000}`);
  }
  return [formatLabels(labels), ...words].join(' ');
}

/** The lines of a response. They leave out what Prometheus doesn't define, or words differently. */
export function showResponse({ query, when }: RecordedQuery, response: Response): string[] {
  if (typeof response === 'string') return [`error ${response}`];
  if (response.type === 'string') return [`string ${JSON.stringify(response.text)}`];
  const series = response.series.map((each) => showSeries(each, when));
  if (response.type === 'vector' && !/^(sort|topk\(|bottomk\()/.test(query)) series.sort();
  // The metric and the position depend on which series comes first.
  const annotations = [...response.warnings, ...response.infos].map((text) =>
    text.replace(/( for metric name|, from buckets| \(\d+:\d+\)).*/s, ''),
  );
  return [...(response.type === 'scalar' ? ['scalar'] : []), ...series, ...new Set(annotations.sort())];
}

const number = /(?<=[ (|])-?\d[\d.]*(?:e[-+]\d+)?(?=[ )|@]|$)/g;

/** Replaces the numbers that differ from the recorded ones only by rounding, so that the lines can be compared as strings. */
export function withRecordedRounding(lines: readonly string[], recorded: readonly string[]): string[] {
  return lines.map((line, i) => {
    const theirs = recorded[i]?.match(number) ?? [];
    let position = 0;
    return line.replace(number, (ours) => {
      const other = theirs[position++];
      return Math.abs(Number(ours) - Number(other)) <= 1e-12 + 1e-10 * Math.abs(Number(other)) ? other! : ours;
    });
  });
}
