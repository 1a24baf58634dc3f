// Bars by category: those of a `barchart`, and the buckets of a `histogram`.
import { getFieldColorModeForField } from '@grafana/data';
import { objectOf } from '@signaldb/dashboards';
import { useMemo } from 'preact/hooks';
import { isHiddenFrom } from '../data/prepare.ts';
import { type Bars, barAxis, barsOf, shownBars } from '../values/bars.ts';
import { roundSize } from '../values/heatmap-rows.ts';
import { faded, share, useSize, widthOf } from './drawing.ts';
import { figuresOf, useHidden, WithLegend } from './legend.tsx';
import type { PanelProps } from './props.ts';
import { colorOf } from './timeseries.tsx';
import { binaryUnits } from './value-axes.ts';

function Drawing({ of, bars }: { of: PanelProps; bars: Bars }) {
  const { categories, series, isStacked, format } = bars;
  const { ref, width, height } = useSize<HTMLDivElement>();
  const { orientation, showValue } = of.panel.options;
  const isLying = orientation === 'horizontal';
  const field = series[0]?.field;
  const stepsMax = Math.max(2, (isLying ? width / 90 : height / 40) - 1);
  const isBinary = of.panel.type === 'barchart' && !bars.isShares && binaryUnits.test(field?.config.unit ?? '');
  const { min, max, ...axis } = barAxis(bars, (length) =>
    isBinary ? 2 ** Math.ceil(Math.log2(length / stepsMax)) : roundSize(length / stepsMax),
  );
  const ticks = axis.ticks.map((value) => ({ value, text: field ? format(field, value) : '' }));
  const left = Math.min(
    width * 0.4,
    11 * Math.max(1, ...(isLying ? categories : ticks.map(({ text }) => text)).map(widthOf)) + 10,
  );
  const [across, up] = [Math.max(1, width - left - 16), Math.max(1, height - 28)];
  const slot = (isLying ? up : across) / categories.length;
  const lengthAt = (value: number) => share(value, min, max) * (isLying ? across : up);
  /** The place of a point that lies this far along the categories, at this value. */
  const at = (along: number, value: number) =>
    isLying ? { x: left + lengthAt(value), y: 8 + along } : { x: left + along, y: 8 + up - lengthAt(value) };
  const every = Math.ceil((isLying ? 14 : 11 * Math.min(12, Math.max(1, ...categories.map(widthOf))) + 8) / slot);
  const thickness = (slot * (of.panel.type === 'histogram' ? 0.96 : 0.75)) / (isStacked ? 1 : series.length);
  const barsAt = (i: number) => {
    const sums = [0, 0];
    return series.map(({ name, frame, field, values }, k) => {
      const value = Number.isFinite(values[i]) ? values[i]! : 0;
      const base = isStacked ? sums[Number(value < 0)]! : 0;
      sums[Number(value < 0)] = base + value;
      const start = slot * (i + 0.5) + thickness * (isStacked ? -0.5 : k - series.length / 2);
      const [a, b, end] = [
        at(start, base),
        at(start + thickness, base + value),
        at(start + thickness / 2, base + value),
      ];
      const color =
        of.panel.type === 'barchart' && getFieldColorModeForField(field).isByValue
          ? field.display!(value).color!
          : colorOf(field, of.look.theme);
      const text = format(field, value);
      const hasText =
        of.panel.type === 'barchart' &&
        showValue !== 'never' &&
        !isStacked &&
        thickness > (isLying ? 11 : 11 * widthOf(text));
      return (
        value !== 0 && (
          // biome-ignore lint/a11y/noStaticElementInteractions: the panel's menu has the same queries
          <g key={`${i} ${k}`} onClick={(event) => of.showLinks(event, { frame, field, rowIndex: i })}>
            <title>{`${categories[i]}\n${name}: ${text}`}</title>
            <path d={`M${a.x} ${a.y}H${b.x}V${b.y}H${a.x}z`} fill={faded(color, 0.8)} />
            {hasText && (
              <text
                x={end.x + (isLying ? 4 : 0)}
                y={end.y + (isLying ? 4 : -4)}
                text-anchor={isLying ? 'start' : 'middle'}
              >
                {text}
              </text>
            )}
          </g>
        )
      );
    });
  };
  const label = (text: string, { x, y }: { x: number; y: number }, isBeside: boolean) => (
    <text x={isBeside ? left - 6 : x} y={isBeside ? y + 4 : height - 5} text-anchor={isBeside ? 'end' : 'middle'}>
      {text.length > 24 ? `${text.slice(0, 23)}…` : text}
    </text>
  );
  return (
    <div ref={ref} class="drawing">
      <svg class="bar-chart" role="img" aria-label="A bar chart">
        {width > 0 &&
          ticks.map(({ value, text }) => {
            const [a, b] = [at(0, value), at(isLying ? up : across, value)];
            return (
              <g key={value}>
                <path d={`M${a.x} ${a.y}L${b.x} ${b.y}`} stroke="var(--line)" />
                {label(text, a, !isLying)}
              </g>
            );
          })}
        {width > 0 &&
          categories.map((text, i) => (
            <g key={i}>
              {barsAt(i)}
              {i % every === 0 && label(text, at(slot * (i + 0.5), min), isLying)}
            </g>
          ))}
      </svg>
    </div>
  );
}

export function BarChart(props: PanelProps) {
  const { panel, frames, look } = props;
  const bars = useMemo(() => barsOf(props), [frames]);
  const items = bars.series.map(({ name, field }) => ({
    name,
    color: colorOf(field, look.theme),
    startsHidden: isHiddenFrom(field, 'viz'),
    figures: figuresOf(field, panel.options.legend),
  }));
  const { hidden, toggle } = useHidden(items);
  if (items.length === 0) return <p class="board-note">The data has no categories or no numbers</p>;
  return (
    <WithLegend options={objectOf(panel.options.legend)} width={props.width} {...{ items, hidden, toggle }}>
      <Drawing of={props} bars={shownBars(bars, hidden)} />
    </WithLegend>
  );
}
