import { getPriority, setPriority } from 'node:os';

const niceness = 5;

/** Call this in a thread for long work, so that the main thread gets a core first. */
export function lowerThreadPriority(): void {
  // Only on Linux does a priority belong to one thread.
  if (process.platform === 'linux') setPriority(Math.min(19, getPriority() + niceness));
}
