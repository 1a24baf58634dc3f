import { useLayoutEffect, useRef } from 'preact/hooks';
import { visit } from '../client/view.ts';

const waitMsMax = 10_000;
const userEvents = ['wheel', 'pointerdown', 'keydown'];

/** Properties for the page's element, with which the back button restores its scroll position. */
export function useRestoredScroll() {
  const ref = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const element = ref.current!;
    const top = visit.get('page');
    if (top === undefined) return void visit.set('page', element.scrollTop);
    // The page grows while its panels load, so this goes on until the user takes over.
    const ended = new AbortController();
    const signal = AbortSignal.any([ended.signal, AbortSignal.timeout(waitMsMax)]);
    for (const name of userEvents) addEventListener(name, () => ended.abort(), { signal, passive: true });
    const restore = () => {
      if (signal.aborted) return;
      element.scrollTop = top;
      if (element.scrollTop < top - 1 || element.querySelector('.progress')) requestAnimationFrame(restore);
    };
    restore();
    return () => ended.abort();
  }, [visit]);
  return { ref, onScroll: () => visit.set('page', ref.current!.scrollTop) };
}
