// Reads the summary of a row group: its lines and their bytes by stream, level and minute or hour.
// docs/formats/summaries.md describes the parts.
import { crc32 } from 'node:zlib';
import type { RowGroup } from '@signaldb/columns';
import type { Block, Part, Summary } from '@signaldb/side-files/summary';

export interface SummaryInfo {
  /** The whole hour from which times are counted, in nanoseconds of Unix time. */
  readonly baseNs: string;
  /** The names of structured metadata that rows may have, and by which the summary doesn't group. */
  readonly otherNames: readonly string[];
  /** Whether no row repeats another row of the row group. */
  readonly isDistinct: boolean;
  /** See `columnsSignature`. Summaries of earlier releases lack it, and their `isDistinct` may be wrong. */
  readonly columns?: number;
}

/** Changes if a column with values in a row group is dropped, renamed or replaced by another one of its name. */
export const columnsSignature = ({ leaves, fieldIds }: RowGroup): number =>
  crc32(
    Array.from(leaves.keys(), (path) => `${path} ${fieldIds?.get(path) ?? ''}`)
      .sort()
      .join('\n'),
  );

/** Smaller files get no summary. */
export const summarizedLinesMin = 8192;

export const unitsNs = { hours: 3_600_000_000_000n, minutes: 60_000_000_000n };
export type Unit = keyof typeof unitsNs;

export interface LogSummary {
  readonly info: SummaryInfo;
  has(part: Unit): boolean;
  /** Undefined if the part is damaged or gone. */
  read(part: Unit | 'groups'): Promise<Part | undefined>;
}

/**
 * Gives the summary of each row group of a file, if it has one. `open` is called when the first is needed. Parts that are
 * asked for together are fetched in one request.
 */
export function logSummaries(
  open: () => Promise<Summary<SummaryInfo> | undefined>,
): (rowGroup: number) => Promise<LogSummary | undefined> {
  let opened: ReturnType<typeof open> | undefined;
  const requests = new Map<string, { blocks: Block<SummaryInfo>[]; parts: Promise<Part[] | undefined> }>();

  async function read(summary: Summary<SummaryInfo>, block: Block<SummaryInfo>, name: string) {
    if (!requests.has(name)) {
      const blocks: Block<SummaryInfo>[] = [];
      const parts = new Promise((resolve) => process.nextTick(resolve)).then(() => {
        requests.delete(name);
        return summary.read(name, blocks);
      });
      requests.set(name, { blocks, parts });
    }
    const { blocks, parts } = requests.get(name)!;
    if (!blocks.includes(block)) blocks.push(block);
    return (await parts)?.[blocks.indexOf(block)];
  }

  return async (rowGroup) => {
    opened ??= open();
    const summary = await opened;
    const block = summary?.blocks.find(({ firstRowGroup }) => firstRowGroup === rowGroup);
    return (
      block && { info: block.info, has: (part) => part in block.parts, read: (part) => read(summary!, block, part) }
    );
  };
}

/** The distinct strings of a column of a part, and the number of each element's. */
export function stringsOf(part: Part, name: string): { strings: string[]; codes: ArrayLike<number> } {
  return { strings: part.strings(name), codes: part.numbers(name) };
}

/** For each stream, the bounds of its times in microseconds of Unix time, rounded down. */
export type StreamBounds = ReadonlyMap<string, { readonly min: number; readonly max: number }>;

export async function readStreamBounds({ info, read }: LogSummary): Promise<StreamBounds | undefined> {
  const part = await read('groups');
  if (!part) return undefined;
  const { strings, codes } = stringsOf(part, 'streams');
  const [firsts, lasts] = [part.numbers('firsts'), part.numbers('lasts')];
  const base = Number(BigInt(info.baseNs) / 1000n);
  return new Map(Array.from(firsts, (first, i) => [strings[codes[i]!]!, { min: base + first, max: base + lasts[i]! }]));
}
