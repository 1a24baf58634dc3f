// Merges segments. Their groups are grouped again as if they were spans, so the result has the same limits as any block.
import { mix } from '@signaldb/hash';
import { and, type Mask, noRows } from '@signaldb/query-kit';
import { Cache } from '@signaldb/runtime/cache';
import type { RollUpMerge } from '@signaldb/side-files/day-index';
import {
  encodePart,
  openLocalSummary,
  type Part,
  type PartInput,
  requiredPart,
  writeLargeSummary,
} from '@signaldb/side-files/summary';
import type { RollUpInfo } from '../run/span-roll-up.ts';
import {
  type BlockContent,
  countedSets,
  type GroupingSet,
  namesColumn,
  overflowColumns,
  partNames,
  type SetName,
  setNames,
} from '../run/summary-format.ts';
import { baseGroups, chooseColumns } from '../summary/choose-groups.ts';
import type { ColumnSource } from '../summary/coded-column.ts';
import { eventColumns } from '../summary/event-columns.ts';
import type { Grouping } from '../summary/grouping.ts';
import { columnOfGroups, leftOutIn } from '../summary/read-summary.ts';
import { overflowKeysMax, writeGroups } from '../summary/summarize-block.ts';
import { hourAt, hourNs } from './intervals.ts';
import { type MergeInput, mergeTables } from './merge-tables.ts';
import { groupsInHours } from './read-roll-up.ts';

/** The most groups in a set. */
export const groupsMax = 1 << 17;
/** A query with exemplars reads all of a segment's. */
const exemplarsMax = 4096;
const cachedBytesMax = 64 << 20;

type Schema = Pick<BlockContent, 'columns' | 'overflow'>;

/** See `RollUpBuilder.merge`. Here, several inputs may have spans of the same hour. */
export async function mergeRollUps({ inputs: files, baseHour, path }: RollUpMerge): Promise<void> {
  const cache = new Cache({ bytesMax: cachedBytesMax });
  const inputs = await Promise.all(files.map((file, i) => openInput(file, baseHour, { cache, key: `${i}` })));
  const hours = Math.max(...inputs.map((input) => input.shift + Math.max(...input.hours))) + 1;
  const rows = new Array<number>(hours).fill(0);
  const schemas = rows.map((): Schema[] => []);
  for (const input of inputs) {
    const part = await input.read(partNames.hours);
    for (const hour of input.hours) {
      rows[hour + input.shift]! += input.block.info.rows[hour]!;
      schemas[hour + input.shift]!.push(JSON.parse(part.strings('schemas')[part.numbers('schemas')[hour]!]!));
    }
  }
  const schema = joinSchemas(schemas.flat());
  await writeLargeSummary<RollUpInfo>(path, async (addPart) => {
    addPart(partNames.hours, encodePart({ schemas: schemas.map((own) => JSON.stringify(joinSchemas(own))) }));
    const sets: Partial<Record<SetName, GroupingSet>> = {};
    const groupings = new Map<SetName, Grouping>();
    for (const set of setNames) {
      const grouping = await mergeGroups(inputs, set, schema);
      // With too many services, the segment has no sets, and queries read the files.
      if (grouping === undefined) return { ...schema, rows, sets: {} };
      groupings.set(set, grouping);
      sets[set] = {
        ...writeGroups(set, grouping, addPart),
        tables: await mergeTables(inputs, set, grouping, rows, addPart),
      };
    }
    addPart(partNames.exemplars, encodePart(await mergeExemplars(inputs, groupings)));
    return { ...schema, rows, sets };
  });
}

async function openInput(
  { file, baseHour, hours }: RollUpMerge['inputs'][number],
  newBaseHour: number,
  cached: { readonly cache: Cache; readonly key: string },
): Promise<MergeInput> {
  const summary = await openLocalSummary<RollUpInfo>(file, cached);
  const block = summary.blocks[0]!;
  const read = (name: string) => requiredPart(summary, block, name);
  return { block, hours: hours.map((hour) => hour - baseHour), shift: baseHour - newBaseHour, read };
}

