// Reads the lines of the view's range from one of its ends, in several requests.
import { type LogLine, logLines, nsOfMs, requestLinesMax } from './loki.ts';
import { view } from './view.ts';

export interface LogPages {
  readonly startNs: bigint;
  readonly endNs: bigint;
  /** Whether the oldest line is first. */
  readonly isForward: boolean;
  readonly lines: readonly LogLine[];
  readonly isComplete: boolean;
  /** A time that has more lines than a request can return, so that some may be missing. */
  readonly crowdedNs?: bigint;
}

export const noPages = (isForward: boolean): LogPages => ({
  isForward,
  startNs: nsOfMs(view.range.fromMs),
  endNs: nsOfMs(view.range.toMs),
  lines: [],
  isComplete: false,
});

/** Adds lines until there are `count`. The lines of the last time are read again, because there may be more. */
export async function withMoreLines(
  query: string,
  given: LogPages,
  count: number,
  signal: AbortSignal,
): Promise<LogPages> {
  let pages = given;
  while (!pages.isComplete && pages.lines.length < count) {
    const { lines, isForward } = pages;
    const lastNs = lines.at(-1)?.timeNs;
    const tied = lines.slice(lines.findIndex(({ timeNs }) => timeNs === lastNs));
    if (tied.length >= requestLinesMax) pages = { ...pages, crowdedNs: lastNs! };
    const repeated = lastNs === pages.crowdedNs ? [] : tied;
    let { startNs, endNs } = pages;
    if (lastNs !== undefined && isForward) startNs = lastNs + (repeated.length > 0 ? 0n : 1n);
    if (lastNs !== undefined && !isForward) endNs = lastNs + (repeated.length > 0 ? 1n : 0n);
    const limit = Math.min(requestLinesMax, repeated.length + count - lines.length);
    const found =
      startNs < endNs
        ? await logLines(query, { startNs, endNs, limit, ...(isForward && { direction: 'forward' }) }, signal)
        : [];
    if (isForward) found.reverse();
    const known = new Set(repeated.map(({ id }) => id));
    const added = found.filter(({ id }) => !known.has(id));
    const isComplete = found.length < limit;
    // Lines that a query has made equal can't be told apart.
    if (added.length === 0 && !isComplete) pages = { ...pages, crowdedNs: lastNs! };
    else pages = { ...pages, lines: [...lines, ...added], isComplete };
  }
  return pages;
}
