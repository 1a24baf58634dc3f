import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { param, select } from '../../client/view.ts';
import { colorOf, errorColor } from '../../model/series.ts';
import type { Period } from '../../model/traces/span-times.ts';
import type { SpanRow, SpanTree } from '../../model/traces/span-tree.ts';

export const colorOfSpan = (row: SpanRow) => (row.isError ? errorColor : colorOf(row.service));

export const zoomTo = (...period: Period): void => select({ zoom: period.map((ms) => +ms.toFixed(6)).join() });

export function zoomed(): Period | undefined {
  const [fromMs = 0, toMs = 0] = param('zoom').split(',').map(Number);
  return fromMs < toMs && Number.isFinite(toMs - fromMs) ? [fromMs, toMs] : undefined;
}

const [canvasWidth, canvasHeight] = [1400, 112];

/** All spans at a glance. Dragging across it chooses the period that the rows show. */
export function Overview({ tree: { rows, durationMs }, zoom }: { tree: SpanTree; zoom: Period | undefined }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const [dragged, setDragged] = useState<Period>();
  const shareOf = (ms: number) => ms / (durationMs || 1);
  useLayoutEffect(() => {
    const context = canvas.current!.getContext('2d')!;
    const step = Math.min(16, (canvasHeight - 12) / rows.length);
    context.clearRect(0, 0, canvasWidth, canvasHeight);
    // Failed spans are drawn last, so that none of thousands hides them.
    for (const isError of [false, true])
      for (const [i, row] of rows.entries()) {
        if (row.isError !== isError) continue;
        const width = Math.max(3, shareOf(row.durationMs) * canvasWidth);
        const left = Math.min(shareOf(row.offsetMs) * canvasWidth, canvasWidth - width);
        context.fillStyle = colorOfSpan(row);
        // Whole pixels need no blending, which takes long for thousands of bars.
        context.fillRect(left | 0, (6 + i * step) | 0, width | 0, Math.max(2, step * 0.7) | 0);
      }
  }, [rows]);
  const msAt = ({ clientX }: PointerEvent) => {
    const { left, width } = canvas.current!.getBoundingClientRect();
    return Math.max(0, Math.min(1, (clientX - left) / width)) * durationMs;
  };
  const [fromMs = 0, toMs = 0] = (dragged ?? zoom)?.toSorted((a, b) => a - b) ?? [];
  return (
    <div
      class="overview"
      onPointerDown={(event) => {
        event.currentTarget.setPointerCapture(event.pointerId);
        setDragged([msAt(event), msAt(event)]);
      }}
      onPointerMove={(event) => dragged && setDragged([dragged[0], msAt(event)])}
      onLostPointerCapture={() => {
        setDragged(undefined);
        if (shareOf(toMs - fromMs) > 0.003) zoomTo(fromMs, toMs);
      }}
    >
      <canvas ref={canvas} width={canvasWidth} height={canvasHeight} />
      {fromMs < toMs && <i style={{ left: `${shareOf(fromMs) * 100}%`, width: `${shareOf(toMs - fromMs) * 100}%` }} />}
    </div>
  );
}
