// Moves and resizes a panel with the pointer. An outline follows it, and the dashboard changes when it is released.
import type { Json } from '@signaldb/dashboards';
import { placeOf, withBox, withSwapped } from '@signaldb/dashboards/edit';

const [rowPixels, gapPixels] = [38, 8];
const idOf = (element: HTMLElement) => Number(element.dataset.panelId);

/** Calls `onDrop` with the outline's last place and the pointer. Escape cancels. */
function follow(start: PointerEvent, from: DOMRect, resizes: boolean, onDrop: (to: DOMRect, at: PointerEvent) => void) {
  const handle = start.currentTarget as HTMLElement;
  const outline = Object.assign(document.createElement('div'), { className: 'drag-outline' });
  const ended = new AbortController();
  const { signal } = ended;
  signal.addEventListener('abort', () => outline.remove());
  let to: DOMRect | undefined;
  function onMove({ clientX, clientY }: PointerEvent): void {
    const [dx, dy] = [clientX - start.clientX, clientY - start.clientY];
    if (!to && Math.hypot(dx, dy) < 4) return;
    const { x, y, width, height } = from;
    to = resizes
      ? new DOMRect(x, y, Math.max(30, width + dx), Math.max(30, height + dy))
      : new DOMRect(x + dx, y + dy, width, height);
    Object.assign(outline.style, {
      left: `${to.x}px`,
      top: `${to.y}px`,
      width: `${to.width}px`,
      height: `${to.height}px`,
    });
    document.body.append(outline);
  }
  function onUp(event: PointerEvent): void {
    ended.abort();
    if (to) onDrop(to, event);
  }
  start.preventDefault();
  handle.setPointerCapture(start.pointerId);
  addEventListener('pointermove', onMove, { signal });
  addEventListener('pointerup', onUp, { signal });
  addEventListener('pointercancel', () => ended.abort(), { signal });
  addEventListener('keydown', ({ key }) => key === 'Escape' && ended.abort(), { signal });
}

function nearestPanel({ clientX, clientY }: PointerEvent) {
  const panels = [...document.querySelectorAll<HTMLElement>('[data-panel-id]')].map((element) => {
    const rect = element.getBoundingClientRect();
    const [dx, dy] = [
      Math.max(rect.left - clientX, 0, clientX - rect.right),
      Math.max(rect.top - clientY, 0, clientY - rect.bottom),
    ];
    return { id: idOf(element), rect, distance: Math.hypot(dx, dy) };
  });
  return panels.reduce((best, panel) => (panel.distance < best.distance ? panel : best));
}

/** Handles `pointerdown` on a handle within a panel. */
export function dragPanel(event: PointerEvent, resizes: boolean, json: Json, onChange: (json: Json) => void): void {
  const element = (event.currentTarget as Element).closest<HTMLElement>('[data-panel-id]')!;
  const [id, from] = [idOf(element), element.getBoundingClientRect()];
  const { item, index } = placeOf(json, id);
  const columnPixels = (element.parentElement!.clientWidth + gapPixels) / 24;
  follow(event, from, resizes, (to, at) => {
    if (resizes) {
      const w = Math.min(24 - item.box.x, (to.width + gapPixels) / columnPixels);
      return onChange(withBox(json, id, { w, h: (to.height + gapPixels) / rowPixels }));
    }
    const near = nearestPanel(at);
    const target = placeOf(json, near.id);
    const { box } = target.item;
    const isAlike = target.index === index && (box.y === item.box.y || (box.w === item.box.w && box.h === item.box.h));
    if (near.id !== id && near.distance === 0 && isAlike) return onChange(withSwapped(json, id, near.id));
    const x = box.x + (to.x - near.rect.x) / columnPixels;
    const isBelow = at.clientY > near.rect.y + near.rect.height / 2;
    onChange(withBox(json, id, { x, y: isBelow ? box.y + box.h : box.y }, target.index));
  });
}
