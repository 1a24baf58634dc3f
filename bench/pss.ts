// Measures the memory of several processes. The proportional set size (PSS) divides a shared page among the processes
// that map it, so a sum counts Node's program once.
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';

/** A reading walks the process's page tables, which takes some milliseconds for each GiB. */
const intervalMs = 1000;

const pathOf = (pid: number): string => `/proc/${pid}/smaps_rollup`;
const bytesIn = (rollup: string): number => Number(/^Pss:\s+(\d+) kB/m.exec(rollup)?.[1] ?? 0) * 1024;

export interface PssWatch extends Disposable {
  peakBytes(): number;
  /** The peak since the previous call. */
  peakSinceLastBytes(): number;
}

/**
 * Samples the summed PSS of some processes every second, and whenever `peakBytes` is called, until it is disposed. A
 * process that has ended counts as zero.
 */
export function watchPss(pids: () => readonly number[]): PssWatch {
  let peak = 0;
  let peakSinceLast = 0;
  let isWatching = true;
  function note(rollups: readonly string[]): void {
    const sum = rollups.reduce((bytes, rollup) => bytes + bytesIn(rollup), 0);
    if (!isWatching) return;
    peak = Math.max(peak, sum);
    peakSinceLast = Math.max(peakSinceLast, sum);
  }
  // These readings are asynchronous, so that they don't delay the requests that the benchmark times.
  const sample = async () =>
    note(await Promise.all(pids().map((pid) => readFile(pathOf(pid), 'utf8').catch(() => ''))));
  const timer = setInterval(sample, intervalMs).unref();
  return {
    peakBytes() {
      note(pids().map(rollupOf));
      return peak;
    },
    peakSinceLastBytes() {
      const bytes = peakSinceLast;
      peakSinceLast = 0;
      return bytes;
    },
    [Symbol.dispose]() {
      isWatching = false;
      clearInterval(timer);
    },
  };
}

function rollupOf(pid: number): string {
  try {
    return readFileSync(pathOf(pid), 'utf8');
  } catch {
    return '';
  }
}
