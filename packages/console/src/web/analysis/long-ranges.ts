// A count over weeks may open tens of thousands of files, on all cores. If a page sent a dozen of these at once, they
// would all reach the time limit.
import type { Period } from './samples.ts';
import type { Source } from './source.ts';

const dayMs = 86_400_000;
const isLong = (ms: number): boolean => ms > 3 * dayMs;

/** Searches are left out, because they end early. So are counts that read only roll-ups. */
function isLongCount(...[path, { q, start, end, step }]: Parameters<Source['get']>): boolean {
  const length = Number(end) - Number(start);
  if (path.startsWith('api/metrics/')) return isLong(length * 1000) && !String(q).endsWith('scan=false)');
  return path.startsWith('loki/') && step !== undefined && isLong(length / 1e6);
}

/** Two keep the server busy: one can compute while the other waits for the object store. */
const countsAtOnce = 2;

/**
 * Creates a queue, and returns a function that attaches a source to it. All attached sources together run at most
 * `countsAtOnce` counts over long ranges at a time. Further counts wait in order, and other requests don't wait.
 */
export function countQueue(): (source: Source) => Source {
  const waiting: (() => void)[] = [];
  let running = 0;
  return (source) => ({
    ...source,
    async get<T>(...request: Parameters<Source['get']>): Promise<T> {
      if (!isLongCount(...request)) return source.get(...request);
      if (running++ >= countsAtOnce) await new Promise<void>((resolve) => waiting.push(resolve));
      return source.get<T>(...request).finally(() => {
        running--;
        waiting.shift()?.();
      });
    },
  });
}

/** Loads the whole range. If that is long and isn't loaded when `deadline` aborts, its last day is loaded as `sample`. */
export async function orLastDay<T>(
  sourceOf: (signal: AbortSignal) => Source,
  load: (source: Source) => Promise<T>,
  { signal, deadline }: { readonly signal: AbortSignal; readonly deadline: AbortSignal | undefined },
): Promise<T & { sample: Period[] }> {
  const source = sourceOf(signal);
  if (!deadline || !isLong(source.toMs - source.fromMs)) return { ...(await load(source)), sample: [] };
  const late = new Promise<undefined>((resolve) => deadline.addEventListener('abort', () => resolve(undefined)));
  const whole = await Promise.race([late, load(sourceOf(AbortSignal.any([signal, deadline])))]);
  if (whole) return { ...whole, sample: [] };
  const day = { fromMs: source.toMs - dayMs, toMs: source.toMs };
  return { ...(await load({ ...source, ...day })), sample: [day] };
}
