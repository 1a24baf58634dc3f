// `state-timeline` joins equal neighbours into periods. `status-history` has a box for each sample.
import { numberOf, objectOf } from '@signaldb/dashboards';
import { useMemo } from 'preact/hooks';
import type uPlot from 'uplot';
import { nameOf } from '../data/prepare.ts';
import { rowNames, timelineRows } from '../values/timeline-rows.ts';
import { faded, fontFamily, textOn, widthOf } from './drawing.ts';
import { WithLegend } from './legend.tsx';
import { axisOf, type Chart, fitsAxis, Plot } from './plot.tsx';
import type { PanelProps } from './props.ts';

const statesMax = 30;

function chartOf({ panel, range }: PanelProps, rows: ReturnType<typeof timelineRows>): Chart {
  const { rowHeight, colWidth, showValue } = panel.options;
  const filled = panel.type === 'status-history' ? (numberOf(colWidth) ?? 0.9) : 1;
  const middles = (plot: uPlot) =>
    rows
      .map((_, i) => i + 0.5)
      .filter((_, i) => i % Math.ceil((rows.length * 12) / Math.max(12, plot.height - 30)) === 0);
  function labels(plot: uPlot, at: number[]): string[] {
    const names = rowNames(
      rows.map(({ field }) => field),
      (text) => text.length <= 50 && fitsAxis(plot, text),
    );
    return at.map((y) => names[Math.floor(y)]!);
  }
  return {
    data: [
      [range.fromMs, range.toMs],
      [null, null],
    ],
    series: [{ scale: 'y' }],
    scales: { y: { range: [0, Math.max(1, rows.length)], dir: -1 } },
    axes: [axisOf({ scale: 'y', space: 1, grid: { show: false }, splits: middles, values: labels })],
    draw(plot) {
      const { ctx, bbox } = plot;
      const [height, font] = [(bbox.height / rows.length) * (numberOf(rowHeight) ?? 0.9), 11 * devicePixelRatio];
      Object.assign(ctx, { font: `${font}px ${fontFamily}`, textAlign: 'center', textBaseline: 'middle' });
      for (const [i, { field, periods }] of rows.entries())
        for (const { fromMs, toMs, text, color } of periods) {
          const [x, y] = [Math.max(bbox.left, plot.valToPos(fromMs, 'x', true)), plot.valToPos(i + 0.5, 'y', true)];
          const width = (plot.valToPos(toMs, 'x', true) - x) * filled;
          ctx.fillStyle = faded(color, (numberOf(field.config.custom?.fillOpacity) ?? 80) / 100);
          ctx.fillRect(x, y - height / 2, Math.max(1, width), height);
          ctx.fillStyle = textOn(color);
          if (showValue !== 'never' && height > font && width > font && width > widthOf(text) * font + 4)
            ctx.fillText(text, x + width / 2, y);
        }
    },
  };
}

export function Timeline(props: PanelProps) {
  const { rows, chart, items } = useMemo(() => {
    const all = timelineRows(props);
    const states = new Map(all.flatMap(({ periods }) => periods.map(({ state, color }) => [state, color] as const)));
    const isByValue = new Set(states.values()).size > 1 || states.size === 1;
    const listed = isByValue && states.size <= statesMax ? [...states].map(([name, color]) => ({ name, color })) : [];
    return { rows: all, chart: chartOf(props, all), items: listed };
  }, [props.frames]);
  const periodAt = ({ cursor: { left = 0, top = 0 }, posToVal }: uPlot) => {
    const [row, ms] = [rows[Math.floor(posToVal(top, 'y'))], posToVal(left, 'x')];
    const period = row?.periods.find(({ fromMs, toMs }) => fromMs <= ms && ms < toMs);
    return period && { ...row!, ...period };
  };
  const tip = (plot: uPlot) => {
    const found = periodAt(plot);
    return found && { timeMs: found.fromMs, rows: [{ ...found, name: nameOf(found.field) }] };
  };
  const onClick = (event: MouseEvent, plot: uPlot) => periodAt(plot) && props.showLinks(event, periodAt(plot)!);
  return (
    <WithLegend options={objectOf(props.panel.options.legend)} width={props.width} items={items}>
      <Plot of={props} {...{ chart, tip, onClick }} />
    </WithLegend>
  );
}
