// Data for autocompletion: the names of attributes, and the values of a field.

import type { Column, RowGroup } from '@signaldb/columns';
import { allRows, isEmpty, type Mask, type TextValues, taskOf, textOf } from '@signaldb/query-kit';
import { isWithin, type TimeRange } from '@signaldb/query-kit/time';
import { type Field, type FieldExpression, formatExpression, isOfSpanAlone } from '@signaldb/traceql';
import { FirstValues } from './first-values.ts';
import { selectPresent } from './roll-up/read-roll-up.ts';
import { pathsOfExpression, pathsOfField } from './run/paths.ts';
import { type Found, PipelineRun, type PipelineRunOptions } from './run/pipeline-run.ts';
import { groupsAhead } from './run/read-ahead.ts';
import { forFiles, groupsOfFiles, type SpanFile } from './run/span-file.ts';
import { type Inspected, inspectedOf, readSpans, type SpanGroup } from './run/span-group.ts';
import { namesColumn, type SetName } from './run/summary-format.ts';
import { type SpansOfTenant, TenantSpans } from './run/tenant-spans.ts';
import { groupsRunningIn, keepRunningIn } from './run/times.ts';
import { type AttributePlace, ownColumns, places } from './summary/attribute-names.ts';
import { findBlocks, type PermittedBlock, visitBlocks } from './summary/find-blocks.ts';
import { type Needs, needsOf, type SelectedGroups, setsFor, timesOf } from './summary/read-summary.ts';
import { addValues, elementsOfRows, type FieldValue, SeenTexts, usedCodes } from './tag-values.ts';

interface TaggedSpans extends SpansOfTenant {
  /** If set, only spans that meet this resolved condition are considered. */
  readonly condition: FieldExpression | undefined;
  readonly times: TimeRange;
  readonly signal?: AbortSignal | undefined;
}

/** Without a condition, names are read from about this many of the newest files. */
const namedFilesMax = 256;

type NameSets = ReadonlyMap<AttributePlace, Set<string>>;

/**
 * The names of the attributes that spans have, by their places. Without a condition or hidden spans, the columns’ metadata and
 * dictionaries tell them, so a few names may belong to other spans of the same row group. If there are very many files, the
 * older ones aren't read, and `tableColumns` stand for their attributes.
 */
export async function attributeNames(
  wanted: readonly AttributePlace[],
  options: TaggedSpans & { readonly tableColumns?: readonly string[]; readonly hasHiddenSpans?: boolean },
): Promise<{ readonly names: NameSets; readonly inspected: readonly Inspected[] }> {
  const { condition, times, tableColumns, signal } = options;
  const usesMetadata = condition === undefined && !options.hasHiddenSpans;
  const tenant = new TenantSpans(options);
  const names = new Map(wanted.map((place) => [place, new Set<string>()]));
  const inspected: Inspected[] = [];
  const reader: GroupReader = {
    needs: needsOf([condition]),
    sets: ['names'],
    add(groups) {
      for (const [place, name] of namesOf(groups)) names.get(place)?.add(name);
    },
    areKnown: (groups) => namesOf(groups).every(([place, name]) => names.get(place)?.has(name) !== false),
  };
  await addRolledUp(tenant, reader, options);
  let filesRead = -tenant.groups.length;
  for await (const files of tenant.windows(times, { direction: 'backward', withLongSpans: true })) {
    if (usesMetadata && tableColumns && filesRead >= namedFilesMax) {
      for (const [place, found] of names) for (const name of ownColumns(place, tableColumns).keys()) found.add(name);
      break;
    }
    filesRead += files.length;
    const groups = groupsRunningIn(await addSummarized(files, reader, options), times);
    for (const group of groups) inspected.push(inspectedOf(group));
    if (!usesMetadata) await addNamesOfMatching(names, tenant, { ...options, groups });
    else await addNamesOfGroups(names, groups, signal);
  }
  return { names, inspected };
}

/** The attributes of the selected groups of the set `names`. */
function namesOf({ groups, selected }: SelectedGroups): [AttributePlace, string][] {
  const lists = groups
    .columns(namesColumn)
    .flatMap((column) => Array.from(codesIn(column, selected), (code) => textOf(column.values as TextValues, code)));
  return Array.from(new Set(lists.flatMap((list): string[] => JSON.parse(list))), (tag) => {
    const dot = tag.indexOf('.');
    return [tag.slice(0, dot) as AttributePlace, tag.slice(dot + 1)];
  });
}

