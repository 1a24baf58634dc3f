import { partitionPoint } from '@signaldb/query-kit';
import type { BoundedRange } from '@signaldb/query-kit/time';

/** A trace with the values that determine its rank. */
interface Ranked {
  readonly id: string;
  readonly rank: bigint;
  /** When those of its spans start that were seen together with the one that gave the rank. */
  readonly times: BoundedRange;
}

/**
 * The traces with the highest ranks. If ranks are equal, the lower id wins. The order in which traces are added doesn't
 * matter.
 */
export class TopTraces {
  readonly #limit: number;
  /** Best first. */
  readonly #ranked: Ranked[] = [];
  /** The rank of each trace that is kept, by its id. */
  readonly ranks = new Map<string, bigint>();

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** The lowest rank with which a trace can be added. Undefined while any trace can. */
  get least(): bigint | undefined {
    return this.#ranked.length < this.#limit ? undefined : this.#ranked.at(-1)!.rank;
  }

  get hits(): readonly Ranked[] {
    return this.#ranked;
  }

  /** Adds a trace if its rank is high enough. If it is already there, the higher rank counts. */
  offer(id: string, rank: bigint, times: BoundedRange): void {
    const known = this.ranks.get(id);
    if (known !== undefined && known >= rank) return;
    this.remove(id);
    this.#ranked.splice(this.#placeOf({ id, rank }), 0, { id, rank, times });
    this.ranks.set(id, rank);
    if (this.#ranked.length > this.#limit) this.ranks.delete(this.#ranked.pop()!.id);
  }

  remove(id: string): void {
    const rank = this.ranks.get(id);
    if (rank !== undefined) this.#ranked.splice(this.#placeOf({ id, rank }), 1);
    this.ranks.delete(id);
  }

  /** The index at which a trace is, or has to be inserted. */
  #placeOf({ id, rank }: Omit<Ranked, 'times'>): number {
    return partitionPoint(this.#ranked, (other) => other.rank > rank || (other.rank === rank && other.id < id));
  }
}
