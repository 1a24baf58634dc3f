import { compareFlows, type Flow } from './ledger.ts';

/** Something that waits in a {@link FairQueue}. */
export interface Queued {
  readonly flow: Flow;
  readonly sinceMs: number;
}

/** Has a line for each flow. The flow that has used the least goes first. */
export class FairQueue<T extends Queued> {
  readonly #lines = new Map<unknown, T[]>();

  get isEmpty(): boolean {
    return this.#lines.size === 0;
  }

  /** What waits for a flow, the oldest first. */
  lineOf(flow: Flow): readonly T[] {
    return this.#lines.get(flow.at(-1)) ?? [];
  }

  /** The total weight of the classes that compete: that of this flow, and each that has something waiting. */
  weightWith(flow: Flow): number {
    const classes = new Set([flow[0]!]);
    for (const line of this.#lines.values()) classes.add(line[0]!.flow[0]!);
    return [...classes].reduce((sum, { weight }) => sum + weight, 0);
  }

  add(item: T, goesFirst = false): void {
    const line = this.#lines.get(item.flow.at(-1));
    if (line) line.splice(goesFirst ? 0 : line.length, 0, item);
    else this.#lines.set(item.flow.at(-1), [item]);
  }

  /** Returns whether the item was waiting. */
  delete(item: T): boolean {
    const line = this.#lines.get(item.flow.at(-1)) ?? [];
    const index = line.indexOf(item);
    if (index < 0) return false;
    line.splice(index, 1);
    if (line.length === 0) this.#lines.delete(item.flow.at(-1));
    return true;
  }

  some(isWanted: (item: T) => boolean): boolean {
    for (const line of this.#lines.values()) if (line.some(isWanted)) return true;
    return false;
  }

  /** The next item, among the lines whose oldest one meets a condition. */
  first(isWanted: (item: T) => boolean): T | undefined {
    let best: T | undefined;
    for (const line of this.#lines.values()) {
      const item = line[0]!;
      if ((!best || compareFlows(item.flow, best.flow) < 0) && isWanted(item)) best = item;
    }
    return best;
  }
}
