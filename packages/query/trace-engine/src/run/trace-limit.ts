/**
 * Limits how many spans a query examines together, because they have to fit into memory. Traces that fit only one by one
 * are examined one after the other.
 */
export class TraceLimit {
  /** The greatest number of spans of a trace. */
  readonly spansMax: number;
  /** The memory for collected spans, in bytes. */
  readonly bytesMax: number;
  /** By their ids, the traces that exceed a limit on their own. Of these, the query has examined only the first spans. */
  readonly exceeded = new Map<string, 'spans' | 'bytes'>();

  constructor({ spansMax = Number.POSITIVE_INFINITY, bytesMax = Number.POSITIVE_INFINITY } = {}) {
    this.spansMax = spansMax;
    this.bytesMax = bytesMax;
  }

  /** The memory for each of the other things that a query holds: row groups that it reads at once, values that it counts. */
  get sideBytesMax(): number {
    return Math.min(128 << 20, Math.max(8 << 20, this.bytesMax / 4));
  }
}
