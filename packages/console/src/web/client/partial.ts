// Results that lack data, for example while the object store is down. Pages show them below a warning.
import { useEffect, useState } from 'preact/hooks';

/**
 * Requests with one of these signals accept a partial result, and add its reasons to the list. All others fail instead.
 */
export const partialReasons = new WeakMap<AbortSignal, string[]>();

/** Makes the requests of a download fail if they would be partial, because a file can't show a warning. */
export const requireComplete = (signal: AbortSignal): void => void partialReasons.delete(signal);

const shown = new Set<{ readonly reason: string }>();
let onChange = (): void => {};

/** Shows the warning for as long as a component shows a partial result. */
export function useWarning(reason: string | undefined): void {
  useEffect(() => {
    if (reason === undefined) return;
    const entry = { reason };
    shown.add(entry);
    onChange();
    return () => {
      shown.delete(entry);
      onChange();
    };
  }, [reason]);
}

/** Whether the page shows the warning. */
export const isPagePartial = (): boolean => shown.size > 0;

/** Why one of the page's results is partial. Only one component may use this. */
export function usePartialReason(): string | undefined {
  const [reason, setReason] = useState<string>();
  onChange = () => setReason([...shown][0]?.reason);
  return reason;
}
