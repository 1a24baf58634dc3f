import { objectOf, stringsOf } from '@signaldb/dashboards';
import { isHiddenFrom, mayBeDrawn } from '../data/prepare.ts';
import { textOn } from './drawing.ts';
import { useHidden, WithLegend } from './legend.tsx';
import type { PanelProps } from './props.ts';
import { useReduced } from './reduced.tsx';

const pointAt = (part: number, radius: number) => [
  radius * Math.sin(part * 2 * Math.PI),
  -radius * Math.cos(part * 2 * Math.PI),
];

function slicePath(from: number, end: number, hole: number): string {
  // An arc can't end where it starts.
  const to = Math.min(end, from + 0.99999);
  const isLarge = Number(to - from > 0.5);
  return `M${pointAt(from, 50)}A50 50 0 ${isLarge} 1 ${pointAt(to, 50)}L${pointAt(to, hole)}A${hole} ${hole} 0 ${isLarge} 0 ${pointAt(from, hole)}z`;
}

export function PieChart(props: PanelProps) {
  const { pieType, displayLabels, sort = 'desc' } = props.panel.options;
  const legend = objectOf(props.panel.options.legend);
  const values = useReduced(props)
    .filter(({ place }) => place && mayBeDrawn(place.field))
    .sort((a, b) => (sort === 'none' ? 0 : (b.display.numeric - a.display.numeric || 0) * (sort === 'asc' ? -1 : 1)));
  const { hidden, toggle } = useHidden(
    values.map(({ title, place }) => ({ name: title, startsHidden: isHiddenFrom(place!.field, 'viz') })),
  );
  const sizeOf = ({ title, display }: (typeof values)[number]) =>
    hidden.has(title) || !Number.isFinite(display.numeric) ? 0 : Math.max(0, display.numeric);
  const total = values.reduce((sum, value) => sum + sizeOf(value), 0);
  let end = 0;
  const slices = values.map((value) => {
    const part = sizeOf(value) / total || 0;
    end += part;
    return {
      ...value,
      part,
      from: end - part,
      texts: { name: value.title, value: value.text, percent: `${Math.round(part * 100)}%` },
    };
  });
  const chosen = (list: unknown) =>
    (['name', 'value', 'percent'] as const).filter((kind) => stringsOf(list).includes(kind));
  const items = slices.map(({ title: name, color, part, texts }) => ({
    ...{ name, color },
    figures: chosen(legend.values).map((id) => ({
      id,
      title: id === 'value' ? 'Value' : 'Percent',
      text: texts[id],
      value: part,
    })),
  }));
  const hole = pieType === 'donut' ? 30 : 0;
  const labels = chosen(displayLabels);
  return (
    <WithLegend options={legend} width={props.width} {...{ items, hidden, toggle }}>
      <div class="drawing">
        <svg
          class={`pie ${slices.filter(({ part }) => part > 0).length > 1 ? 'divided' : ''}`}
          viewBox="-52 -52 104 104"
          role="img"
          aria-label="A pie chart"
        >
          {total === 0 && <circle r="49" fill="none" stroke="var(--border)" />}
          {slices
            .filter(({ part }) => part > 0)
            .map(({ from, part, color, texts, place }, i) => (
              // biome-ignore lint/a11y/noStaticElementInteractions: the panel's menu has the same queries
              <path
                key={i}
                d={slicePath(from, from + part, hole)}
                fill={color}
                onClick={(event) => props.showLinks(event, place!)}
              >
                <title>{`${texts.name}: ${texts.value} (${texts.percent})`}</title>
              </path>
            ))}
          {slices
            .filter(({ part }) => part > 0.05)
            .flatMap(({ from, part, color, texts }) =>
              labels.map((kind, line) => {
                const [x, y] = pointAt(from + part / 2, hole ? 40 : 32);
                return (
                  <text
                    key={`${from} ${kind}`}
                    x={x}
                    y={y! + 2 + 6.5 * (line - (labels.length - 1) / 2)}
                    fill={textOn(color)}
                  >
                    {texts[kind].slice(0, 20)}
                  </text>
                );
              }),
            )}
        </svg>
      </div>
    </WithLegend>
  );
}
