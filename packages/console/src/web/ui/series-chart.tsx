import { useMemo } from 'preact/hooks';
import { type Format, formatNumber, withEnoughDigits } from '../model/format.ts';
import { colorAt, meanOf, type Series, seriesName } from '../model/series.ts';
import { Chart, type ChartMark } from './chart.tsx';
import { type Column, DataTable } from './lists.tsx';
import { Dot } from './panel.tsx';
import { NothingFound } from './states.tsx';

const finite = (points: Series['points']) => [...points.values()].filter(Number.isFinite);

function lineOf({ labels, points, spread }: Series, index: number) {
  const values = finite(points);
  const figures = {
    Min: values.length > 0 ? Math.min(...finite(spread?.lows ?? points)) : Number.NaN,
    Mean: spread?.mean ?? meanOf(values),
    Max: values.length > 0 ? Math.max(...values) : Number.NaN,
    Last: spread?.last ?? values.at(-1) ?? Number.NaN,
  };
  return { name: seriesName(labels), color: colorAt(index), points, lows: spread?.lows, figures };
}
type Line = ReturnType<typeof lineOf>;

/** The result of a query for series, in any language: a chart, and a table of the series. */
export function SeriesChart({
  series,
  marks = [],
  format = formatNumber,
}: {
  series: readonly Series[];
  marks?: readonly ChartMark[];
  format?: Format;
}) {
  const lines = useMemo(() => series.map(lineOf), [series]);
  if (lines.length === 0) return <NothingFound what="series" />;
  const figure = (title: keyof Line['figures']): Column<Line> => ({
    title,
    isNumber: true,
    sortBy: ({ figures }) => figures[title],
    cell: ({ figures }) => withEnoughDigits(format, [figures.Min, figures.Max])(figures[title]),
  });
  const columns: Column<Line>[] = [
    {
      title: 'Series',
      cell: ({ name, color }) => (
        <span class="service mono" title={name}>
          <Dot color={color} />
          <span class="clip">{name}</span>
        </span>
      ),
    },
    ...(['Min', 'Mean', 'Max', 'Last'] as const).map(figure),
  ];
  return (
    <>
      <Chart label="The series over time" height={300} hasLegend={false} {...{ lines, marks, format }} />
      <DataTable label="Series" columns={columns} rows={lines} />
    </>
  );
}
