// What the import needs of Prometheus, Loki and Tempo.
import { ServerError } from './server.ts';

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
  /** What the user should know before the import starts. */
  readonly notice?: string;
  /** Reads the source's settings that hide rows without an error. */
  blindSpots?(): Promise<BlindSpots>;
  /** The time of the oldest row, if the source can tell it. */
  oldestMs?(): Promise<number | undefined>;
  /** Reads a window. The same data gives the same batches, so a request that is repeated after a crash has the same bytes. */
  read(window: Window): AsyncIterable<Batch | Unreadable | Notice>;
}

/** The times for which a source responds as if it had no rows. */
export interface BlindSpots {
  /** Rows appear only when they are this old. */
  readonly delayMs?: number;
  /** Older rows are hidden, by the setting with this name. */
  readonly lookback?: { readonly ms: number; readonly setting: string };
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
  /** The number of these rows for each metric, stream or service. */
  readonly origins: Iterable<readonly [name: string, rows: number]>;
  /** The uncompressed requests that write these rows. */
  readonly requests: Iterable<Uint8Array>;
}

/** Something that the source lists but doesn't return. */
export interface Unreadable {
  readonly problem: string;
}

/** Something that the user should know, although no row is missing. It is shown once. */
export interface Notice {
  readonly notice: string;
}

/** Requests stay far below the smallest `acceptor.requestBytesMax`, and keep an acceptor busy for a few milliseconds. */
export const requestBytes = 1 << 20;

/** Divides a window into `count` windows of about the same length. */
export function divide({ startMs, endMs }: Window, count: number): Window[] {
  const parts = Math.min(count, endMs - startMs);
  const edge = (i: number) => startMs + Math.floor(((endMs - startMs) * i) / parts);
  return Array.from({ length: parts }, (_, i) => ({ startMs: edge(i), endMs: edge(i + 1) }));
}

/**
 * Yields the result of `ask` for a window. While the source rejects a window as too large, its halves are asked for,
 * oldest first. @throws ServerError also if the source rejects a single second
 */
export async function* inHalves<T>(window: Window, ask: (part: Window) => Promise<T>): AsyncGenerator<T> {
  let result: T;
  try {
    result = await ask(window);
  } catch (error) {
    if (!(error instanceof ServerError && error.isTooLarge) || window.endMs - window.startMs < 1000) throw error;
    for (const half of divide(window, 2)) yield* inHalves(half, ask);
    return;
  }
  yield result;
}

/** Fetches the next item while the caller works on one. */
export async function* readAhead<T>(items: AsyncIterator<T>): AsyncGenerator<T> {
  for (let next = await items.next(); !next.done;) {
    const following = items.next();
    following.catch(() => {}); // It is awaited when the caller is back.
    yield next.value;
    next = await following;
  }
}

/** Labels as a selector of PromQL or LogQL. */
export const labelsText = (labels: Iterable<readonly [string, string]>): string =>
  `{${[...labels].map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(', ')}}`;

export const toNs = (ms: number): bigint => BigInt(ms) * 1_000_000n;

/** RFC 3339, without a fraction of zero. */
export const timeText = (ms: number): string => new Date(ms).toISOString().replace('.000Z', 'Z');
