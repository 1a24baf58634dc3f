// The streams of a summary that a selector may match. A summary has the labels of each stream as JSON. A query for one of
// a cluster's pods searches these bytes for its name, and parses only the streams that have it.
import { crc32 } from 'node:zlib';
import { compilePattern } from '@signaldb/query-kit/patterns';
import type { Part } from '@signaldb/side-files/summary';
import { type LogSummary, summarizedMetadata } from './log-summary.ts';
import type { Condition, Plan } from './plan.ts';

/** The value of a label has to contain one of the texts. */
interface Need {
  readonly name: string;
  readonly texts: readonly string[];
}

/** With more alternatives, the searches would take longer than parsing. */
const textsMax = 8;
const needsOfPlans = new WeakMap<Plan, readonly Need[]>();

function needsOf(condition: Condition): Need[] {
  if (condition.type !== 'matcher') return [];
  const { name, operator, value, values } = condition.matcher;
  const texts = values ? [...values] : operator === '=~' ? compilePattern(value).contains : undefined;
  // JSON may escape other characters.
  return texts && texts.length <= textsMax && texts.every((text) => /^[ !#-[\]-~]+$/.test(text))
    ? [{ name, texts }]
    : [];
}

export interface SummarizedStreams {
  /** The part `groups`. */
  readonly part: Part;
  /** By the number of a stream, its labels as JSON. It lacks streams that can't match, and is empty if none can. */
  readonly streams: ReadonlyMap<number, string>;
}

/** Undefined if the summary is damaged or gone. */
export async function readSummarizedStreams(summary: LogSummary, plan: Plan): Promise<SummarizedStreams | undefined> {
  const part = await summary.read('groups');
  if (!part) return undefined;
  if (!needsOfPlans.has(plan)) needsOfPlans.set(plan, plan.conditions.flatMap(needsOf));
  const needs = needsOfPlans
    .get(plan)!
    .filter(({ name }) => !summarizedMetadata.includes(name) && !summary.info.otherNames.includes(name));
  const mayMatch = (json: string | Buffer) => needs.every(({ texts }) => texts.some((text) => json.includes(text)));
  const streams = new Map<number, string>();
  if (!mayMatch(part.json('streams'))) return { part, streams };
  const [strings, codes] = [part.strings('streams'), part.numbers('streams')];
  for (let i = 0; i < codes.length; i++) if (mayMatch(strings[codes[i]!]!)) streams.set(i, strings[codes[i]!]!);
  return { part, streams };
}

/**
 * Three numbers for each hash of a stream, in ascending order: the hash, and the first and last time of its lines in
 * microseconds of Unix time, rounded down.
 */
export type StreamBounds = Float64Array;

export function boundsOfStreams({ info }: LogSummary, { part, streams }: SummarizedStreams): StreamBounds {
  const base = Number(BigInt(info.baseNs) / 1000n);
  const byHash = new Map<number, [min: number, max: number]>();
  for (const [i, json] of streams) {
    const hash = crc32(json);
    const [min, max] = byHash.get(hash) ?? [Infinity, -Infinity];
    const [first, last] = [base + part.numbers('firsts')[i]!, base + part.numbers('lasts')[i]!];
    byHash.set(hash, [Math.min(min, first), Math.max(max, last)]);
  }
  const bounds = new Float64Array(3 * byHash.size);
  for (const [i, hash] of Uint32Array.from(byHash.keys()).sort().entries())
    bounds.set([hash, ...byHash.get(hash)!], 3 * i);
  return bounds;
}

/** Whether a stream may have lines with the same time in both. */
export function haveOverlap(a: StreamBounds, b: StreamBounds): boolean {
  for (let i = 0, j = 0; i < a.length && j < b.length; ) {
    if (a[i] === b[j] && a[i + 1]! <= b[j + 2]! && a[i + 2]! >= b[j + 1]!) return true;
    if (a[i]! < b[j]!) i += 3;
    else j += 3;
  }
  return false;
}
