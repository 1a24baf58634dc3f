// Watches a thread that runs the cases.
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { type FuzzOptions, replayOf } from '../options.ts';
import { watchCases } from '../watch.ts';
import type { Report, WorkerInput } from './worker.ts';

/** Decodes mutated Arrow streams. Sets the exit code if a fault is found. */
export function fuzzFlight(options: FuzzOptions): void {
  const began = performance.now();
  const current = new SharedArrayBuffer(4);
  const watched = new Int32Array(current);
  const replay = (index: number): string => replayOf(options, index);
  const worker = new Worker(new URL('./worker.ts', import.meta.url), {
    workerData: { options, current } satisfies WorkerInput,
  });
  const watch = watchCases(current, replay);

  worker.on('message', (report: Report) => {
    const seconds = (performance.now() - began) / 1000;
    switch (report.kind) {
      case 'progress': {
        const { tried, refused, slowestMs, memory } = report;
        console.log(
          `${tried} of ${options.cases} streams, ${Math.round(tried / seconds)} a second, ${Math.round((100 * refused) / tried)} % rejected, ` +
            `slowest ${slowestMs.toFixed(0)} ms, ${Math.round(memory / 2 ** 20)} MiB resident`,
        );
        break;
      }
      case 'finding': {
        const file = join(tmpdir(), `signaldb-fuzz-${options.seed}-${report.index}.bin`);
        writeFileSync(file, report.bytes);
        console.error(`FOUND at case ${report.index}: ${report.what}`);
        console.error(`${report.bytes.length} bytes, kept in ${file}`);
        if (report.bytes.length < 4000) console.error(Buffer.from(report.bytes).toString('base64'));
        console.error(`Again: ${replay(report.index)}`);
        break;
      }
      case 'done':
        console.log(
          `${report.tried} mutated streams in ${seconds.toFixed(0)} s: ${report.refused} rejected, ${report.tried - report.refused} decoded; ` +
            `${report.calls} of them to a live server, whose stream beside went on (${report.echoes} echoes). Nothing found.`,
        );
    }
  });
  worker.on('error', (error) => {
    console.error(`FOUND: the thread failed at case ${Atomics.load(watched, 0)}`, error);
    process.exitCode = 1;
  });
  worker.on('exit', (code) => {
    watch.stop();
    process.exitCode ||= code;
  });
}
