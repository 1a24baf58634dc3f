import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { expect, it } from '@jest/globals';
import { startSteppingClock } from './stepping-clock.ts';

const dayMs = 86_400_000;

it("moves a process's clocks, and fires only the timers that are due", async () => {
  const program = `
    const say = (what) => console.log(what, ...[new Date() - ${Date.now()}, performance.now()].map((ms) => Math.round(ms / ${dayMs})));
    clearTimeout(setTimeout(say, ${dayMs}, 'cleared'));
    setInterval(say, ${2 * dayMs}, 'interval');
    require('node:timers/promises').setTimeout(${3 * dayMs}, 'sleep').then(say);
    say('start');`;
  using clock = await startSteppingClock();
  await clock.step(10 * dayMs);
  using child = spawn(process.execPath, [clock.nodeFlag, '--eval', program], { stdio: ['ignore', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe('start 10 0');
  await clock.step(-5 * dayMs, { isWallOnly: true });
  for (const [days, line] of [
    [2, 'interval 7 2'],
    [1, 'sleep 8 3'],
    [1, 'interval 9 4'],
  ] as const) {
    await clock.step(days * dayMs);
    expect((await lines.next()).value).toBe(line);
  }
  expect(Math.round((clock.now() - Date.now()) / dayMs)).toBe(9);
});
