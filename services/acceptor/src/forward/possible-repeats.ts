/** The write may still be on its way into the WAL. */
const delayMs = 1000;
/** A commit of all tables is expensive, and requests time out when the cluster is busy. */
const intervalMsMin = 30_000;

/**
 * Has the WAL committed early after a write that another WAL may get too. If the two have different writers, queries count
 * the write twice until one of them has committed it and the other has noticed that.
 */
export function watchPossibleRepeats(commit: () => void): { note(): void; close(): void } {
  let timer: NodeJS.Timeout | undefined;
  let allowedAtMs = 0;
  function onDue(): void {
    timer = undefined;
    allowedAtMs = performance.now() + intervalMsMin;
    commit();
  }
  return {
    note() {
      timer ??= setTimeout(onDue, Math.max(delayMs, allowedAtMs - performance.now())).unref();
    },
    close: () => clearTimeout(timer),
  };
}
