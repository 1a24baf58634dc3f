import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { change, view } from '../client/view.ts';
import { clock, formatBytes, formatNumber, formatSecond, formatTime } from '../model/format.ts';
import { withGaps } from '../model/series.ts';
import { Dot } from './panel.tsx';

export interface ChartLine {
  readonly name: string;
  readonly color: string;
  /** By seconds since 1970. */
  readonly points: ReadonlyMap<number, number>;
}

/** A point that leads somewhere, such as an exemplar. */
export interface ChartMark {
  readonly seconds: number;
  readonly value: number;
  readonly color: string;
  readonly title: string;
  readonly href: string;
}

interface ChartProps {
  readonly label: string;
  readonly lines: readonly ChartLine[];
  readonly marks?: readonly ChartMark[];
  /** Bars are stacked. Each covers the step before its time. */
  readonly hasBars?: boolean;
  readonly format?: (value: number) => string;
  readonly height?: number;
  /** The times to show, in seconds. Default: the view's range, which dragging then changes. */
  readonly span?: readonly [number, number];
  readonly hasLegend?: boolean;
  /** The distance between points. Default: the view's step. */
  readonly stepSeconds?: number | undefined;
}

const tooltipLineHeight = 17;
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
  const values = lines.map(({ points }) =>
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
    return lines.map(({ color, points }) => ({
      stroke: color,
      width: 1.6,
      spanGaps: isSparse,
      ...(lines.length === 1 && { fill: `${color}14` }),
      points: { show: points.size < 4, size: 5, fill: color, ...(!isSparse && { filter: lonePoints }) },
    }));
  const paths = uPlot.paths.bars!({ size: [0.82, 60], align: -1 });
  return lines.toReversed().map(({ color }) => ({ fill: color, width: 0, paths, points: { show: false } }));
}

function timeTicks(_plot: uPlot, ticks: number[], _axis: number, _space: number, stepSeconds: number): string[] {
  const [from, to] =
    stepSeconds >= 86_400 ? [0, 10] : stepSeconds >= 21_600 ? [5, 16] : [11, stepSeconds >= 60 ? 16 : 19];
  return ticks.map((seconds) => formatTime(seconds * 1000).slice(from, to));
}

/** The shape of a line, without axes, for a cell of a table. */
export function Sparkline({ line: { points, color } }: { line: ChartLine }) {
  const { fromMs, toMs } = view.range;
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
  const data = useMemo(
    () => dataOf(lines, hasBars, props.span !== undefined, props.stepSeconds ?? view.range.stepSeconds),
    [props.lines, only],
  );
  const highestMark = Math.max(0, ...marks.map(({ value }) => value));

  useLayoutEffect(() => {
    const element = holder.current!;
    const axis = { stroke: cssColor('--muted'), font: `11px ${cssColor('--sans')()}`, ticks: { show: false } };
    const range = (_: uPlot, min: number | null, max: number | null): [number, number] => [
      Math.min(0, min ?? 0) * 1.08,
      Math.max(max ?? 0, highestMark) * 1.08 || (min ? 0 : 1),
    ];
    const created = new uPlot(
      {
        width: element.clientWidth,
        height,
        padding: [10, 18, 0, 0],
        legend: { show: false },
        ...(clock.isUtc && { tzDate: (seconds: number) => uPlot.tzDate(new Date(seconds * 1000), 'Etc/UTC') }),
        cursor: { y: false, points: { show: !hasBars }, drag: { x: !props.span, setScale: false } },
        scales: { x: { range: [from, to] }, y: { range } },
        axes: [
          { ...axis, size: 26, space: 80, grid: { show: false }, values: timeTicks },
          {
            ...axis,
            size: 62,
            space: 24,
            ...(format === formatBytes && { incrs: powersOfTwo }),
            grid: { stroke: cssColor('--line'), width: 1 },
            values: (_, ticks) => ticks.map(format),
          },
        ],
        series: [{}, ...seriesOf(lines, hasBars, props.span !== undefined)],
        hooks: {
          draw: [(of) => setPlot({ of })],
          setCursor: [
            ({ cursor: { idx, left = 0 } }) =>
              setCursor(typeof idx === 'number' ? { seconds: data[0][idx]!, left } : undefined),
          ],
          setSelect: [
            (of) => {
              const msAt = (x: number) => Math.round(of.posToVal(x, 'x') * 1000);
              if (of.select.width > 4)
                change({ from: msAt(of.select.left), to: msAt(of.select.left + of.select.width) });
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
  }, [data, from, to, highestMark, clock.isUtc, document.documentElement.dataset.theme]);

  const pixels = (value: number, scale: string) => `${plot!.of.valToPos(value, scale, true) / uPlot.pxRatio}px`;
  const pointed = lines
    .map((line) => ({ ...line, value: line.points.get(cursor?.seconds ?? 0) }))
    .filter(({ value }) => value !== undefined)
    .sort((a, b) => b.value! - a.value!);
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
      {cursor && plot && pointed.length > 0 && (
        <div
          class={`tooltip ${cursor.left > plot.of.width / 2 - 40 ? 'flipped' : ''}`}
          style={{ left: `${cursor.left + 62}px` }}
        >
          <time>{formatSecond(cursor.seconds * 1000)}</time>
          {pointed.slice(0, Math.floor(height / tooltipLineHeight) - 1).map(({ name, color, value }) => (
            <div key={name}>
              <Dot color={color} />
              <span class="clip">{name}</span>
              <b>{format(value!)}</b>
            </div>
          ))}
        </div>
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
