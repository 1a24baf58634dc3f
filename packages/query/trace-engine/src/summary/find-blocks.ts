// Divides the files of a query into blocks of summaries and row groups that have to be scanned, and fetches the blocks.
import { readAhead, TimeSlice } from '@signaldb/query-kit';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import type { Part } from '@signaldb/side-files/summary';
import { forFiles, type SpanFile } from '../run/span-file.ts';
import type { SpanGroup } from '../run/span-group.ts';
import type { SpanSummary } from '../run/summary-format.ts';
import { covers, type PermittedBlock, type SpanBlock, timesOf } from './read-summary.ts';

/** What a query reads of a block. */
export interface BlockUse {
  readonly parts: readonly string[];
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
      return use ? [{ ...use, block, policy: summary!.policy }] : [];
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
const filesAhead = 12;

/** Visits each block with its parts. Returns the row groups of blocks that are damaged or gone, each with its block. */
export async function visitBlocks<Use extends BlockUse>(
  found: readonly FoundBlocks<Use>[],
  visit: (use: Use & PermittedBlock, parts: ReadonlyMap<string, Part>) => void,
  signal: AbortSignal | undefined,
): Promise<Map<SpanGroup, Use & PermittedBlock>> {
  const slice = new TimeSlice(signal);
  const scanned = new Map<SpanGroup, Use & PermittedBlock>();
  const ahead = { open: (one: FoundBlocks<Use>) => fetchParts(one), aheadMax: () => filesAhead };
  for await (const [{ file, blocks }, parts] of readAhead(found, ahead)) {
    if (parts === undefined) {
      for (const group of await file.groups())
        for (const use of blocks) if (isIn([use.block], group)) scanned.set(group, use);
      continue;
    }
    for (const use of blocks) {
      signal?.throwIfAborted();
      await slice.pause();
      visit(use, parts.shift()!);
    }
  }
  return scanned;
}

async function fetchParts({ summary, blocks }: FoundBlocks<BlockUse>): Promise<Map<string, Part>[] | undefined> {
  const found = new Map(blocks.map(({ block }) => [block, new Map<string, Part>()]));
  const reads = [...new Set(blocks.flatMap(({ parts }) => parts))].map(async (name) => {
    const own = blocks.filter(({ parts }) => parts.includes(name)).map(({ block }) => block);
    const parts = await summary.read(name, own);
    for (const [i, part] of parts?.entries() ?? []) found.get(own[i]!)!.set(name, part);
    return parts !== undefined;
  });
  return (await Promise.all(reads)).includes(false) ? undefined : [...found.values()];
}
