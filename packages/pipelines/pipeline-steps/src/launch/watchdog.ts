// A runner that is killed can't stop its components. So a second process holds a pipe from the runner, and kills the
// components' process groups when that pipe closes.
import { type ChildProcess, spawn } from 'node:child_process';

const program = `
const groups = new Set();
require('node:readline').createInterface({ input: process.stdin })
  .on('line', (line) => (line > 0 ? groups.add(+line) : groups.delete(-line)))
  .on('close', () => { for (const id of groups) try { process.kill(-id, 'SIGKILL'); } catch {} });
`;

const groups = new Set<number>();
let watchdog: ChildProcess | undefined;

/** Makes sure that a process group ends with this process. Call the result when the group has ended. */
export function guardGroup(id: number): () => void {
  groups.add(id);
  if (watchdog) watchdog.stdin?.write(`${id}\n`);
  else start();
  return () => {
    groups.delete(id);
    watchdog?.stdin?.write(`${-id}\n`);
    if (groups.size > 0) return;
    watchdog?.stdin?.end();
    watchdog = undefined;
  };
}

function start(): void {
  const child = spawn(process.execPath, ['-e', program], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
    env: {},
  });
  watchdog = child;
  child.unref();
  child.stdin?.on('error', () => {}).write([...groups].map((id) => `${id}\n`).join(''));
  child.on('error', () => {
    if (watchdog === child) watchdog = undefined;
  });
  child.on('exit', () => {
    if (watchdog === child) start();
  });
}
