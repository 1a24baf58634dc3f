import { type Field, type GrafanaTheme2, getFieldColorModeForField, getFieldSeriesColor } from '@grafana/data';
import { clamp, listOf, numberOf, objectOf } from '@signaldb/dashboards';
import { useMemo } from 'preact/hooks';
import uPlot from 'uplot';
import { isNumber, isTime } from '../data/frames.ts';
import { isHiddenFrom, mayBeDrawn, nameOf, textOf } from '../data/prepare.ts';
import { type Line, linesOf, type Values } from '../values/series-lines.ts';
import { faded } from './drawing.ts';
import { figuresOf, useHidden, WithLegend } from './legend.tsx';
import { type Chart, Plot } from './plot.tsx';
import type { PanelProps } from './props.ts';
import { axesOf, drawThresholds, scaleKey, scaleOf, schemeGradient } from './value-axes.ts';

const seriesMax = 500;

export const colorOf = (field: Field, theme: GrafanaTheme2): string => getFieldSeriesColor(field, theme).color;

function pathsOf({ custom, tops, bottoms }: Line): uPlot.Series.PathBuilder {
  const { bars, spline, stepped, linear } = uPlot.paths;
  const { drawStyle, lineInterpolation: kind } = custom;
  if (drawStyle === 'points') return () => null;
  if (drawStyle !== 'bars')
    return kind === 'smooth'
      ? spline!()
      : /^step/.test(kind)
        ? stepped!({ align: kind === 'stepAfter' ? 1 : -1 })
        : linear!();
  const from = (values: Values) => ({ unit: 1, values: () => values }) as uPlot.Series.BarsPathBuilderFacet;
  return bars!({
    size: [numberOf(custom.barWidthFactor) ?? 0.6, 200],
    align: Math.sign(numberOf(custom.barAlignment) ?? 0) as 0,
    ...(bottoms && { disp: { y0: from(bottoms), y1: from(tops) } }),
  });
}

/** The rows that have a gap on both sides. A line alone wouldn't show them. */
const loneRows = (values: Values): number[] => {
  const rows = [...values.keys()].filter((row) => values[row] !== undefined);
  return rows.filter(
    (row, i) => values[row] !== null && (values[rows[i - 1]!] ?? values[rows[i + 1]!] ?? null) === null,
  );
};

function seriesOf(line: Line, theme: GrafanaTheme2): uPlot.Series {
  const { field, custom, tops } = line;
  const color = colorOf(field, theme);
  const opacity = (numberOf(custom.fillOpacity) ?? 0) / 100 || (custom.fillBelowTo ? 0.35 : 0);
  const hasScheme = custom.gradientMode === 'scheme' && getFieldColorModeForField(field).isByValue;
  const fill = (plot: uPlot) => {
    if (hasScheme) return schemeGradient(plot, field, theme, opacity);
    if (custom.gradientMode !== 'opacity') return faded(color, opacity);
    const { top, height } = plot.bbox;
    const gradient = plot.ctx.createLinearGradient(0, top, 0, top + height);
    const isBelow = custom.transform === 'negative-Y';
    gradient.addColorStop(isBelow ? 1 : 0, faded(color, opacity));
    gradient.addColorStop(isBelow ? 0 : 1, faded(color, 0));
    return gradient;
  };
  const style = objectOf(custom.lineStyle);
  const dash = listOf(style.dash).map((length) => clamp(numberOf(length) ?? 10, 0, 100));
  const hasPoints = custom.drawStyle === 'points' || custom.showPoints === 'always';
  const isAuto = !hasPoints && custom.drawStyle !== 'bars';
  return {
    scale: scaleKey(field),
    paths: pathsOf(line),
    stroke: hasScheme ? (plot) => schemeGradient(plot, field, theme, 1) : color,
    width: Math.min(10, numberOf(custom.lineWidth) ?? 1),
    ...(opacity > 0 && { fill }),
    ...(['dash', 'dot'].includes(style.fill) && {
      dash: dash.some(Boolean) ? dash : [style.fill === 'dot' ? 1 : 10, 10],
      cap: style.fill === 'dot' ? 'round' : 'butt',
    }),
    points: {
      ...{ size: clamp(numberOf(custom.pointSize) ?? 5, 2, 40), width: 0, fill: color },
      show: (plot) =>
        hasPoints || (isAuto && custom.showPoints !== 'never' && tops.length * 14 * devicePixelRatio < plot.bbox.width),
      filter: (_plot, _series, isShown) => (isShown || !isAuto ? null : loneRows(tops)),
    },
  };
}

