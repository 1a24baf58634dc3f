// Data for autocompletion: the names of attributes, and the values of a field.

import { type Column, pathOf, type RowGroup } from '@signaldb/columns';
import {
  allRows,
  isEmpty,
  type Mask,
  readAhead,
  rowsIn,
  type TextValues,
  TimeSlice,
  textOf,
} from '@signaldb/query-kit';
import { isWithin, type TimeRange } from '@signaldb/query-kit/time';
import {
  type Field,
  type FieldExpression,
  formatExpression,
  isOfSpanAlone,
  type Scalar,
  scalarsOf,
  type Value,
} from '@signaldb/traceql';
import { selectSpans } from './filter/select-spans.ts';
import { FirstValues } from './first-values.ts';
import { codesOfRows } from './pipeline/group-rows.ts';
import { pathsOfExpression, pathsOfField } from './run/paths.ts';
import { type Found, PipelineRun, type PipelineRunOptions, type SpansOfTenant } from './run/pipeline-run.ts';
import { groupsOfFiles, type SpanFile } from './run/span-file.ts';
import { readSpans, type SpanGroup } from './run/span-group.ts';
import { partNames } from './run/summary-format.ts';
import type { ListedSpans } from './run/tenant-spans.ts';
import { groupsRunningIn, keepRunningIn } from './run/times.ts';
import { isUnsent } from './spans/sources.ts';
import type { Spans } from './spans/spans.ts';
import { findBlocks, visitBlocks } from './summary/find-blocks.ts';
import { needsOf, setsFor, spansOfGroups, timesOf } from './summary/read-summary.ts';

export type AttributePlace = 'span' | 'resource' | 'instrumentation' | 'event' | 'link';

/** For each kind of attribute, the prefix of its columns and the columns that list the keys of others. */
const places: Readonly<Record<AttributePlace, { readonly prefix?: string; readonly keys: string }>> = {
  span: { prefix: 'span.', keys: pathOf('span_overflow', 'key') },
  resource: { prefix: 'resource.', keys: pathOf('resource_overflow', 'key') },
  instrumentation: { prefix: 'scope.', keys: pathOf('scope_overflow', 'key') },
  event: { keys: pathOf('events', 'attributes', 'key') },
  link: { keys: pathOf('links', 'attributes', 'key') },
};

interface TaggedSpans extends SpansOfTenant {
  /** If set, only spans that meet this resolved condition are considered. */
  readonly condition: FieldExpression | undefined;
  readonly times: TimeRange;
  readonly signal?: AbortSignal | undefined;
}

type NameSets = ReadonlyMap<AttributePlace, Set<string>>;

/**
 * The names of the attributes that spans have, by their places. Without a condition, the columns’ metadata and
 * dictionaries tell them, so a few names may belong to other spans of the same row group.
 */
export async function attributeNames(
  wanted: readonly AttributePlace[],
  options: TaggedSpans,
): Promise<{ readonly names: NameSets; readonly inspected: readonly SpanGroup[] }> {
  const { condition, groups, times, signal } = options;
  const names = new Map(wanted.map((place) => [place, new Set<string>()]));
  const inspected = groupsRunningIn(groups, times);
  if (condition !== undefined) await addNamesOfMatching(names, options);
  else await Promise.all(inspected.map(({ rows }) => addNamesOfAll(names, rows, signal)));
  return { names, inspected };
}

async function addNamesOfAll(names: NameSets, rows: RowGroup, signal: AbortSignal | undefined): Promise<void> {
  const lists = await rows.read(
    [...names.keys()].map((place) => places[place].keys),
    signal,
  );
  for (const [place, found] of names) {
    for (const name of ownColumns(place, rows).keys()) found.add(name);
    const values = lists.get(places[place].keys)?.values;
    if (values?.kind === 'text') for (let value = 1; value <= values.count; value++) found.add(textOf(values, value));
  }
}

