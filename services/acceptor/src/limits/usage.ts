import type { AdmitRequest, CardinalityLimit, UsageRecord } from '@signaldb/protocol';
import { Cache } from '@signaldb/runtime/cache';
import { ActiveSet, renewalMinutes } from './active-set.ts';
import type { LimitsOf } from './limits-file.ts';
import { LabelSample } from './worst-label.ts';

/** After a pause, a tenant may send the bytes of this many seconds at once. */
const burstSeconds = 5;
/** The series in one message. An action takes 1 MiB. */
export const chunkSeriesMax = 20_000;
/** The memory for remembering which parts of requests were rejected. */
const partialsBytesMax = 8 << 20;

export const toBase64 = ({ buffer, byteOffset, byteLength }: ArrayBufferView): string =>
  Buffer.from(buffer, byteOffset, byteLength).toString('base64');

function integersOf(base64: string): Int32Array {
  const bytes = Uint8Array.from(Buffer.from(base64, 'base64'));
  return new Int32Array(bytes.buffer, 0, bytes.length >> 2);
}

/** The series or the log streams of one tenant. */
export interface Cardinality {
  readonly tenant: string;
  readonly limit: CardinalityLimit;
  readonly active: ActiveSet;
  readonly newLabels: LabelSample;
}

/** A token bucket. It may go into debt, so that a request of any size gets its turn. */
interface Bucket {
  bytes: number;
  atMs: number;
}

type PartialRecord = UsageRecord & { readonly partial: NonNullable<UsageRecord['partial']> };

/** What the tenants that have limits use, at all acceptors together. It does no I/O. */
export class Usage {
  /** Rises whenever something has changed that should survive a restart. */
  revision = 0;
  readonly #limitsOf: LimitsOf;
  readonly #nowMs: () => number;
  readonly #cardinalities = new Map<string, Cardinality>();
  readonly #buckets = new Map<string, Bucket>();
  readonly #partials: Cache<PartialRecord>;
  #unsharedBytes = new Map<string, number>();
  #unsharedSeries = new Map<Cardinality, number[]>();
  #unsharedPartials: PartialRecord[] = [];

  /** @param options.nowMs a monotonic clock */
  constructor(options: { limitsOf: LimitsOf; nowMs: () => number; repeatMsMax: number }) {
    this.#limitsOf = options.limitsOf;
    this.#nowMs = options.nowMs;
    this.#partials = new Cache({ bytesMax: partialsBytesMax, ageMsMax: options.repeatMsMax });
  }

  get cardinalities(): Iterable<Cardinality> {
    return this.#cardinalities.values();
  }

