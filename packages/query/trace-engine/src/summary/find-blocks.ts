// Divides the files of a query into blocks of summaries and row groups that have to be scanned, and fetches the blocks.
import { type Mask, readAhead, type Task, taskOf } from '@signaldb/query-kit';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import type { Block, Part } from '@signaldb/side-files/summary';
import { forFiles, type SpanFile } from '../run/span-file.ts';
import type { SpanGroup } from '../run/span-group.ts';
import { type BlockContent, partNames, type SetName, type SpanSummary } from '../run/summary-format.ts';
import { covers, type GroupQuery, type SelectedGroups, type SpanBlock, selectGroups, timesOf } from './read-summary.ts';

/** What a query reads of a block. */
export interface BlockUse {
  readonly set: SetName;
  /** The parts that are fetched with the set's groups. */
  readonly parts: readonly string[];
  /** The parts that depend on the selected groups. */
  laterParts?(selected: Mask): readonly string[];
}

/** A block, with the summary that has it. */
export interface PermittedBlock {
  readonly summary: SpanSummary;
  readonly block: SpanBlock;
}

/** The selected groups of a block, and the parts that a query has asked for. */
export interface FetchedBlock extends SelectedGroups {
  readonly parts: ReadonlyMap<string, Part>;
}

export interface FoundBlocks<Use extends BlockUse> {
  readonly file: SpanFile;
  readonly summary: SpanSummary;
  readonly blocks: readonly (Use & PermittedBlock)[];
}

/**
 * Finds the spans that may start within some times. Files come in the order of their times.
 * @param useOf returns undefined if the query can't use a block
 */
export async function findBlocks<Use extends BlockUse>(
  all: readonly SpanFile[],
  times: TimeRange,
  useOf: ((summary: SpanSummary, block: SpanBlock) => Use | undefined) | undefined,
): Promise<{ readonly summarized: FoundBlocks<Use>[]; readonly scanned: SpanGroup[] }> {
  const files = all.filter((file) => overlaps(file.times, times));
  files.sort((a, b) => Number((a.times.min ?? 0n) - (b.times.min ?? 0n)));
  const summaries = useOf ? await forFiles(files, (file) => file.summary()) : [];
  const summarized: FoundBlocks<Use>[] = [];
  const scanned = files.map(async (file, i) => {
    const summary = summaries[i];
    const unscanned: SpanBlock[] = [];
    const blocks = (summary?.blocks ?? []).flatMap((block) => {
      const isOutside = !overlaps(timesOf(block), times);
      const use = isOutside ? undefined : useOf!(summary!, block);
      if (isOutside || use) unscanned.push(block);
      return use ? [{ ...use, block, summary: summary! }] : [];
    });
    if (blocks.length > 0) summarized.push({ file, summary: summary!, blocks });
    if (unscanned.reduce((rows, { info }) => rows + info.rows, 0) === file.rows) return [];
    return (await file.groups()).filter((group) => overlaps(group.times, times) && !isIn(unscanned, group));
  });
  return { summarized, scanned: (await Promise.all(scanned)).flat() };
}

export const isIn = (blocks: readonly SpanBlock[], { ordinal }: SpanGroup): boolean =>
  blocks.some((block) => covers(block, ordinal!));

/** The parts of this many files are fetched while one is being visited. */
const filesAhead = 32;

/** Visits each block with its parts. Returns the row groups of blocks that turn out to be unusable, each with its block. */
export async function visitBlocks<Use extends BlockUse>(
  found: readonly FoundBlocks<Use>[],
  query: GroupQuery,
  visit: (use: Use & PermittedBlock, fetched: FetchedBlock) => undefined | 'scan',
  signal: AbortSignal | undefined,
): Promise<Map<SpanGroup, Use & PermittedBlock>> {
  const slice = taskOf(signal);
  const scanned = new Map<SpanGroup, Use & PermittedBlock>();
  const open = ({ summary, blocks }: FoundBlocks<Use>) => fetchBlocks(summary, blocks, query, slice);
  for await (const [{ file, blocks }, fetched] of readAhead(found, { open, aheadMax: () => filesAhead })) {
    for (const [i, use] of blocks.entries()) {
      signal?.throwIfAborted();
      await slice.pause();
      if (fetched[i] && visit(use, fetched[i]) !== 'scan') continue;
      for (const group of await file.groups()) if (isIn([use.block], group)) scanned.set(group, use);
    }
  }
  return scanned;
}

/** Selects groups in blocks of a summary or roll-up. Has no element for a block that is damaged, gone, or lacks a column. */
export async function fetchBlocks<Info extends BlockContent>(
  summary: SpanSummary<Info>,
  blocks: readonly (BlockUse & { readonly block: Block<Info> })[],
  query: GroupQuery,
  slice: Task,
): Promise<(FetchedBlock | undefined)[]> {
  const parts = blocks.map(() => new Map<string, Part>());
  async function fetch(namesOfBlocks: readonly (readonly string[])[]): Promise<boolean> {
    const reads = [...new Set(namesOfBlocks.flat())].map(async (name) => {
      const own = [...blocks.keys()].filter((i) => namesOfBlocks[i]!.includes(name) && !parts[i]!.has(name));
      const read = await summary.read(
        name,
        own.map((i) => blocks[i]!.block),
      );
      for (const [i, part] of read?.entries() ?? []) parts[own[i]!]!.set(name, part);
      return read !== undefined;
    });
    return !(await Promise.all(reads)).includes(false);
  }
  if (!(await fetch(blocks.map((use) => [partNames.groups(use.set), ...use.parts])))) return [];
  await slice.pause();
  const found = blocks.map(({ block, set }, i) =>
    selectGroups({ summary, block, set }, parts[i]!.get(partNames.groups(set))!, query),
  );
  if (!(await fetch(blocks.map((use, i) => (found[i] && use.laterParts?.(found[i].selected)) ?? [])))) return [];
  return found.map((own, i) => own && { ...own, parts: parts[i]! });
}
