import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import type { Period } from '../analysis/samples.ts';
import { change, view } from '../client/view.ts';
import { clock } from '../model/clock.ts';
import {
  type Format,
  formatBytes,
  formatNumber,
  formatSecond,
  formatSeconds,
  formatTime,
  withEnoughDigits,
} from '../model/format.ts';
import { withGaps } from '../model/series.ts';
import { Dot } from './panel.tsx';

export interface ChartLine {
  readonly name: string;
  readonly color: string;
  /** Maps a Unix time in seconds to the value at that time. */
  readonly points: ReadonlyMap<number, number>;
  /** The least value of each step, if `points` has the greatest. The area between the two is shaded. */
  readonly lows?: ReadonlyMap<number, number> | undefined;
  readonly isDashed?: boolean;
}

/** A moment that a vertical line marks, such as a deployment. */
export interface ChartEvent {
  readonly timeMs: number;
  readonly text: string;
  readonly color?: string;
}

/** A point that leads somewhere, such as an exemplar. */
export interface ChartMark {
  readonly seconds: number;
  readonly value: number;
  readonly color: string;
  readonly title: string;
  readonly href: string;
}

/** A rectangle that the user has dragged. Its values are infinite if the pointer moved only sideways. */
interface ChartSelection {
  readonly fromMs: number;
  readonly toMs: number;
  readonly low: number;
  readonly high: number;
}

interface ChartProps {
  readonly label: string;
  readonly lines: readonly ChartLine[];
  readonly marks?: readonly ChartMark[];
  readonly events?: readonly ChartEvent[];
  /** Bars are stacked. Each covers the step before its time. */
  readonly hasBars?: boolean;
  readonly format?: Format;
  readonly height?: number;
  /** The times to show, in seconds. Default: the view's range, which dragging then changes. */
  readonly span?: readonly [number, number];
  readonly hasLegend?: boolean;
  /** The distance between points. Default: the view's step. */
  readonly stepSeconds?: number | undefined;
  /** If set, dragging selects times and values, and doesn't change the range. */
  readonly onSelect?: (selection: ChartSelection) => void;
}

const tooltipLineHeight = 17;
const tickSeconds = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200].concat(
  [1, 2, 4, 7, 15, 30, 90, 365, 3650].map((days) => days * 86_400),
);
const powersOfTwo = Array.from({ length: 64 }, (_, power) => 2 ** power);
const cssColor = (name: string) => () => getComputedStyle(document.body).getPropertyValue(name);

function dataOf(
  lines: readonly ChartLine[],
  hasBars: boolean,
  isSparse: boolean,
  stepSeconds: number,
): uPlot.AlignedData {
  const known = lines.flatMap(({ points }) => [...points.keys()]);
  // uPlot takes the width of bars from the least distance between two times.
  if (hasBars && known.length > 0) known.push(known[0]! - stepSeconds);
  const sorted = [...new Set(known)].sort((a, b) => a - b);
  const times = hasBars || isSparse ? sorted : withGaps(sorted, stepSeconds);
  const sums = times.map(() => 0);
  const values = [...lines.map(({ points }) => points), ...lines.flatMap(({ lows }) => lows ?? [])].map((points) =>
    times.map((time, i) => {
      const value = points.get(time) ?? Number.NaN;
      if (!hasBars) return Number.isFinite(value) ? value : null;
      sums[i]! += value || 0;
      return sums[i]!;
    }),
  );
  // The highest bar is drawn first, and the lower ones over it.
  return [times, ...(hasBars ? values.reverse() : values)];
}

/** The values without a neighbour, which no line shows. */
function lonePoints({ data }: uPlot, series: number, areAllShown: boolean): number[] | null {
  const has = (i: number) => typeof data[series]![i] === 'number';
  return areAllShown ? null : [...data[0].keys()].filter((i) => has(i) && !has(i - 1) && !has(i + 1));
}

function seriesOf(lines: readonly ChartLine[], hasBars: boolean, isSparse: boolean): uPlot.Series[] {
  if (!hasBars)
    return [
      ...lines.map(({ color, points, lows, isDashed }) => ({
        stroke: color,
        width: 1.6,
        ...(isDashed && { dash: [6, 5] }),
        spanGaps: isSparse,
        ...(lines.length === 1 && !lows && { fill: `${color}14` }),
        points: { show: points.size < 4, size: 5, fill: color, ...(!isSparse && { filter: lonePoints }) },
      })),
      ...lines.filter(({ lows }) => lows).map(({ color }) => ({ stroke: `${color}90`, points: { show: false } })),
    ];
  const paths = uPlot.paths.bars!({ size: [0.82, 60], align: -1 });
  return lines.toReversed().map(({ color }) => ({ fill: color, width: 0, paths, points: { show: false } }));
}