async function addNamesOfMatching(names: NameSets, options: TaggedSpans): Promise<void> {
  /** Columns of attributes that no span has had so far. */
  const unseen = new Map<string, { readonly found: Set<string>; readonly name: string }>();
  const paths = ({ rows }: SpanGroup): readonly string[] => {
    for (const [place, found] of names)
      for (const [name, path] of ownColumns(place, rows)) if (!found.has(name)) unseen.set(path, { found, name });
    return [...unseen.keys(), ...[...names.keys()].map((place) => places[place].keys)];
  };
  for await (const { spans, mask } of matchingSpans(options, { paths, wantsWholeTraces: false })) {
    for (const [path, { found, name }] of unseen) {
      if (!spans.columns(path).some((column) => usedCodes(column, mask, 1).length > 0)) continue;
      found.add(name);
      unseen.delete(path);
    }
    for (const [place, found] of names)
      for (const column of spans.columns(places[place].keys))
        for (const code of usedCodes(column, mask)) found.add(textOf(column.values as TextValues, code));
  }
}

/** The column of each attribute that has its own, by the attribute's name. */
function ownColumns(place: AttributePlace, { leaves }: RowGroup): ReadonlyMap<string, string> {
  const { prefix } = places[place];
  const columns = new Map<string, string>();
  if (prefix !== undefined)
    for (const path of leaves.keys()) if (path.startsWith(prefix)) columns.set(path.slice(prefix.length), path);
  if (place === 'resource' && leaves.has('service_name')) columns.set('service.name', 'service_name');
  return columns;
}

/** The different codes of a column in the selected rows, except 0, or the first `max` of them. */
function usedCodes({ codes, lists, values }: Column, mask: Mask, max = values.count): number[] {
  const isUsed = new Uint8Array(values.count + 1);
  const used: number[] = [];
  for (let row = mask.indexOf(1); row >= 0 && used.length < max; row = mask.indexOf(1, row + 1)) {
    let [from, to] = [row, row + 1];
    for (const offsets of lists) [from, to] = [offsets[from]!, offsets[to]!];
    for (let element = from; element < to; element++) {
      const code = codes[element]!;
      if (code === 0 || isUsed[code] === 1) continue;
      isUsed[code] = 1;
      used.push(code);
    }
  }
  return used;
}

/** The spans that meet the condition and are running within the range of times, group by group. */
async function* matchingSpans(
  { condition, groups, times, traceLimit, signal, places: known }: TaggedSpans,
  { paths, wantsWholeTraces }: Pick<PipelineRunOptions, 'paths' | 'wantsWholeTraces'>,
): AsyncGenerator<Found> {
  const at = { line: 1, column: 1 };
  const conditionPaths = ['trace_id', 'start_time', ...pathsOfExpression(condition)];
  const placesOfAll = known.onDemand(groups);
  const run = new PipelineRun({
    pipeline: { spansets: { node: 'filter', ...(condition && { filter: condition }), at }, stages: [] },
    wantsWholeTraces,
    paths: (group) => [...conditionPaths, ...(isWithin(group.times, times) ? [] : ['duration_ns']), ...paths(group)],
    places: placesOfAll,
    limit: traceLimit,
    signal,
  });
  try {
    for await (const { spans, mask: selected } of run.findIn(groupsRunningIn(groups, times))) {
      const mask = keepRunningIn(spans, times, selected);
      if (!isEmpty(mask)) yield { spans, mask };
    }
  } finally {
    await placesOfAll.release();
  }
}

export interface FieldValue {
  readonly type: 'string' | 'int' | 'float' | 'bool' | 'keyword';
  readonly text: string;
}

/** The first `limit` values of a field, ordered as texts. The elements of arrays count as separate values. */
export async function fieldValues(
  field: Field,
  { limit, files = [], ...listed }: TaggedSpans & ListedSpans & { readonly limit: number },
): Promise<{ readonly values: readonly FieldValue[]; readonly inspected: readonly SpanGroup[] }> {
  const found = new FirstValues<FieldValue>(limit);
  const scanned = await addSummarizedValues(field, files, listed, found);
  const options = { ...listed, groups: [...listed.groups, ...scanned] };
  const paths = pathsOfField(field);
  const needs = { paths: () => paths, wantsWholeTraces: !isOfSpanAlone(field) };
  const inspected = groupsRunningIn(options.groups, options.times);
  const takesAll = options.condition === undefined && isOfSpanAlone(field);
  const whole = new Set(takesAll ? inspected.filter((group) => isWithin(group.times, options.times)) : []);
  for await (const values of valuesOfGroups([...whole], field, options)) for (const value of values) found.add(value);
  const others = whole.size > 0 ? inspected.filter((group) => !whole.has(group)) : options.groups;
  for await (const { spans, mask } of matchingSpans({ ...options, groups: others }, needs))
    for (const value of shownValuesIn(spans, field, mask)) found.add(value);
  return { values: found.sorted(), inspected };
}

