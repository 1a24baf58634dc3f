// Evaluates a selector on the streams of a summary, and finds their rows. It reads no column of the row group.

import type { RowRange } from '@signaldb/columns';
import { type Matcher, namesInFilter } from '@signaldb/logql';
import { compilePattern } from '@signaldb/query-kit/patterns';
import type { BoundedRange } from '@signaldb/query-kit/time';
import type { Part } from '@signaldb/side-files/summary';
import { type LogSummary, summarizedMetadata, unitsNs } from '../log-summary.ts';
import type { Condition } from '../plan.ts';
import { firstRows } from '../rows.ts';
import { permittedStreams } from './permitted-streams.ts';
import { readStreamTable, type StreamTable } from './stream-table.ts';

export interface Selection {
  readonly summary: LogSummary;
  readonly table: StreamTable;
  /** The numbers of the streams that meet the conditions on stream labels, in ascending order. */
  readonly streams: Uint32Array;
  /** The other conditions. They read names that structured metadata may have. */
  readonly rest: readonly Condition[];
}

/** A query needs the selection of a group several times. */
const selections = new WeakMap<readonly Condition[], WeakMap<StreamTable, Selection>>();

/** Undefined if the summary is damaged or gone, or doesn't show which streams are permitted. */
export async function selectStreams(summary: LogSummary, all: readonly Condition[]): Promise<Selection | undefined> {
  const table = await readStreamTable(summary);
  if (!table) return undefined;
  if (!selections.has(all)) selections.set(all, new WeakMap());
  const known = selections.get(all)!;
  if (!known.has(table) || known.get(table)!.summary.policy !== summary.policy) {
    const isMetadata = (name: string) => summarizedMetadata.includes(name) || summary.info.otherNames.includes(name);
    const rest = all.filter((condition) => namesInFilter(condition).some(isMetadata));
    const conditions = all.filter((condition) => !rest.includes(condition));
    let streams = firstRows(conditions.every((condition) => mayMeet(table, condition)) ? table.count : 0);
    for (const condition of conditions) streams = meeting(table, streams, condition);
    const permitted = summary.policy && streams.length > 0 ? permittedStreams(table, streams, summary.policy) : streams;
    if (!permitted) return undefined;
    known.set(table, { summary, table, streams: permitted, rest });
  }
  return known.get(table);
}

/** With more alternatives, searching them would take longer than decoding the values. */
const textsMax = 8;
/** A matching value contains one of these texts. */
const neededTexts = new WeakMap<Matcher, readonly string[] | undefined>();

function mayMeet(table: StreamTable, condition: Condition): boolean {
  if (condition.type !== 'matcher') return true;
  const { matcher } = condition;
  const { name, operator, value, values } = matcher;
  if (!neededTexts.has(matcher))
    neededTexts.set(matcher, values ? [...values] : operator === '=~' ? compilePattern(value).contains : undefined);
  const texts = neededTexts.get(matcher);
  return !texts || texts.length > textsMax || texts.some((text) => text === '' || table.mayContain(name, text));
}

function meeting(table: StreamTable, streams: Uint32Array, condition: Condition): Uint32Array<ArrayBufferLike> {
  if (streams.length === 0) return streams;
  if (condition.type !== 'matcher') {
    const left = meeting(table, streams, condition.left);
    if (condition.type === 'and') return meeting(table, left, condition.right);
    return Uint32Array.from(new Set([...left, ...meeting(table, streams, condition.right)])).sort();
  }
  const { name, matches } = condition.matcher;
  const label = table.label(name);
  if (!label) return matches('') ? streams : firstRows(0);
  const { codes, texts } = label;
  const results = new Int8Array(texts.length).fill(-1);
  const kept = new Uint32Array(streams.length);
  let count = 0;
  for (let i = 0; i < streams.length; i++) {
    const code = codes[streams[i]!]!;
    if (results[code]! < 0) results[code] = Number(matches(texts[code]!));
    if (results[code] === 1) kept[count++] = streams[i]!;
  }
  return kept.subarray(0, count);
}

