import { useLayoutEffect } from 'preact/hooks';

/** Calls `leave` when the user presses Escape, unless that closes a menu or a dialog. */
export function useEscape(isActive: boolean, leave: () => void): void {
  useLayoutEffect(() => {
    if (!isActive) return;
    function onKey(event: KeyboardEvent): void {
      if (event.key !== 'Escape' || event.defaultPrevented || document.querySelector(':popover-open, :modal')) return;
      event.preventDefault();
      leave();
    }
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, [isActive]);
}
