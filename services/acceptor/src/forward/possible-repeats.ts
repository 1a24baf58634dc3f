/** The write may still be on its way to the writer. */
const delayMs = 1000;
/** Requests time out when the cluster is busy, and commits add to its load. */
const intervalMsMin = 10_000;

/**
 * Has a tenant's rows committed early after a write that another WAL may get too. If the two have different writers, queries count
 * the write twice until one of them has committed it and the other has noticed that.
 */
export function watchPossibleRepeats(commit: (tenants: string[]) => void): {
  note(tenant: string): void;
  close(): void;
} {
  const tenants = new Set<string>();
  let timer: NodeJS.Timeout | undefined;
  let allowedAtMs = 0;
  function onDue(): void {
    timer = undefined;
    allowedAtMs = performance.now() + intervalMsMin;
    commit([...tenants]);
    tenants.clear();
  }
  return {
    note(tenant) {
      tenants.add(tenant);
      timer ??= setTimeout(onDue, Math.max(delayMs, allowedAtMs - performance.now())).unref();
    },
    close: () => clearTimeout(timer),
  };
}