/** Adds the values of the blocks of summaries that lie within the times. Returns the other row groups of the files. */
async function addSummarizedValues(
  field: Field,
  files: readonly SpanFile[],
  { condition, times, signal }: TaggedSpans,
  found: FirstValues<FieldValue>,
): Promise<SpanGroup[]> {
  const needs = needsOf([field, condition]);
  if (needs === undefined) return groupsOfFiles(files);
  // Spans that start before the times may still be running.
  const { summarized, scanned } = await findBlocks(files, { max: times.max }, (summary, block) => {
    const [set] = isWithin(timesOf(block), times) ? setsFor(summary, block, needs) : [];
    return set && { set, parts: [partNames.groups(set)] };
  });
  const damaged = await visitBlocks(
    summarized,
    ({ block, set }, parts) => {
      const groups = spansOfGroups(block, set, parts.get(partNames.groups(set))!);
      for (const value of shownValuesIn(groups, field, selectSpans(groups, condition))) found.add(value);
    },
    signal,
  );
  return [...scanned, ...damaged.keys()];
}

/** Of a row group with more different values than this, the list isn't kept. */
const keptValuesMax = 1000;

/** The values of a field in all spans of each group. Short lists are kept in the column cache. */
async function* valuesOfGroups(
  groups: readonly SpanGroup[],
  field: Field,
  { signal, traceLimit }: TaggedSpans,
): AsyncGenerator<readonly FieldValue[]> {
  const [key, paths] = [`all values of ${formatExpression(field)}`, pathsOfField(field)];
  const known = ({ rows }: SpanGroup) => rows.known<readonly FieldValue[]>(key)?.value;
  const isNeeded = (group: SpanGroup): boolean => known(group) === undefined;
  const readAfter = readAhead({ groups, paths: () => paths, isNeeded, bytesMax: traceLimit?.sideBytesMax, signal });
  const slice = new TimeSlice(signal);
  for (const [i, group] of groups.entries()) {
    let values = known(group);
    if (values === undefined) {
      await slice.pause();
      readAfter(i);
      const spans = await readSpans(group, paths, signal);
      const value = shownValuesIn(spans, field, allRows(spans.rows));
      const bytes = value.reduce((sum, { text }) => sum + 64 + 2 * text.length, 256);
      values = value.length > keptValuesMax ? value : spans.derived(key, () => ({ value, bytes }));
    }
    yield values;
  }
}

const shownValuesIn = (spans: Spans, field: Field, mask: Mask): FieldValue[] =>
  valuesIn(spans, field, mask)
    .flatMap(scalarsOf)
    .filter((value) => !isUnsent(field, value))
    .map(shown);

/** The values of the selected rows. A value may occur several times. */
function valuesIn(spans: Spans, field: Field, mask: Mask): readonly Value[] {
  const { codes, codeMax, valueAt } = codesOfRows(spans, field, mask);
  if (codes === undefined) return [];
  const isUsed = new Uint8Array(codeMax + 1);
  for (let row = 0; row < mask.length; row++) if (mask[row] === 1) isUsed[codes[row]!] = 1;
  return Array.from(rowsIn(isUsed), valueAt);
}

const typeNames: Record<string, FieldValue['type']> = {
  string: 'string',
  bigint: 'int',
  number: 'float',
  boolean: 'bool',
};

function shown(value: Scalar): FieldValue {
  if (typeof value === 'object') return { type: 'keyword', text: String(value.code) };
  return { type: typeNames[typeof value]!, text: String(value) };
}
