import type { EraseProgress } from '@signaldb/writer';

/** The least time between two lines, except for the first line of each step. */
const intervalMs = 5000;

/** Returns a function that writes lines about the progress of `signaldb erase`. */
export function progressPrinter(
  write: (line: string) => void,
  now = () => performance.now(),
): (progress: EraseProgress) => void {
  const begun = new Set<EraseProgress['step']>();
  let printedMs = 0;
  return (progress) => {
    if (begun.has(progress.step) && now() - printedMs < intervalMs) return;
    begun.add(progress.step);
    printedMs = now();
    write(`${lineOf(progress)}\n`);
  };
}

function lineOf(progress: EraseProgress): string {
  switch (progress.step) {
    case 'count':
      return `Counting period ${progress.done + 1} of ${progress.periods}.`;
    case 'files':
      return `Checking file ${progress.checked + 1} of ${progress.files}; ${progress.rows} rows erased so far.`;
    case 'commits':
      return progress.rows > 0
        ? `Waiting for the writers to commit ${progress.rows} more matching rows.`
        : 'Waiting for the writers to commit rows that were replaced a moment ago.';
    case 'deletion': {
      const seconds = Math.ceil(progress.leftMs / 1000);
      const left = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
      return `Queries no longer find the rows. ${progress.files} old files will be deleted in ${left} (writer.deleteGraceMs); keep this command running.`;
    }
  }
}
