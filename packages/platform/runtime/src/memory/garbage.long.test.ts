import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';

const serverFlags = JSON.parse(
  readFileSync(new URL('../../../../../scripts/server-flags.json', import.meta.url), 'utf8'),
);

/** Each buffer lives long enough to leave the young generation. */
const thread = `
  const { getHeapStatistics } = require('node:v8');
  const kept = [];
  let peak = 0;
  for (let i = 0; i < 1500; i++) {
    kept[i % 32] = [new Uint8Array(1 << 18), Array.from({ length: 20_000 }, () => ({}))[0]];
    peak = Math.max(peak, getHeapStatistics().external_memory);
  }
  console.log(peak / 2 ** 20);`;

function peakMiB(before: string): number {
  const program = `import(${JSON.stringify(new URL('./garbage.ts', import.meta.url))}).then((garbage) => {
    ${before};
    new (require('node:worker_threads').Worker)(${JSON.stringify(thread)}, { eval: true });
  })`;
  return Number(execFileSync(process.execPath, [...serverFlags, '--eval', program]));
}

it("makes a busy thread collect its garbage sooner than the process' flags do", () => {
  expect(peakMiB('')).toBeGreaterThan(120);
  expect(peakMiB('garbage.limitGarbageOfThreads()')).toBeLessThan(90);
});