/** Some times of a stream's lines, in whole microseconds of Unix time. It includes both ends. */
export interface StreamTimes {
  readonly stream: number;
  readonly minUs: number;
  readonly maxUs: number;
}

/** The selected streams that may have lines in a range, with the times of those lines. */
export function streamsWithin({ table: { part, baseUs }, streams }: Selection, range: BoundedRange): StreamTimes[] {
  const found: StreamTimes[] = [];
  if (streams.length === 0) return found;
  const [fromUs, toUs] = [Number(range.min / 1000n), Number(range.max / 1000n)];
  const [firsts, lasts] = [part.numbers('firsts'), part.numbers('lasts')];
  for (let i = 0; i < streams.length; i++) {
    const stream = streams[i]!;
    const minUs = Math.max(fromUs, baseUs + firsts[stream]!);
    const maxUs = Math.min(toUs, baseUs + lasts[stream]!);
    if (minUs <= maxUs) found.push({ stream, minUs, maxUs });
  }
  return found;
}

export interface StreamRows {
  /** In ascending order, without overlaps. They may have lines of other times. */
  readonly ranges: readonly RowRange[];
  /** Whether they have no lines of other streams. It is valid if no stream was asked for twice. */
  readonly isExact: boolean;
}

/** A stream with fewer lines is read whole. It has about one page of each column. */
const trimmedLinesMin = 8192;

/** The rows that have some lines. Undefined for a summary of version 1. */
export async function rowsOfStreams(
  { summary, table }: Selection,
  wanted: readonly StreamTimes[],
): Promise<StreamRows | undefined> {
  const { part, baseUs } = table;
  if (wanted.length === 0) return { ranges: [], isExact: true };
  if (!part.has('lines')) return undefined;
  const [starts, lines, gaps] = [part.numbers('firstRows'), part.numbers('lines'), part.numbers('otherRows')];
  const isTrimmed = ({ stream, minUs, maxUs }: StreamTimes) =>
    lines[stream]! >= trimmedLinesMin &&
    part.numbers('isOrdered')[stream] === 1 &&
    (minUs > baseUs + part.numbers('firsts')[stream]! || maxUs < baseUs + part.numbers('lasts')[stream]!);
  // A sorted day may have too few lines for cells of minutes.
  const unit = summary.has('minutes') ? 'minutes' : 'hours';
  const unitUs = Number(unitsNs[unit] / 1000n);
  const cells = summary.has(unit) && wanted.some(isTrimmed) ? await summary.read(unit) : undefined;
  const all: RowRange[] = [];
  let ownRows = 0;
  for (const times of wanted) {
    const { stream, minUs, maxUs } = times;
    let from = starts[stream]!;
    let to = from + lines[stream]! + gaps[stream]!;
    if (cells && isTrimmed(times)) {
      to = from + linesBefore(part, cells, stream, Math.floor((maxUs - baseUs) / unitUs) + 1);
      from += linesBefore(part, cells, stream, Math.floor((minUs - baseUs) / unitUs));
    }
    ownRows += to - from - gaps[stream]!;
    if (from < to) all.push({ from, to });
  }
  const ranges: { from: number; to: number }[] = [];
  for (const { from, to } of all.sort((a, b) => a.from - b.from)) {
    const last = ranges.at(-1);
    if (last && from <= last.to) last.to = Math.max(last.to, to);
    else ranges.push({ from, to });
  }
  return { ranges, isExact: ownRows === ranges.reduce((sum, { from, to }) => sum + to - from, 0) };
}

/** The number of a stream's lines before the start of a minute or hour. */
function linesBefore(groups: Part, cells: Part, stream: number, unit: number): number {
  const streamNumbers = groups.numbers('streamNumbers');
  const [lengths, distances, counts] = [cells.numbers('lengths'), cells.numbers('distances'), cells.numbers('counts')];
  let lines = 0;
  for (let group = 0, first = 0; group < lengths.length; first += lengths[group++]!) {
    if (streamNumbers[group] !== stream) continue;
    for (let cell = first, slot = 0; cell < first + lengths[group]!; cell++) {
      slot += distances[cell]!;
      if (slot < 2 * unit) lines += counts[cell]!;
    }
  }
  return lines;
}