async function addNamesOfGroups(
  names: NameSets,
  groups: readonly SpanGroup[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const paths = [...names.keys()].map((place) => places[place].keys);
  const slice = taskOf(signal);
  for await (const [{ rows }] of groupsAhead(groups, { pathsOf: () => paths, signal })) {
    addNamesOfAll(names, rows, await rows.read(paths, signal));
    await slice.pause();
  }
}

function addNamesOfAll(names: NameSets, rows: RowGroup, lists: ReadonlyMap<string, Column>): void {
  for (const [place, found] of names) {
    for (const name of ownColumns(place, rows.leaves.keys()).keys()) found.add(name);
    const values = lists.get(places[place].keys)?.values;
    if (values?.kind === 'text') for (let value = 1; value <= values.count; value++) found.add(textOf(values, value));
  }
}

async function addNamesOfMatching(names: NameSets, tenant: TenantSpans, options: TaggedSpans): Promise<void> {
  /** Columns of attributes that no span has had so far. */
  const unseen = new Map<string, { readonly found: Set<string>; readonly name: string }>();
  const paths = ({ rows }: SpanGroup): readonly string[] => {
    for (const [place, found] of names)
      for (const [name, path] of ownColumns(place, rows.leaves.keys()))
        if (!found.has(name)) unseen.set(path, { found, name });
    return [...unseen.keys(), ...[...names.keys()].map((place) => places[place].keys)];
  };
  for await (const { spans, mask } of matchingSpans(tenant, options, { paths, wantsWholeTraces: false })) {
    for (const [path, { found, name }] of unseen) {
      if (!spans.columns(path).some((column) => codesIn(column, mask).length > 0)) continue;
      found.add(name);
      unseen.delete(path);
    }
    for (const [place, found] of names)
      for (const column of spans.columns(places[place].keys))
        for (const code of codesIn(column, mask)) found.add(textOf(column.values as TextValues, code));
  }
}

/** The different codes of a column in the selected rows, except 0. */
const codesIn = (column: Column, mask: Mask): Uint32Array =>
  usedCodes(column, elementsOfRows(column, mask)).filter((code) => code > 0);

/** The spans that meet the condition and are running within the range of times, group by group. */
async function* matchingSpans(
  tenant: TenantSpans,
  { condition, groups, times, traceLimit, signal }: TaggedSpans,
  { paths, wantsWholeTraces }: Pick<PipelineRunOptions, 'paths' | 'wantsWholeTraces'>,
): AsyncGenerator<Found> {
  const at = { line: 1, column: 1 };
  const conditionPaths = ['trace_id', 'start_time', ...pathsOfExpression(condition)];
  const run = new PipelineRun({
    pipeline: { spansets: { node: 'filter', ...(condition && { filter: condition }), at }, stages: [] },
    wantsWholeTraces,
    paths: (group) => [...conditionPaths, ...(isWithin(group.times, times) ? [] : ['duration_ns']), ...paths(group)],
    tenant,
    limit: traceLimit,
    signal,
  });
  for await (const { spans, mask: selected } of run.findIn(groups)) {
    const mask = keepRunningIn(spans, times, selected);
    if (!isEmpty(mask)) yield { spans, mask };
  }
}

/**
 * The first `limit` values of a field, ordered as texts. The elements of arrays count as separate values. The list ends
 * early when it reaches `bytesMax`.
 */
export async function fieldValues(
  field: Field,
  options: TaggedSpans & { readonly limit: number; readonly bytesMax?: number },
): Promise<{ readonly values: readonly FieldValue[]; readonly inspected: readonly Inspected[] }> {
  const { condition, times } = options;
  const tenant = new TenantSpans(options);
  const found = new FirstValues<FieldValue>(options.limit, options.bytesMax);
  const paths = pathsOfField(field);
  const needs = { paths: () => paths, wantsWholeTraces: !isOfSpanAlone(field) };
  const takesAll = (group: SpanGroup) =>
    condition === undefined && isOfSpanAlone(field) && isWithin(group.times, times);
  const inspected: Inspected[] = [];
  const seen = new SeenTexts();
  const reader: GroupReader = {
    needs: needsOf([field, condition]),
    add: ({ groups, selected }) =>
      addValues(found, groups, field, selected, { newOf: (...all) => seen.newOf(...all, true) }),
    areKnown({ groups, selected }) {
      const values: FieldValue[] = [];
      addValues({ last: found.last, add: (value) => values.push(value) }, groups, field, selected, {
        newOf: (...all) => seen.newOf(...all, false),
      });
      return values.every((value) => found.covers(value));
    },
  };
  await addRolledUp(tenant, reader, options);
  for await (const files of tenant.windows(times, { withLongSpans: true })) {
    const groups = groupsRunningIn(await addSummarized(files, reader, options), times);
    for (const group of groups) inspected.push(inspectedOf(group));
    await addValuesOfGroups(found, groups.filter(takesAll), field, options);
    const others = groups.filter((group) => !takesAll(group));
    for await (const { spans, mask } of matchingSpans(tenant, { ...options, groups: others }, needs))
      addValues(found, spans, field, mask);
  }
  return { values: found.sorted(), inspected };
}

/** Takes tags or values from the groups of summaries. */
interface GroupReader {
  /** Undefined if summaries don't have them. */
  readonly needs: Needs | undefined;
  /** Default: all that have counts. */
  readonly sets?: readonly SetName[];
  add(groups: SelectedGroups): void;
  /** Whether `add` would change nothing. */
  areKnown(groups: SelectedGroups): boolean;
}

/** Adds the tenant's roll-ups, whose hours lie within the times. Those that lack something are replaced by their files. */
async function addRolledUp(
  tenant: TenantSpans,
  { needs, sets, add }: GroupReader,
  { condition, signal }: TaggedSpans,
): Promise<void> {
  const slice = taskOf(signal);
  const unusable = await forFiles(tenant.rollUps, async (rollUp) => {
    const [set] = needs ? setsFor(rollUp.summary, rollUp.summary.blocks[0]!, needs, sets) : [];
    const groups = needs && set && (await selectPresent(rollUp, set, { condition, needs }, slice));
    await slice.pause();
    if (groups) add(groups);
    return groups ? [] : [rollUp];
  });
  await tenant.replaceRollUps(unusable.flat());
}

/**
 * Adds the blocks of summaries that lie within the times. Returns the other row groups of the files. After roll-ups, the
 * blocks at the ends of the times rarely have anything new, and are then left out.
 */
async function addSummarized(
  files: readonly SpanFile[],
  { needs, sets, add, areKnown }: GroupReader,
  { condition, times, rollUps = [], signal }: TaggedSpans,
): Promise<SpanGroup[]> {
  if (needs === undefined) return groupsOfFiles(files);
  // Spans that start before the times may still be running.
  const { summarized, scanned } = await findBlocks(files, { max: times.max }, (summary, block) => {
    const [set] = rollUps.length > 0 || isWithin(timesOf(block), times) ? setsFor(summary, block, needs, sets) : [];
    const { columns } = block.info;
    const isAltered = (path: string) => summary.isUnchanged?.(path, columns) === false;
    return set === 'names' && Object.keys(columns).some(isAltered) ? undefined : set && { set, parts: [] };
  });
  const visit = ({ block }: PermittedBlock, groups: SelectedGroups): undefined | 'scan' => {
    if (!isWithin(timesOf(block), times)) return areKnown(groups) ? undefined : 'scan';
    add(groups);
    return undefined;
  };
  const unusable = await visitBlocks(summarized, { condition, needs }, visit, signal);
  return [...scanned, ...unusable.keys()];
}

/** The list of a row group's values is cached only if it has at most this many distinct values. */
const keptValuesMax = 1000;

/** Adds the values of a field in all spans of each group. Short lists are kept in the column cache. */
async function addValuesOfGroups(
  found: FirstValues<FieldValue>,
  groups: readonly SpanGroup[],
  field: Field,
  { signal, traceLimit }: TaggedSpans,
): Promise<void> {
  const [key, paths] = [`all values of ${formatExpression(field)}`, pathsOfField(field)];
  const known = ({ rows }: SpanGroup) => rows.known<readonly FieldValue[]>(key)?.value;
  const pathsOf = (group: SpanGroup) => (known(group) ? undefined : paths);
  const slice = taskOf(signal);
  for await (const [group] of groupsAhead(groups, { pathsOf, bytesMax: traceLimit?.sideBytesMax, signal })) {
    const kept = known(group);
    for (const value of kept ?? []) found.add(value);
    if (kept) continue;
    await slice.pause();
    const spans = await readSpans(group, paths, signal);
    const value: FieldValue[] = [];
    addValues(found, spans, field, allRows(spans.rows), { onAdd: (one) => !found.last && value.push(one) });
    const bytes = value.reduce((sum, { text }) => sum + 64 + 2 * text.length, 256);
    // Without a last value, none was left out.
    if (found.last === undefined && value.length <= keptValuesMax) spans.derived(key, () => ({ value, bytes }));
  }
}
