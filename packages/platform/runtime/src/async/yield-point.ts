import { setImmediate } from 'node:timers/promises';
import { writePriority } from './write-priority.ts';

const [sliceMsMin, sliceMsMax] = [1, 15];

interface YieldOptions {
  /** Whether the work also pauses while write requests are queued for decoding. Default: true. */
  readonly waitsForWrites?: boolean;
  readonly now?: () => number;
}

/**
 * Returns a function that long background work awaits often. It yields to the event loop when the work has used its
 * time slice. A slice is half as long as the last wait, so the work doesn't starve on a busy thread.
 */
export function createYieldPoint(options: YieldOptions = {}): () => Promise<void> | undefined {
  const { waitsForWrites = true, now = (): number => performance.now() } = options;
  let endsMs = now() + sliceMsMin;
  return () => {
    const pausedMs = now();
    if (pausedMs < endsMs) return undefined;
    return setImmediate().then(async () => {
      if (waitsForWrites) await writePriority.afterBacklog();
      endsMs = now() + Math.max(sliceMsMin, Math.min((now() - pausedMs) / 2, sliceMsMax));
    });
  };
}

/** Runs a generator to its end, with a yield point between its steps. */
export async function inSlices<T>(work: Generator<void, T>): Promise<T> {
  const yieldPoint = createYieldPoint();
  for (let step = work.next(); ; step = work.next()) {
    if (step.done) return step.value;
    await yieldPoint();
  }
}
