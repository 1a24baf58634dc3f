/**
 * Shares a result between concurrent callers. It is computed once at a time and reused for some time in proportion to
 * its cost. So callers can't keep the process busy with it for more than about a tenth of the time.
 */
export function sharedResult<T>(make: () => Promise<T>): () => Promise<T> {
  let latest: Promise<T> | undefined;
  let usedUntilMs = Number.POSITIVE_INFINITY;
  return () => {
    if (latest && performance.now() < usedUntilMs) return latest;
    const beganMs = performance.now();
    usedUntilMs = Number.POSITIVE_INFINITY;
    latest = make().finally(() => {
      const nowMs = performance.now();
      usedUntilMs = nowMs + (nowMs - beganMs) * costShare;
    });
    return latest;
  };
}

const costShare = 10;
