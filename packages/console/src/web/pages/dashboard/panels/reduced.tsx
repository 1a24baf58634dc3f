// What `stat`, `gauge`, `bargauge` and `piechart` share: one value for each series or row, and a grid of tiles.
import type { ComponentChildren, CSSProperties } from 'preact';
import { useMemo } from 'preact/hooks';
import { endsOf, type Reduced, reducedValues } from '../values/reduced-values.ts';
import { share } from './drawing.ts';
import type { PanelProps } from './props.ts';

export const useReduced = (props: PanelProps): Reduced[] => useMemo(() => reducedValues(props), [props.frames]);

/** The thresholds that lie between the ends of a gauge, as shares of its length. */
export function bandsOf(value: Reduced, { look }: PanelProps): { from: number; to: number; color: string }[] {
  const { min, max } = endsOf(value);
  const { mode, steps = [] } = value.field.thresholds ?? {};
  const at = (bound = Infinity) => (mode === 'percentage' ? share(bound, 0, 100) : share(bound, min, max));
  return steps
    .map((step, i) => ({
      from: at(step.value),
      to: at(steps[i + 1]?.value),
      color: look.theme.visualization.getColorByName(step.color),
    }))
    .filter(({ from, to }) => to > from);
}

/** A value's element, which is a button if the value has links. */
export function Tile(props: {
  of: PanelProps;
  value: Reduced;
  class: string;
  style?: CSSProperties;
  children: ComponentChildren;
}) {
  const { of, value, children, ...attributes } = props;
  const { place } = value;
  const title = place && `${value.title}: ${value.text}`;
  if (!place || !of.hasLinks(place))
    return (
      <div title={title} {...attributes}>
        {children}
      </div>
    );
  return (
    <button type="button" title={title} onClick={(event) => of.showLinks(event, place)} {...attributes}>
      {children}
    </button>
  );
}

/** Divides a panel among its values. Without an orientation, tiles come as near as they can to the ratio of width to height. */
export function tilesOf({ panel, width, height }: PanelProps, count: number, ratio: number) {
  const sizeWith = (columns: number) => Math.min(width / columns / ratio, height / Math.ceil(count / columns));
  const best = Array.from({ length: count }, (_, i) => i + 1).reduce((a, b) => (sizeWith(b) > sizeWith(a) ? b : a));
  const { orientation } = panel.options;
  const columns = orientation === 'horizontal' ? 1 : orientation === 'vertical' ? count : best;
  const rows = Math.ceil(count / columns);
  const [tileWidth, tileHeight] = [Math.max(24, (width + 2) / columns - 2), Math.max(18, (height + 2) / rows - 2)];
  return {
    width: tileWidth,
    height: tileHeight,
    style: { gridTemplate: `repeat(${rows}, ${tileHeight}px) / repeat(${columns}, ${tileWidth}px)` },
  };
}
