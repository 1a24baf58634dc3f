// What the import needs of Prometheus, Loki and Tempo.

/** Unix time in milliseconds, from `startMs` up to but not including `endMs`. */
export interface Window {
  readonly startMs: number;
  readonly endMs: number;
}

/** A system whose samples, lines or spans are imported. They are all called rows here. */
export interface Source {
  /** What messages call its rows, in the plural. */
  readonly noun: string;
  /** SignalDB's tables that get the rows, and their time column. */
  readonly tables: readonly string[];
  readonly timeColumn: string;
  /** The endpoint of SignalDB that takes the requests of a batch. */
  readonly write: { readonly path: string; readonly contentType: string };
  /** The time of the oldest row, if the source can tell it. */
  oldestMs?(): Promise<number | undefined>;
  /** Reads a window. The same data gives the same batches, so a request that is repeated after a crash has the same bytes. */
  read(window: Window): AsyncIterable<Batch | Unreadable>;
}

/** Rows of the source that fit into memory. */
export interface Batch {
  /** How many of the rows belong to the window. A trace also has spans of other windows. */
  readonly rows: number;
  /** How much of the window is read with this batch, from 0 to 1. */
  readonly progress: number;
  /** Asks SignalDB which of the rows it lacks. */
  findMissing(): Promise<Missing>;
}

export interface Missing {
  readonly rows: number;
  /** The uncompressed requests that write these rows. */
  readonly requests: Iterable<Uint8Array>;
}

/** Something that the source lists but doesn't return. */
export interface Unreadable {
  readonly problem: string;
}

/** Requests stay far below the smallest `acceptor.requestBytesMax`, and keep an acceptor busy for a few milliseconds. */
export const requestBytes = 1 << 20;

/** Divides items into runs whose sizes add up to about `sizeMax`. A larger item has a run of its own. */
export function* runsOf<T>(items: Iterable<T>, sizeOf: (item: T) => number, sizeMax: number): Generator<T[]> {
  let run: T[] = [];
  let size = 0;
  for (const item of items) {
    const own = sizeOf(item);
    if (run.length > 0 && size + own > sizeMax) {
      yield run;
      [run, size] = [[], 0];
    }
    run.push(item);
    size += own;
  }
  if (run.length > 0) yield run;
}

/** Divides a window into `count` windows of about the same length. */
export function divide({ startMs, endMs }: Window, count: number): Window[] {
  const parts = Math.min(count, endMs - startMs);
  const edge = (i: number) => startMs + Math.floor(((endMs - startMs) * i) / parts);
  return Array.from({ length: parts }, (_, i) => ({ startMs: edge(i), endMs: edge(i + 1) }));
}

export const toNs = (ms: number): bigint => BigInt(ms) * 1_000_000n;

/** RFC 3339, without a fraction of zero. */
export const timeText = (ms: number): string => new Date(ms).toISOString().replace('.000Z', 'Z');
