// Watches a thread that runs the cases.
import { Worker } from 'node:worker_threads';
import { type FuzzOptions, replayOf } from '../options.ts';
import { watchCases } from '../watch.ts';
import type { Report, WorkerInput } from './worker.ts';

const shownMax = 500;

/** Runs disguised statements and long texts. Sets the exit code if a fault is found. */
export function fuzzSql(options: FuzzOptions): void {
  const began = performance.now();
  const current = new SharedArrayBuffer(4);
  const replay = (index: number): string => replayOf(options, index);
  const worker = new Worker(new URL('./worker.ts', import.meta.url), {
    workerData: { options, current } satisfies WorkerInput,
  });
  const watch = watchCases(current, replay);
  worker.on('message', (report: Report) => {
    if (report.kind === 'finding') {
      const { index, what, text } = report;
      console.error(`FOUND at case ${index}: ${what}`);
      console.error(`The text, ${text.length} characters: ${shown(text)}`);
      console.error(`Again: ${replay(index)}`);
      return;
    }
    const { kind, tried, refused } = report;
    const seconds = ((performance.now() - began) / 1000).toFixed(0);
    const end = kind === 'done' ? '. Nothing found.' : '';
    console.log(`${tried} of ${options.cases} texts in ${seconds} s, ${refused} rejected${end}`);
  });
  worker.on('error', (error) => {
    console.error(`FOUND: the thread failed at case ${new Int32Array(current)[0]}`, error);
    process.exitCode = 1;
  });
  worker.on('exit', (code) => {
    watch.stop();
    process.exitCode ||= code;
  });
}

/** Blanks beyond ASCII look like plain ones, so they are escaped. */
function shown(text: string): string {
  const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return JSON.stringify(text.slice(0, shownMax)).replace(/[^\x20-\x7e]/g, escaped);
}
