// Reads the lines of the view's range from the newest to the oldest, in several requests.
import { type LogLine, logLines, nsOfMs, requestLinesMax } from './loki.ts';
import { view } from './view.ts';

export interface LogPages {
  readonly startNs: bigint;
  readonly endNs: bigint;
  readonly lines: readonly LogLine[];
  readonly isComplete: boolean;
  /** A time that has more lines than a request can return, so that some may be missing. */
  readonly crowdedNs?: bigint;
}

export const noPages = (): LogPages => ({
  startNs: nsOfMs(view.range.fromMs),
  endNs: nsOfMs(view.range.toMs),
  lines: [],
  isComplete: false,
});

/** Adds older lines until there are `count`. The lines of the oldest time are read again, because there may be more. */
export async function withOlderLines(
  query: string,
  given: LogPages,
  count: number,
  signal: AbortSignal,
): Promise<LogPages> {
  let pages = given;
  while (!pages.isComplete && pages.lines.length < count) {
    const { lines, startNs } = pages;
    const oldestNs = lines.at(-1)?.timeNs;
    const tied = lines.slice(lines.findIndex(({ timeNs }) => timeNs === oldestNs));
    if (tied.length >= requestLinesMax) pages = { ...pages, crowdedNs: oldestNs! };
    const repeated = oldestNs === pages.crowdedNs ? [] : tied;
    const endNs = oldestNs === undefined ? pages.endNs : oldestNs + (repeated.length > 0 ? 1n : 0n);
    const limit = Math.min(requestLinesMax, repeated.length + count - lines.length);
    const found = startNs < endNs ? await logLines(query, { startNs, endNs, limit }, signal) : [];
    const known = new Set(repeated.map(({ id }) => id));
    const added = found.filter(({ id }) => !known.has(id));
    const isComplete = found.length < limit;
    // Lines that a query has made equal can't be told apart.
    if (added.length === 0 && !isComplete) pages = { ...pages, crowdedNs: oldestNs! };
    else pages = { ...pages, lines: [...lines, ...added], isComplete };
  }
  return pages;
}
