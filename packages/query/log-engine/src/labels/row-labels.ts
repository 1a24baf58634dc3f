// All labels of single rows. A group may have as many names as rows, so this goes by row and not by name.

import type { Columns, RowGroup } from '@signaldb/columns';
import { PairIndex } from '@signaldb/hash';
import { derivedColumn, levelLabel, unknownService } from '@signaldb/loki-streams';
import { cached } from './cached.ts';
import { combinationsOf } from './combinations.ts';
import { bytesOfTexts, distinct, type LabelColumn, type LabelSet, streamKey } from './label-column.ts';
import { readLevels } from './level.ts';
import { type Overflow, overflowPaths, readOverflow, type Scope } from './overflow.ts';
import { clashSuffix } from './read-label.ts';
import { isPushedRow, readPushed, readSource, readSourceIf, type Source, scopes, sourcesOf } from './sources.ts';

interface RowLabels {
  readonly stream: LabelSet;
  /** The structured metadata, with `detected_level`. */
  readonly metadata: LabelSet;
}

/** The streams of a group. */
interface Streams {
  /** For each row, the index of its stream in `labels`. */
  readonly codes: Uint32Array;
  /** Distinct sets of stream labels. */
  readonly labels: readonly LabelSet[];
}

/** What a scope has: its columns, then its overflow column. */
interface ScopeLabels {
  readonly columns: readonly { readonly name: string; readonly column: LabelColumn }[];
  readonly overflow: Overflow | undefined;
}

/** Adds the labels that a row has in a scope, unless their names are taken. */
function addLabels(
  labels: Map<string, string>,
  { columns, overflow }: ScopeLabels,
  row: number,
  counts: (isStreamAttribute: boolean) => boolean,
): void {
  for (const { name, column } of columns) {
    const code = column.codes[row]!;
    if (code !== 0 && !labels.has(name)) labels.set(name, column.text(code));
  }
  if (overflow === undefined) return;
  for (let i = overflow.offsets[row]!; i < overflow.offsets[row + 1]!; i++) {
    const { name, value, isStreamAttribute } = overflow.labels[overflow.numbers[i]!]!;
    if (counts(isStreamAttribute) && !labels.has(name)) labels.set(name, value);
  }
}

function sorted(labels: ReadonlyMap<string, string>): LabelSet {
  const inOrder = new Map<string, string>();
  for (const name of [...labels.keys()].sort()) inOrder.set(name, labels.get(name)!);
  return inOrder;
}

async function readScope(
  rows: RowGroup,
  scope: Scope | 'field',
  read: (source: Source) => Promise<LabelColumn | undefined> | undefined,
  signal?: AbortSignal,
): Promise<ScopeLabels> {
  const sources = sourcesOf(rows).filter((source) => source.scope === scope);
  const [overflow, ...columns] = await Promise.all([
    scope === 'field' ? undefined : readOverflow(rows, scope, signal),
    ...sources.map(read),
  ]);
  return { overflow, columns: columns.flatMap((column, i) => (column ? { name: sources[i]!.name, column } : [])) };
}

/** A column in which rows with the same list of overflow labels have the same code. */
function listsOf({ offsets, numbers }: Overflow): Pick<LabelColumn, 'codes' | 'count'> {
  const pairs = new PairIndex();
  const codes = new Uint32Array(offsets.length - 1);
  for (let row = 0; row < codes.length; row++)
    for (let i = offsets[row]!; i < offsets[row + 1]!; i++) codes[row] = 1 + pairs.numberOf(codes[row]!, numbers[i]!);
  return { codes, count: pairs.size };
}