function joinSchemas(schemas: readonly Schema[]): Schema {
  const overflow: Record<string, string[] | null> = {};
  for (const name of overflowColumns) {
    const lists = schemas.map((one) => one.overflow[name]).filter((keys) => keys !== undefined);
    const keys = new Set(lists.flatMap((own) => own ?? []));
    if (lists.length > 0) overflow[name] = lists.includes(null) || keys.size > overflowKeysMax ? null : [...keys];
  }
  return { columns: Object.fromEntries(schemas.flatMap(({ columns }) => Object.entries(columns))), overflow };
}

/** The rows of the result are the groups of all inputs. */
async function mergeGroups(inputs: readonly MergeInput[], set: SetName, schema: Schema): Promise<Grouping | undefined> {
  const sets = inputs.flatMap(({ block }) => block.info.sets[set] ?? []);
  if (sets.length < inputs.length) return undefined;
  const parts = await Promise.all(inputs.map((input) => input.read(partNames.groups(set))));
  const sources = parts.map((part, i) => sourceOf(part, sets[i]!.groups));
  const grouping = await baseGroups(sources, groupsMax);
  if (grouping === undefined) return undefined;
  const kept: Mask[] = [];
  for (const { block, hours, read } of inputs) kept.push((await groupsInHours(block, set, hours, read))!);
  const isPartial = (path: string, i: number) => sets[i]!.partial!.includes(path);
  const isNull = (path: string, i: number) =>
    Object.hasOwn(schema.columns, path) && !Object.hasOwn(inputs[i]!.block.info.columns, path);
  const paths = [...Object.keys(schema.columns), ...eventColumns, namesColumn].filter((path) =>
    sets.every(({ columns }, i) => columns.includes(path) || isPartial(path, i) || isNull(path, i)),
  );
  const lacking = (path: string): Mask =>
    Buffer.concat(
      kept.map((own, i) => (isPartial(path, i) ? and(own.slice(), leftOutIn(parts[i]!, path)) : noRows(own.length))),
    );
  await chooseColumns(
    sources,
    { [set]: grouping },
    { base: grouping.copy(), paths: new Set(paths), groupsMax, lacking },
  );
  grouping.sort(Buffer.concat(kept));
  return grouping;
}

const sourceOf = (groups: Part, rows: number): ColumnSource => ({
  rows,
  async read(paths) {
    const columns = paths.map((path) => columnOfGroups(groups, path));
    return new Map(columns.flatMap((column, i) => (column ? [[paths[i]!, column] as const] : [])));
  },
});

/** Keeps the longest span of each hour and group of `services`, or a sample of these. */
async function mergeExemplars(
  inputs: readonly MergeInput[],
  groupings: ReadonlyMap<SetName, Grouping>,
): Promise<PartInput> {
  const longest = new Map<number, { groups: number[]; ids: string; start: number; duration: number }>();
  const firstRows = countedSets.map(() => 0);
  for (const { block, hours, shift, read } of inputs) {
    const part = await read(partNames.exemplars);
    for (const [i, start] of part.numbers('starts').entries()) {
      if (!hours.includes(hourAt(start))) continue;
      const groups = countedSets.map((set, k) => groupings.get(set)!.ofRow[firstRows[k]! + part.numbers(set)[i]!]!);
      const key = 24 * groups[0]! + hourAt(start) + shift;
      const duration = part.numbers('durations')[i]!;
      if (duration <= (longest.get(key)?.duration ?? -1)) continue;
      const ids = part.strings('ids')[part.numbers('ids')[i]!]!;
      longest.set(key, { groups, ids, start: start + shift * Number(hourNs), duration });
    }
    for (const [k, set] of countedSets.entries()) firstRows[k]! += block.info.sets[set]!.groups;
  }
  const chosen = [...longest.values()].sort((a, b) => mix(a.start | 0) - mix(b.start | 0)).slice(0, exemplarsMax);
  return {
    ...Object.fromEntries(countedSets.map((set, k) => [set, Uint32Array.from(chosen, ({ groups }) => groups[k]!)])),
    ids: chosen.map(({ ids }) => ids),
    starts: Float64Array.from(chosen, ({ start }) => start),
    durations: Float64Array.from(chosen, ({ duration }) => duration),
  };
}