function chartOf(times: number[], lines: readonly Line[], theme: GrafanaTheme2): Chart {
  const series = lines.map((line) => seriesOf(line, theme));
  const columns = lines.map(({ tops }) => tops);
  const bands: uPlot.Band[] = [];
  for (const [i, { custom, bottoms, tops }] of lines.entries()) {
    const other = lines.findIndex(({ field }) => nameOf(field) === custom.fillBelowTo);
    if (other >= 0) bands.push({ series: [i + 1, other + 1] });
    else if (bottoms?.some(Boolean) && series[i]!.fill && custom.drawStyle !== 'bars') {
      // The series below may have gaps, so an invisible one bounds the area.
      series.push({ scale: series[i]!.scale!, paths: series[i]!.paths!, width: 0, points: { show: false } });
      columns.push(bottoms);
      bands.push({ series: [i + 1, series.length], dir: tops.some((top) => top! < 0) ? 1 : -1 });
    }
  }
  const firsts = [...Map.groupBy(lines, ({ field }) => scaleKey(field)).values()].map(([first]) => first!.field);
  return {
    ...{ series, bands, data: [times, ...columns] as uPlot.AlignedData, axes: axesOf(firsts) },
    scales: Object.fromEntries(firsts.map((field) => [scaleKey(field), scaleOf(field)])),
    draw: (plot) => firsts.forEach((field) => void drawThresholds(plot, field, theme)),
    topOf(plot, { refId, value }) {
      const line = lines.find(({ frame }) => frame.refId === refId);
      return line ? plot.valToPos(value, scaleKey(line.field)) : 0;
    },
  };
}

/** The line that is nearest to the cursor. Within a stack, it is the one whose area has the cursor. */
function nearestLine(plot: uPlot, lines: readonly Line[]): Line | undefined {
  const { idx, top = 0 } = plot.cursor;
  const distanceOf = ({ field, tops, bottoms }: Line) => {
    const [upper, lower] = [tops[idx!]!, bottoms?.[idx!] ?? tops[idx!]!].map(
      (value) => plot.valToPos(value, scaleKey(field)) - top,
    );
    return upper! * lower! < 0 ? 0 : Math.abs(upper!);
  };
  const present = lines.filter(({ values }) => typeof values[idx ?? -1] === 'number');
  return present.map((line) => ({ line, distance: distanceOf(line) })).sort((a, b) => a.distance - b.distance)[0]?.line;
}

export function Timeseries(props: PanelProps) {
  const { panel, frames: all, look } = props;
  const { theme } = look;
  const frames = useMemo(
    () => all.filter(({ fields: [time, field] }) => time && field && isTime(time) && isNumber(field)),
    [all],
  );
  const items = useMemo(
    () =>
      frames
        .slice(0, seriesMax)
        .map(({ fields }) => fields[1]!)
        .filter((field) => !isHiddenFrom(field, 'legend'))
        .map((field) => ({
          name: nameOf(field),
          color: colorOf(field, theme),
          startsHidden: isHiddenFrom(field, 'viz'),
          figures: figuresOf(field, panel.options.legend),
        })),
    [frames],
  );
  const { hidden, toggle } = useHidden(items);
  const { times, lines, chart } = useMemo(() => {
    const shown = frames
      .slice(0, seriesMax)
      .filter(({ fields }) => mayBeDrawn(fields[1]!) && !hidden.has(nameOf(fields[1]!)));
    const aligned = linesOf(shown, scaleKey);
    return { ...aligned, chart: chartOf(aligned.times, aligned.lines, theme) };
  }, [frames, hidden]);
  if (frames.length === 0) return <p class="board-note">The data has no times or no numbers</p>;

  const tip = (plot: uPlot) => {
    const { mode, sort, hideZeros } = objectOf(panel.options.tooltip);
    const row = plot.cursor.idx ?? -1;
    const nearest = nearestLine(plot, lines);
    const listed = lines.filter((line) =>
      mode === 'multi' ? typeof line.values[row] === 'number' && !(hideZeros && !line.values[row]) : line === nearest,
    );
    if (sort === 'asc' || sort === 'desc')
      listed.sort((a, b) => (a.values[row]! - b.values[row]!) * (sort === 'asc' ? 1 : -1));
    const rows = listed
      .filter(({ field }) => !isHiddenFrom(field, 'tooltip') || isHiddenFrom(field, 'viz'))
      .map(({ field, values }) => ({
        name: nameOf(field),
        color: colorOf(field, theme),
        text: textOf(field, values[row]),
        isNearest: field === nearest?.field,
      }));
    return { timeMs: times[row]!, rows };
  };
  const onClick = (event: MouseEvent, plot: uPlot) => {
    const line = nearestLine(plot, lines);
    if (line)
      props.showLinks(event, { ...line, rowIndex: line.frame.fields[0]!.values.indexOf(times[plot.cursor.idx!]) });
  };
  return (
    <>
      {frames.length > seriesMax && (
        <p class="board-warning">
          The first {seriesMax} of {frames.length} series are drawn.
        </p>
      )}
      <WithLegend options={objectOf(panel.options.legend)} width={props.width} {...{ items, hidden, toggle }}>
        <Plot of={props} {...{ chart, tip, onClick }} />
      </WithLegend>
    </>
  );
}
