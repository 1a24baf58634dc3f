// Makes a child process end with the program that called for it. Plain JavaScript, as run.mjs.
import { spawnSync } from 'node:child_process';
import { readFileSync, readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { basename } from 'node:path';

const shells = /^-?(?:sh|bash|dash|ash|zsh|busybox)$/;

/** A process's parent and program; undefined if the process has ended. */
function look(pid) {
  if (process.platform === 'linux') {
    try {
      const [, state, parent] = /^.*\) (\S) (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'));
      if (state === 'Z') return undefined;
      return { program: programOf(pid), parent: Number(parent) };
    } catch {
      return undefined;
    }
  }
  const [, parent, program] =
    /^\s*(\d+)\s+(.*?)\s*$/m.exec(spawnSync('ps', ['-o', 'ppid=,comm=', '-p', String(pid)]).stdout ?? '') ?? [];
  return parent && { program: basename(program), parent: Number(parent) };
}

/** Empty for a process of another user: npm as root runs tasks as the owner of the folder. */
function programOf(pid) {
  try {
    return basename(readlinkSync(`/proc/${pid}/exe`));
  } catch {
    return '';
  }
}

/** Without /proc, `look` has to start a process. A signal that does nothing is cheaper. */
function isAlive(pid) {
  if (process.platform === 'linux') return look(pid) !== undefined;
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error.code === 'EPERM';
  }
}

/**
 * npm starts a task through shells. A signal that ends npm ends the first shell at most, so the task would continue
 * unnoticed.
 * @returns a function that tells whether npm and the shells between still run; always true for a task that npm didn't start
 */
export function watchCaller() {
  if (!process.env.npm_lifecycle_event) return () => true;
  const callers = [process.ppid];
  for (
    let found = look(process.ppid);
    found && shells.test(found.program) && found.parent > 1;
    found = look(found.parent)
  )
    callers.push(found.parent);
  // Some systems hide processes of other users.
  const visible = callers.filter(isAlive);
  return () => visible.every(isAlive);
}

/**
 * Passes signals on to the child, stops it when the caller has ended, and ends this process with the child's exit code.
 * If a signal ended the child, the code is 128 plus its number, as in a shell.
 * @param remedy what the user can do if the child doesn't start
 */
export function superviseChild(child, isCallerAlive, remedy) {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2'])
    process.on(signal, () => child.kill(signal));
  const callerCheck = setInterval(() => {
    if (isCallerAlive()) return;
    clearInterval(callerCheck);
    child.kill('SIGTERM');
  }, 500);
  child.on('error', (error) => {
    console.error(`Could not start ${child.spawnfile}: ${error.message}. ${remedy}`);
    process.exit(1);
  });
  child.on('exit', (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
}
