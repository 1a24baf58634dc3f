import { currentSnapshot, type TableMetadata } from '@signaldb/iceberg';
import { bytesText } from '@signaldb/operations';
import type { SnapshotFile } from './snapshot-files.ts';

const intervalMs = 5000;

/** Counts the files of a table that are done, and prints a line every few seconds. */
export class Progress {
  files = 0;
  bytes = 0;
  #dataFiles = 0;
  #printedMs = performance.now();
  readonly #total: string;
  readonly #print: (line: string) => void;

  constructor(table: string, metadata: TableMetadata, print: (line: string) => void) {
    this.#total = currentSnapshot(metadata)?.summary?.['total-data-files'] ?? 'its';
    this.#print = (line) => print(`${table}: ${line}`);
  }

  add({ entry }: SnapshotFile, bytes: number, nowMs = performance.now()): void {
    this.files++;
    this.bytes += bytes;
    if (entry?.content === 'data') this.#dataFiles++;
    if (nowMs - this.#printedMs < intervalMs) return;
    this.#printedMs = nowMs;
    this.#print(`${this.#dataFiles} of ${this.#total} data files, ${bytesText(this.bytes)} so far`);
  }
}
