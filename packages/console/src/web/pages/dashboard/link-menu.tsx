import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { anchorOf, type Link } from './data/links.ts';

export interface Menu {
  readonly event: MouseEvent;
  readonly title: string;
  readonly links: readonly Link[];
  readonly content?: ComponentChildren;
  /** The buttons below the links, by their titles. */
  readonly actions?: Readonly<Record<string, (() => void) | undefined>>;
}

/** The arrow keys move the focus among the entries of a menu. */
export function moveFocus(event: KeyboardEvent): void {
  if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
  event.preventDefault();
  const entries = [...(event.currentTarget as Element).querySelectorAll<HTMLElement>('a, button, input')];
  const next = entries.indexOf(event.target as HTMLElement) + (event.key === 'ArrowDown' ? 1 : -1);
  entries.at(next % entries.length)?.focus();
}

/** Opens at the pointer, or below the button that a key has pressed. */
export function LinkMenu({ menu }: { menu: Menu }) {
  const ref = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = ref.current!;
    const { clientX, clientY, detail, target } = menu.event;
    const { left, bottom } =
      detail > 0 ? { left: clientX, bottom: clientY } : (target as Element).getBoundingClientRect();
    const place = () => {
      element.style.left = `${Math.max(4, Math.min(left, innerWidth - element.offsetWidth - 8))}px`;
      element.style.top = `${Math.max(4, Math.min(bottom + 8, innerHeight - element.offsetHeight - 8))}px`;
    };
    element.showPopover();
    place();
    element.querySelector('a')?.focus();
    const observer = new ResizeObserver(place);
    observer.observe(element);
    return () => observer.disconnect();
  }, [menu]);
  function run(action: () => void): void {
    ref.current!.hidePopover();
    action();
  }
  return (
    <div
      ref={ref}
      class="board-menu"
      popover="auto"
      role="dialog"
      aria-label={menu.title || 'Links'}
      onKeyDown={moveFocus}
    >
      <strong class="clip">{menu.title}</strong>
      {menu.content}
      {menu.links.map(({ title, href }, i) => (
        <a
          key={i}
          class="clip"
          title={title}
          {...anchorOf(href)}
          href={href}
          onClick={() => ref.current!.hidePopover()}
        >
          {title}
        </a>
      ))}
      {Object.entries(menu.actions ?? {}).map(
        ([title, action]) =>
          action && (
            <button key={title} type="button" onClick={() => run(action)}>
              {title}
            </button>
          ),
      )}
    </div>
  );
}
