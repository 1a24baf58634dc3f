import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { param, select } from '../../client/view.ts';
import { formatMs } from '../../model/format.ts';
import { colorOf, errorColor } from '../../model/series.ts';
import { type SpanRow, type SpanTree, unfoldedRows, valueText } from '../../model/span-tree.ts';
import { Button, TextInput } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { ChoiceList } from '../../ui/lists.tsx';
import { Panel, ServiceName } from '../../ui/panel.tsx';
import { Empty } from '../../ui/states.tsx';

/** In milliseconds from the start of the trace. */
type Period = readonly [fromMs: number, toMs: number];

const indentsMax = 16;
const colorOfSpan = (row: SpanRow) => (row.isError ? errorColor : colorOf(row.service));

export const zoomTo = (...period: Period): void => select({ zoom: period.map((ms) => +ms.toFixed(6)).join() });

function zoomed(): Period | undefined {
  const [fromMs = 0, toMs = 0] = param('zoom').split(',').map(Number);
  return fromMs < toMs && Number.isFinite(toMs - fromMs) ? [fromMs, toMs] : undefined;
}

const searchedText = ({ id, service, span: { name, attributes = [] } }: SpanRow): string =>
  [service, name, id, ...attributes.map(({ key, value }) => `${key}=${valueText(value)}`)].join(' ').toLowerCase();

export function Waterfall(props: { tree: SpanTree; chosen: SpanRow; onChoose(row: SpanRow): void }) {
  const { tree, chosen, onChoose } = props;
  const [folded, setFolded] = useState<ReadonlySet<SpanRow>>(new Set());
  const [text, setText] = useState('');
  const wanted = text.trim().toLowerCase();
  const texts = useMemo(() => (wanted ? tree.rows.map(searchedText) : []), [tree, wanted !== '']);
  const rows = useMemo(
    () => (wanted ? tree.rows.filter((_, i) => texts[i]!.includes(wanted)) : unfoldedRows(tree.rows, folded)),
    [tree, folded, wanted],
  );
  const fold = (row: SpanRow, isFolded: boolean) =>
    setFolded(new Set(isFolded ? [...folded, row] : [...folded].filter((other) => other !== row)));
  const zoom = zoomed();
  const period = zoom ?? [0, tree.durationMs];
  const [fromMs, toMs] = period;
  const actions = (
    <>
      {zoom && <Button onClick={() => select({ zoom: '' })}>Whole trace</Button>}
      <TextInput label="Find a span" hint="Find a name or attribute" value={text} onInput={setText} />
    </>
  );
  return (
    <Panel title="Spans" note="Drag to zoom · Arrow keys move and fold" class="grow" actions={actions}>
      <Overview tree={tree} zoom={zoom} />
      <div class="span-row ruler">
        <span>Service and operation</span>
        <span class="ticks">
          {[0, 0.25, 0.5, 0.75, 1].map((share) => (
            <span key={share}>
              {zoom && share > 0 ? `+${formatMs(share * (toMs - fromMs))}` : formatMs(fromMs + share * toMs)}
            </span>
          ))}
        </span>
      </div>
      {rows.length === 0 ? (
        <Empty title="No span has this text" />
      ) : (
        <ChoiceList
          label="Spans"
          items={rows}
          rowHeight={30}
          chosen={chosen}
          onKey={(key) => (key === 'ArrowLeft' || key === 'ArrowRight') && fold(chosen, key === 'ArrowLeft')}
          onChoose={(row, target) => (target?.closest('.fold') ? fold(row, !folded.has(row)) : onChoose(row))}
        >
          {(row) => (
            <div class="span-row">
              <SpanName row={row} isFolded={folded.has(row)} />
              <SpanBar row={row} period={period} />
            </div>
          )}
        </ChoiceList>
      )}
    </Panel>
  );
}

const SpanName = ({ row, isFolded }: { row: SpanRow; isFolded: boolean }) => (
  <span class="span-name" style={{ paddingLeft: `${Math.min(row.depth, indentsMax) * 12}px` }}>
    <span class="fold">{row.descendants > 0 && <Icon name={isFolded ? 'right' : 'down'} />}</span>
    <ServiceName name={row.service} />
    <span class="clip muted" title={row.span.name}>
      {row.span.name}
    </span>
    {(row.isError || row.flaw) && (
      <span class={`row ${row.isError ? 'bad-text' : 'flaw'}`} title={row.flaw}>
        <Icon name="alert" />
        <span class="unseen">{row.isError ? 'failed' : 'incomplete'}</span>
      </span>
    )}
  </span>
);

function SpanBar({ row, period: [fromMs, toMs] }: { row: SpanRow; period: Period }) {
  const percent = (ms: number) => Math.max(0, Math.min(100, ((ms - fromMs) / (toMs - fromMs || 1)) * 100));
  const endMs = row.offsetMs + row.durationMs;
  const [left, right] = [percent(row.offsetMs), percent(endMs)];
  const place = right < 82 ? 'after' : left > 18 ? 'before' : 'within';
  return (
    <span class="track">
      {endMs >= fromMs && row.offsetMs <= toMs && (
        <i style={{ left: `${left}%`, width: `${right - left}%`, background: colorOfSpan(row) }}>
          <small class={place}>{formatMs(row.durationMs)}</small>
        </i>
      )}
    </span>
  );
}

const [canvasWidth, canvasHeight] = [1400, 112];

/** All spans at a glance. Dragging across it chooses the period that the rows show. */
function Overview({ tree: { rows, durationMs }, zoom }: { tree: SpanTree; zoom: Period | undefined }) {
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
