// A process that sends OTLP requests for benchmarks.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { LoadOptions } from './load-process.ts';

export interface LoadReport {
  readonly seconds: number;
  readonly bytes: number;
  readonly acknowledged: number;
  readonly refused: number;
  readonly p50: number;
  readonly p99: number;
}

/** Starts the process and lets it encode its requests. `run` sends them. */
export async function startLoad(options: LoadOptions): Promise<{ run(): Promise<LoadReport> }> {
  const child = spawn(process.execPath, [join(import.meta.dirname, 'load-process.ts'), JSON.stringify(options)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const lines = createInterface(child.stdout!)[Symbol.asyncIterator]();
  await lines.next();
  return {
    async run() {
      child.stdin!.write('go\n');
      const line = await lines.next();
      if (line.done) throw new Error('the load ended without a report');
      return JSON.parse(line.value) as LoadReport;
    },
  };
}
