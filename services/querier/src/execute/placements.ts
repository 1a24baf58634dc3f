// Each thread has its own caches. So a refresh gives each part to the worker that had it last time. It doesn't join
// parts, because a longer range may be read from other files and roll-ups, and would then miss the cached results.
import { nsPerMs } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { Assignment, Plan } from '@signaldb/split';
import type { AnsweredTicket } from '../query/answers.ts';

/** Where the results of a panel are cached. */
export interface Placement {
  /** The id of each part's worker, in the plan's order. */
  readonly workers: readonly string[];
  /** The time between each part and the next. */
  readonly borders: readonly bigint[];
  /** Set if the query can't be divided, or the results of its parts can't be merged. */
  readonly isIndivisible?: boolean;
}

/** Undefined if the parts aren't ranges of time, or if a search has ended early. */
export function placementOf({ borders, rows }: Plan, parts: readonly Assignment[]): Placement | undefined {
  if (!borders || parts.at(-1)!.to < rows.length) return undefined;
  return {
    workers: parts.map(({ worker }) => worker.id),
    borders: parts.slice(1).map(({ from }) => borders[from - 1]!),
  };
}

/** A range that has moved by more than this share of its length finds too little in the caches. */
const movedShareMax = 1 / 4;

/** All fields of a ticket that a refresh repeats, and the length of its range as a power of two. */
function keyOf(ticket: AnsweredTicket): string {
  const { start, end, startMs, endMs, origin, view, ...same } = ticket as unknown as Record<string, unknown>;
  const text = JSON.stringify(same, (_, value) => (typeof value === 'bigint' ? String(value) : value));
  return `${Math.round(Math.log2(timesOf(ticket).lengthMs))} ${text}`;
}

function timesOf(ticket: AnsweredTicket): { readonly endMs: number; readonly lengthMs: number } {
  const {
    start = 0n,
    end = 0n,
    ...inMs
  } = ticket as { start?: bigint; end?: bigint; startMs?: number; endMs?: number };
  const { startMs = Number(start / nsPerMs), endMs = Number(end / nsPerMs) } = inMs;
  return { endMs, lengthMs: endMs - startMs };
}

/** The placements of the panels that have had a plan, or have run for long. */
export class Placements {
  readonly #kept = new Cache<{ readonly placement: Placement; readonly endMs: number }>({
    bytesMax: 1 << 20,
    ageMsMax: 1_800_000,
  });

  get(ticket: AnsweredTicket): Placement | undefined {
    const kept = this.#kept.size === 0 ? undefined : this.#kept.get(keyOf(ticket));
    if (!kept) return undefined;
    const { endMs, lengthMs } = timesOf(ticket);
    // An instant query has its range in its text.
    return lengthMs === 0 || Math.abs(endMs - kept.endMs) <= movedShareMax * lengthMs ? kept.placement : undefined;
  }

  /** Without a placement, the panel's next query is planned anew. */
  set(ticket: AnsweredTicket, placement: Placement | undefined): void {
    const key = keyOf(ticket);
    if (placement)
      this.#kept.set(
        key,
        { placement, endMs: timesOf(ticket).endMs },
        200 + key.length + 50 * placement.workers.length,
      );
    else this.#kept.delete(key);
  }
}