const bandsOf = (lines: readonly ChartLine[]): uPlot.Band[] =>
  lines
    .filter(({ lows }) => lows)
    .map((line, i) => ({ series: [lines.indexOf(line) + 1, lines.length + i + 1], fill: `${line.color}30` }));

/** The scale begins at zero, unless that would flatten the lines so much that their changes vanish. */
function scaleOf(min: number, max: number, hasBars: boolean): [number, number] {
  const distance = max - min;
  const size = Math.max(max, -min);
  if (!hasBars && distance > size * 1e-10 && distance < size / 10) return [min - distance / 4, max + distance / 4];
  return [Math.min(0, min) * 1.08, Math.max(0, max) * 1.08 || (min ? 0 : 1)];
}

const axisPixels = (_: uPlot, labels: string[] | null) =>
  Math.max(52, 16 + 6.5 * Math.max(0, ...(labels ?? []).map(({ length }) => length)));

function timeTicks(_plot: uPlot, ticks: number[], _axis: number, _space: number, stepSeconds: number): string[] {
  const [from, to] =
    stepSeconds >= 86_400 ? [0, 10] : stepSeconds >= 21_600 ? [5, 16] : [11, stepSeconds >= 60 ? 16 : 19];
  return ticks.map((seconds) => formatTime(seconds * 1000).slice(from, to));
}

/** The shape of a line, without axes, for a cell of a table. It spans the period, by default the view's range. */
export function Sparkline({ line: { points, color }, period }: { line: ChartLine; period?: Period | undefined }) {
  const { fromMs, toMs } = period ?? view.range;
  const greatest = Math.max(...points.values()) || 1;
  const places = [...points]
    .sort(([a], [b]) => a - b)
    .map(
      ([time, value]) =>
        `${Math.min(1, (time * 1000 - fromMs) / (toMs - fromMs)) * 120},${21 - (value / greatest) * 20}`,
    );
  return (
    <svg class="sparkline" aria-hidden="true">
      <polyline points={places.join(' ')} stroke={color} />
    </svg>
  );
}

