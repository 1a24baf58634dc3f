// What counts as a flood: docs/design/floods.md.

/** Sources are compared with their usual amounts this often. */
export const tickSeconds = 10;
/** After a start, whatever arrives in this many ticks is usual. */
export const learningTicks = 6;
/** A flood ends after this many ticks without it. */
export const endingTicks = 3;
/** A flood has this many times its usual amount. A rollout has twice. */
export const floodFactor = 3;
/** An acceptor reports this many sources of one tenant and signal. */
export const reportedMax = 10;

/** A usual amount follows ordinary growth in half an hour. It follows a flood, or a quiet night, in six hours. */
export function nextUsual(usual: number, amount: number, isFlood: boolean): number {
  const seconds = isFlood || amount < usual ? 6 * 3600 : 1800;
  return usual + ((amount - usual) * tickSeconds) / seconds;
}
