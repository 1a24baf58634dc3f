import { getPriority, setPriority } from 'node:os';

/** Each step gives a thread a third of the time of the one before it, when they compete for a core. */
const niceness = { awaited: 5, maintenance: 10 };

/** Call this in a thread for long work, so that the main thread gets a core first. */
export function lowerThreadPriority(level: keyof typeof niceness = 'awaited'): void {
  // Only on Linux does a priority belong to one thread.
  if (process.platform === 'linux') setPriority(Math.min(19, getPriority() + niceness[level]));
}
