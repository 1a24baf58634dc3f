import { spawn } from 'node:child_process';
import { openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Starts long-running programs. Each writes to `<name>.log` in the folder. They run until the machine stops. */
export type StartDaemon = (name: string, args: readonly string[], program?: string) => void;

const logLinesShown = 15;

/**
 * These programs run with a lower priority. Otherwise they take most of the CPU time from the running pods whenever a
 * pod is created. On a real node, a cgroup limits their share, or they run on other machines.
 */
const background = /^(kubelet|containerd|kube-(apiserver|controller-manager|scheduler|router)|metrics-server)$/;
const backgroundNiceness = '7';

/** `onEnd` is called if a program ends, which none of them should do. */
export function createDaemons(logDir: string, onEnd: (error: Error) => void): StartDaemon {
  return (name, args, program = name) => {
    const logFile = join(logDir, `${name}.log`);
    const output = openSync(logFile, 'a');
    const niceness = background.test(name) ? backgroundNiceness : '0';
    const child = spawn('nice', ['-n', niceness, program, ...args], { stdio: ['ignore', output, output] });
    child.on('error', onEnd);
    child.on('exit', (code, signal) => {
      const lines = readFileSync(logFile, 'utf8').trimEnd().split('\n').slice(-logLinesShown);
      onEnd(new Error(`${name} ended (${signal ?? `exit code ${code}`}). Its last lines:\n${lines.join('\n')}`));
    });
  };
}