export function Chart(props: ChartProps) {
  const { label, marks = [], hasBars = false, format = formatNumber, height = 170, hasLegend = true } = props;
  const [from, to] = props.span ?? [view.range.fromMs / 1000, view.range.toMs / 1000];
  const holder = useRef<HTMLDivElement>(null);
  const [only, setOnly] = useState<string>();
  const [plot, setPlot] = useState<{ of: uPlot }>();
  const [cursor, setCursor] = useState<{ seconds: number; left: number }>();
  const isAlone = props.lines.some(({ name }) => name === only);
  const lines = isAlone ? props.lines.filter(({ name }) => name === only) : props.lines;
  const { stepSeconds = view.range.stepSeconds } = props;
  const data = useMemo(() => dataOf(lines, hasBars, props.span !== undefined, stepSeconds), [props.lines, only]);
  const markValues = marks.map(({ value }) => value);
  const [lowestMark, highestMark] = [Math.min(...markValues), Math.max(...markValues)];
  const onSelect = useRef(props.onSelect);
  onSelect.current = props.onSelect;

  useLayoutEffect(() => {
    const element = holder.current!;
    const axis = { stroke: cssColor('--muted'), font: `11px ${cssColor('--sans')()}`, ticks: { show: false } };
    const range = (_: uPlot, min: number | null, max: number | null) =>
      scaleOf(Math.min(min ?? 0, lowestMark), Math.max(max ?? 0, highestMark), hasBars);
    const created = new uPlot(
      {
        width: element.clientWidth,
        height,
        padding: [10, 18, 0, 0],
        legend: { show: false },
        ...(clock.zone && { tzDate: (seconds: number) => uPlot.tzDate(new Date(seconds * 1000), clock.zone) }),
        cursor: {
          y: false,
          points: { show: !hasBars },
          drag: { x: !props.span, setScale: false, ...(props.onSelect && { y: true, uni: 12 }) },
        },
        scales: { x: { range: [from, to] }, y: { range } },
        axes: [
          {
            ...axis,
            size: 26,
            space: to - from > 86_400 ? 80 : 64,
            incrs: tickSeconds,
            grid: { show: false },
            values: timeTicks,
          },
          {
            ...axis,
            size: axisPixels,
            space: 24,
            ...(format === formatBytes && { incrs: powersOfTwo }),
            grid: { stroke: cssColor('--line'), width: 1 },
            values: (_, ticks) => ticks.map(withEnoughDigits(format, ticks)),
          },
        ],
        series: [{}, ...seriesOf(lines, hasBars, props.span !== undefined)],
        bands: bandsOf(lines),
        hooks: {
          draw: [(of) => setPlot({ of })],
          setCursor: [
            ({ cursor: { idx, left = 0 } }) =>
              setCursor(typeof idx === 'number' ? { seconds: data[0][idx]!, left } : undefined),
          ],
          setSelect: [
            (of) => {
              const msAt = (x: number) => Math.round(of.posToVal(x, 'x') * 1000);
              const { left, top, width, height } = of.select;
              if (width <= 4) return;
              const [fromMs, toMs] = [msAt(left), msAt(left + width)];
              if (!onSelect.current) return change({ from: fromMs, to: toMs });
              const low = top + height >= of.over.clientHeight - 1 ? -Infinity : of.posToVal(top + height, 'y');
              onSelect.current({ fromMs, toMs, low, high: top <= 1 ? Infinity : of.posToVal(top, 'y') });
            },
          ],
        },
      },
      data,
      element,
    );
    const resized = new ResizeObserver(
      () => element.clientWidth !== created.width && created.setSize({ width: element.clientWidth, height }),
    );
    resized.observe(element);
    return () => {
      resized.disconnect();
      created.destroy();
    };
  }, [data, from, to, lowestMark, highestMark, clock.zone, document.documentElement.dataset.theme]);

  const pixels = (value: number, scale: string) => `${plot!.of.valToPos(value, scale, true) / uPlot.pxRatio}px`;
  const pointed = lines
    .map((line) => ({ ...line, value: line.points.get(cursor?.seconds ?? 0) }))
    .filter(({ value }) => value !== undefined)
    .sort((a, b) => b.value! - a.value!);
  const exactly = withEnoughDigits(format, [plot?.of.scales.y?.min ?? 0, plot?.of.scales.y?.max ?? 0]);
  return (
    <div class="chart">
      <div ref={holder} role="img" aria-label={label} style={{ height: `${height}px` }} />
      {plot &&
        marks
          .filter(({ seconds }) => seconds >= from && seconds <= to)
          .map(({ seconds, value, color, title, href }, i) => (
            <a
              key={i}
              class="mark"
              tabIndex={-1}
              href={href}
              title={title}
              style={{ left: pixels(seconds, 'x'), top: pixels(value, 'y'), background: color }}
            >
              <span class="unseen">{title}</span>
            </a>
          ))}
      {plot &&
        props.events
          ?.filter(({ timeMs }) => timeMs >= from * 1000 && timeMs <= to * 1000)
          .map(({ timeMs, text, color }, i) => (
            <i
              key={i}
              class="chart-event"
              title={`${formatSecond(timeMs)} ${text}`}
              style={{ left: pixels(timeMs / 1000, 'x'), height: `${plot.of.bbox.height / uPlot.pxRatio}px`, color }}
            />
          ))}
      {cursor && plot && pointed.length > 0 && (
        <div
          class={`tooltip ${cursor.left > plot.of.width / 2 - 40 ? 'flipped' : ''}`}
          style={{ left: `${cursor.left + plot.of.over.offsetLeft}px` }}
        >
          <time>{formatSecond(cursor.seconds * 1000)}</time>
          {pointed.slice(0, Math.floor(height / tooltipLineHeight) - 1).map(({ name, color, value, lows }) => (
            <div key={name}>
              <Dot color={color} />
              <span class="clip">{name}</span>
              <b>{[...new Set([lows?.get(cursor.seconds) ?? value!, value!].map(exactly))].join(' – ')}</b>
            </div>
          ))}
        </div>
      )}
      {!props.span && (
        <small class="step">
          Step {formatSeconds(stepSeconds)}
          {lines.some(({ lows }) => lows) && ', from its lowest to its highest value'}
        </small>
      )}
      {hasLegend && (
        <div class="legend">
          {props.lines.map(({ name, color }) => (
            <button
              key={name}
              type="button"
              title={name}
              aria-pressed={!isAlone || name === only}
              onClick={() => setOnly(name === only ? undefined : name)}
            >
              <Dot color={color} />
              <span class="clip">{name || '(empty)'}</span>
            </button>
          ))}
        </div>
      )}
    </div>
  );
}