/** The stream of every row. The result is cached. */
export function readStreams(rows: RowGroup, signal?: AbortSignal): Promise<Streams> {
  return cached(rows, 'streams', async () => {
    const read = async (source: Source) => {
      const column = await (source.isStreamAttribute
        ? readSource(rows, source, signal)
        : readSourceIf(rows, source, true, signal));
      return column && distinct(column).value;
    };
    const [resource, pushed] = await Promise.all([readScope(rows, 'resource', read, signal), readPushed(rows, signal)]);
    const labels: LabelSet[] = [];
    const byLabels = new Map<string, number>();
    const streamOf = (row: number): number => {
      const own = new Map<string, string>();
      addLabels(own, resource, row, (isStreamAttribute) => isStreamAttribute || isPushedRow(pushed, row));
      if (!own.has('service_name')) own.set('service_name', unknownService);
      const stream = sorted(own);
      const key = streamKey(stream);
      if (!byLabels.has(key)) byLabels.set(key, labels.push(stream) - 1);
      return byLabels.get(key)!;
    };
    const columns = [
      ...resource.columns.map(({ column }) => column),
      ...(resource.overflow ? [listsOf(resource.overflow)] : []),
      ...(typeof pushed === 'boolean' ? [] : [{ codes: pushed, count: 1 }]),
    ];
    const codes = new Uint32Array(rows.rows);
    for (let row = 0; row < codes.length; row++) codes[row] = row;
    const { numbers, count } = combinationsOf(columns, codes);
    const streams = new Int32Array(count).fill(-1);
    for (let row = 0; row < codes.length; row++) {
      if (streams[numbers[row]!]! < 0) streams[numbers[row]!] = streamOf(row);
      codes[row] = streams[numbers[row]!]!;
    }
    const bytes = labels.reduce((sum, own) => sum + 2 * bytesOfTexts([...own.values()]), codes.byteLength);
    return { value: { codes, labels }, bytes };
  });
}

/**
 * Reads all labels of a group's rows. Rows of one stream share the object `stream`.
 * @param lines those of the rows, if the caller has them
 */
export async function readRowLabels(
  group: RowGroup,
  signal?: AbortSignal,
  lines?: readonly string[],
): Promise<(row: number) => RowLabels> {
  const rows = await withLabelColumns(group, signal);
  const read = (source: Source) => {
    if (source.scope !== 'resource') return readSource(rows, source, signal);
    return source.isStreamAttribute ? undefined : readSourceIf(rows, source, false, signal);
  };
  const [streams, pushed, levels, ...all] = await Promise.all([
    readStreams(rows, signal),
    readPushed(rows, signal),
    readLevels(rows, signal, lines),
    ...(['field', ...scopes] as const).map((scope) => readScope(rows, scope, read, signal)),
  ]);
  const resource = all.pop()!;
  return (row) => {
    const stream = streams.labels[streams.codes[row]!]!;
    const metadata = new Map([[levelLabel, levels.text(levels.codes[row]!)]]);
    for (const scope of all) addLabels(metadata, scope, row, () => true);
    if (!isPushedRow(pushed, row)) addLabels(metadata, resource, row, (isStreamAttribute) => !isStreamAttribute);
    renameClashes(metadata, stream);
    return { stream, metadata: sorted(metadata) };
  };
}

function renameClashes(metadata: Map<string, string>, stream: LabelSet): void {
  const clashes: [string, string][] = [];
  for (const entry of metadata) if (stream.has(entry[0])) clashes.push(entry);
  for (const [name] of clashes) metadata.delete(name);
  for (const [name, value] of clashes) if (!stream.has(name + clashSuffix)) metadata.set(name + clashSuffix, value);
}

const otherLabelPaths = [derivedColumn, 'time_is_observed', ...scopes.flatMap(overflowPaths)];

/** Fetches the columns of all labels together, which takes fewer requests. */
export const readLabelColumns = (group: RowGroup, signal?: AbortSignal): Promise<Columns> =>
  group.read(
    [...sourcesOf(group).map(({ path }) => path), ...otherLabelPaths.filter((path) => group.leaves.has(path))],
    signal,
  );

async function withLabelColumns(group: RowGroup, signal?: AbortSignal): Promise<RowGroup> {
  const fetched = await readLabelColumns(group, signal);
  return {
    rows: group.rows,
    leaves: group.leaves,
    range: (path) => group.range(path),
    read: async (paths, signal) => (paths.every((path) => fetched.has(path)) ? fetched : group.read(paths, signal)),
    readRows: (...request) => group.readRows(...request),
    known: (key) => group.known(key),
    derived: (key, make) => group.derived(key, make),
  };
}
