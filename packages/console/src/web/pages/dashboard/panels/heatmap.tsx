import { formattedValueToString, getValueFormat } from '@grafana/data';
import { clamp, entryOf, type Json, numberOf, objectOf, stringOf } from '@signaldb/dashboards';
import * as schemes from 'd3-scale-chromatic';
import { useMemo } from 'preact/hooks';
import type uPlot from 'uplot';
import { heatmapRows, type Row } from '../values/heatmap-rows.ts';
import { faded, share } from './drawing.ts';
import { axisOf, type Chart, Plot } from './plot.tsx';
import type { PanelProps } from './props.ts';

function paletteOf({ panel, look }: PanelProps): (part: number) => string {
  const { mode, scheme, fill, reverse, exponent, scale } = objectOf(panel.options.color);
  const base = look.theme.visualization.getColorByName(fill ?? 'dark-orange');
  if (mode === 'opacity')
    return (part) => faded(base, 0.05 + 0.95 * part ** (scale === 'linear' ? 1 : (numberOf(exponent) ?? 0.5)));
  const name = stringOf(scheme) || 'Oranges';
  const interpolator = (entryOf(schemes, `interpolate${name}`) ?? schemes.interpolateOranges) as (
    part: number,
  ) => string;
  // Low counts get the end of the scheme that is nearer to the background. Diverging schemes end in red.
  const endsLight = /^(Viridis|Magma|Inferno|Plasma|Warm|Cool|Cubehelix|Cividis|Turbo)/.test(name);
  const isInverted = /^(Spectral|RdYl|RdBu|RdGy|BrBG|PRGn|PiYG|PuOr)/.test(name) || endsLight !== look.theme.isDark;
  return (part) => interpolator(isInverted !== !!reverse ? 1 - part : part);
}

function heatmapOf(props: PanelProps) {
  const { panel, range } = props;
  const { yAxis, cellValues, color, filterValues, cellGap } = panel.options;
  const { rows, stepMs, labelAt: offset } = heatmapRows(props);
  const format = (options: Json, value: number) =>
    formattedValueToString(
      getValueFormat(stringOf(options.unit) || 'short')(
        value,
        numberOf(options.decimals) && clamp(options.decimals, 0, 15),
      ),
    );
  const axis = { unit: panel.fieldConfig.defaults.unit, ...objectOf(yAxis) } as Json;
  const labelOf = ({ name, bound }: Row) => (Number.isFinite(bound) ? format(axis, bound) : name);
  const { le = 1e-9, ge = Infinity } = objectOf(filterValues);
  const cells = rows.flatMap(({ counts }, row) =>
    [...counts].filter(([, count]) => count > le && count < ge).map(([ms, count]) => ({ row, ms, count })),
  );
  const min = numberOf(objectOf(color).min) ?? cells.reduce((least, { count }) => Math.min(least, count), Infinity);
  const max = numberOf(objectOf(color).max) ?? cells.reduce((most, { count }) => Math.max(most, count), 0);
  const palette = paletteOf(props);
  const colorAt = (count: number) => palette(max > min ? share(count, min, max) : 0.6);
  const ticks = (plot: uPlot) =>
    rows
      .map((_, i) => i + offset)
      .filter((_, i) => i % Math.ceil((rows.length * 18) / Math.max(18, plot.height - 30)) === 0);
  const chart: Chart = {
    data: [
      [range.fromMs, range.toMs],
      [null, null],
    ],
    series: [{ scale: 'y' }],
    scales: { y: { range: [0, Math.max(1, rows.length)], dir: axis.reverse ? -1 : 1 } },
    axes: [
      axisOf({
        scale: 'y',
        space: 1,
        show: axis.axisPlacement !== 'hidden',
        splits: ticks,
        values: (_, at) => at.map((y) => labelOf(rows[y - offset]!)),
      }),
    ],
    draw(plot) {
      const [width, height] = [
        (plot.bbox.width * stepMs) / (range.toMs - range.fromMs),
        plot.bbox.height / rows.length,
      ];
      const gap = (size: number) => (size > 5 ? Math.min(numberOf(cellGap) ?? 1, size / 4) : 0);
      for (const { row, ms, count } of cells) {
        plot.ctx.fillStyle = colorAt(count);
        const [x, y] = [plot.valToPos(ms, 'x', true) - width, plot.valToPos(row + 0.5, 'y', true) - height / 2];
        plot.ctx.fillRect(
          Math.round(x),
          Math.round(y),
          Math.round(x + width) - Math.round(x) - gap(width) || 1,
          Math.round(y + height) - Math.round(y) - gap(height) || 1,
        );
      }
    },
    topOf: (plot, { value }) => plot.valToPos(rows.findIndex(({ bound }) => bound >= value) + 0.5, 'y'),
  };
  const tip = ({ cursor: { left = 0, top = 0 }, posToVal }: uPlot) => {
    const [ms, at] = [posToVal(left, 'x'), Math.floor(posToVal(top, 'y'))];
    const cell = cells.find((one) => one.row === at && one.ms >= ms && one.ms - stepMs < ms);
    const name =
      cell &&
      rows
        .slice(offset === 1 ? Math.max(0, at - 1) : at, offset === 0 ? at + 2 : at + 1)
        .map(labelOf)
        .join(' – ');
    return (
      cell && {
        timeMs: cell.ms,
        rows: [{ name: name!, color: colorAt(cell.count), text: format(objectOf(cellValues), cell.count) }],
      }
    );
  };
  const ends = cells.length > 0 ? [min, max].map((count) => format(objectOf(cellValues), count)) : [];
  return {
    chart,
    tip,
    ends,
    gradient: `linear-gradient(to right, ${Array.from({ length: 9 }, (_, i) => palette(i / 8))})`,
  };
}

export function Heatmap(props: PanelProps) {
  const { chart, tip, ends, gradient } = useMemo(() => heatmapOf(props), [props.frames]);
  return (
    <div class="with-legend">
      <Plot of={props} chart={chart} tip={tip} />
      {objectOf(props.panel.options.legend).show !== false && ends.length > 0 && (
        <div class="color-scale">
          {ends[0]} <i style={{ backgroundImage: gradient }} /> {ends[1]}
        </div>
      )}
    </div>
  );
}