  get minute(): number {
    return Math.floor(this.#nowMs() / 60_000);
  }

  /** Counts a request and returns 0, or returns the milliseconds until the tenant may send again. */
  takeBytes(tenant: string, bytes: number, bytesPerSecond: number): number {
    const bucket = this.#bucketOf(tenant, bytesPerSecond);
    if (bucket.bytes < 0) return Math.ceil((-1000 * bucket.bytes) / bytesPerSecond);
    bucket.bytes -= bytes;
    this.#unsharedBytes.set(tenant, (this.#unsharedBytes.get(tenant) ?? 0) + bytes);
    return 0;
  }

  /** Whether bytes of the tenant were counted lately. */
  hasSent(tenant: string): boolean {
    return this.#buckets.has(tenant);
  }

  #bucketOf(tenant: string, bytesPerSecond: number): Bucket {
    const [atMs, full] = [this.#nowMs(), burstSeconds * bytesPerSecond];
    const bucket = this.#buckets.get(tenant) ?? { bytes: full, atMs };
    bucket.bytes = Math.min(full, bucket.bytes + ((atMs - bucket.atMs) / 1000) * bytesPerSecond);
    bucket.atMs = atMs;
    this.#buckets.set(tenant, bucket);
    return bucket;
  }

  cardinalityOf(tenant: string, limit: CardinalityLimit): Cardinality {
    const key = `${limit}/${tenant}`;
    const found = this.#cardinalities.get(key);
    if (found) return found;
    const created = { tenant, limit, active: new ActiveSet(), newLabels: new LabelSample() };
    this.#cardinalities.set(key, created);
    return created;
  }

  /** Whether a series is active. If so, it stays active. */
  renew(cardinality: Cardinality, first: number, second: number, nowMinute: number): boolean {
    const minute = cardinality.active.minuteOf(first, second);
    if (minute !== undefined && nowMinute - minute >= renewalMinutes) this.activate(cardinality, first, second);
    return minute !== undefined;
  }

  /** Makes a series active, here and at the other acceptors. */
  activate(cardinality: Cardinality, first: number, second: number): void {
    cardinality.active.put(first, second, this.minute);
    const unshared = this.#unsharedSeries.get(cardinality) ?? [];
    unshared.push(first, second, 0);
    this.#unsharedSeries.set(cardinality, unshared);
    this.revision++;
  }

  /** Gives the free room to new series, in their order. Returns a byte for each, which is 1 if it is active. */
  admit({ tenant, limit, max, hashes }: AdmitRequest): Uint8Array {
    const { active } = this.cardinalityOf(tenant, limit);
    const [halves, minute] = [integersOf(hashes), this.minute];
    return new Uint8Array(halves.length >> 1).map((_, i) => {
      const [first, second] = [halves[2 * i]!, halves[2 * i + 1]!];
      if (active.size >= max && active.minuteOf(first, second) === undefined) return 0;
      active.put(first, second, minute);
      return 1;
    });
  }

  /** The entries that were rejected when a request was stored in part, or undefined if that isn't known. */
  rejectedOf(tenant: string, request: string): number[] | undefined {
    const known = this.#partials.get(`${tenant}/${request}`);
    if (!known) return undefined;
    const bits = Buffer.from(known.partial.rejected, 'base64');
    return Array.from({ length: 8 * bits.length }, (_, i) => i).filter((i) => (bits[i >> 3]! >> (i & 7)) & 1);
  }

  /** @param rejected in ascending order */
  notePartial(tenant: string, request: string, rejected: readonly number[]): void {
    const bits = new Uint8Array((rejected.at(-1)! >> 3) + 1);
    for (const entry of rejected) bits[entry >> 3]! |= 1 << (entry & 7);
    const record = { tenant, partial: { request, rejected: toBase64(bits) } };
    this.merge([record]);
    this.#unsharedPartials.push(record);
  }

  /** Takes note of what another acceptor, or an earlier run of this one, has seen. */
  merge(records: readonly UsageRecord[]): void {
    for (const { tenant, bytes, active, partial } of records) {
      const { bytesPerSecond } = this.#limitsOf(tenant);
      if (bytes && bytesPerSecond) this.#bucketOf(tenant, bytesPerSecond).bytes -= bytes;
      if (partial)
        this.#partials.set(`${tenant}/${partial.request}`, { tenant, partial }, partial.rejected.length + 300);
      if (partial || active) this.revision++;
      if (!active) continue;
      const set = this.cardinalityOf(tenant, active.limit).active;
      const [entries, minute] = [integersOf(active.entries), this.minute];
      for (let at = 0; at + 3 <= entries.length; at += 3)
        set.put(entries[at]!, entries[at + 1]!, minute - entries[at + 2]!);
    }
  }

  /** Returns what the other acceptors don't know yet, and forgets it. */
  takeUnshared(): UsageRecord[] {
    const records: UsageRecord[] = [...this.#unsharedBytes].map(([tenant, bytes]) => ({ tenant, bytes }));
    for (const [{ tenant, limit }, entries] of this.#unsharedSeries)
      for (let at = 0; at < entries.length; at += 3 * chunkSeriesMax) {
        const chunk = Int32Array.from(entries.slice(at, at + 3 * chunkSeriesMax));
        records.push({ tenant, active: { limit, entries: toBase64(chunk) } });
      }
    const partials = this.#unsharedPartials;
    this.#unsharedBytes = new Map();
    this.#unsharedSeries = new Map();
    this.#unsharedPartials = [];
    return records.concat(partials);
  }

  /** Everything but the bytes: for a new acceptor, or for the next run of this one. */
  *all(): Generator<UsageRecord> {
    for (const { tenant, limit, active } of [...this.cardinalities])
      for (const chunk of active.chunks(this.minute, chunkSeriesMax))
        yield { tenant, active: { limit, entries: toBase64(chunk) } };
    yield* [...this.#partials.values()];
  }

  /** Forgets inactive series, and tenants that use nothing. */
  expire(): void {
    for (const [key, { active }] of this.#cardinalities) {
      const before = active.size;
      active.expire(this.minute);
      this.revision += before - active.size;
      if (before === 0) this.#cardinalities.delete(key);
    }
    for (const tenant of this.#buckets.keys()) {
      const rate = this.#limitsOf(tenant).bytesPerSecond;
      if (!rate || this.#bucketOf(tenant, rate).bytes >= burstSeconds * rate) this.#buckets.delete(tenant);
    }
  }
}

/** Groups records into messages that an action takes. */
export function* inMessages(records: Iterable<UsageRecord>): Generator<UsageRecord[]> {
  let message: UsageRecord[] = [];
  let characters = 0;
  for (const record of records) {
    message.push(record);
    characters += 200 + (record.active?.entries.length ?? 0) + (record.partial?.rejected.length ?? 0);
    if (characters < 300_000) continue;
    yield message;
    [message, characters] = [[], 0];
  }
  if (message.length > 0) yield message;
}
