import { useMemo } from 'preact/hooks';
import { formatNumber } from '../model/format.ts';
import { colorAt, type Series, seriesName } from '../model/series.ts';
import { Chart, type ChartLine, type ChartMark } from './chart.tsx';
import { type Column, DataTable } from './lists.tsx';
import { Dot } from './panel.tsx';
import { NothingFound } from './states.tsx';

/** The answer to a query for series, in any language: a chart, and a table of the series. */
export function SeriesChart({
  series,
  marks = [],
  format = formatNumber,
}: {
  series: readonly Series[];
  marks?: readonly ChartMark[];
  format?: (value: number) => string;
}) {
  const lines = useMemo(
    () => series.map(({ labels, points }, i) => ({ name: seriesName(labels), color: colorAt(i), points })),
    [series],
  );
  if (lines.length === 0) return <NothingFound what="series" />;
  const figure = (title: string, of: (values: number[]) => number): Column<ChartLine> => {
    const sortBy = ({ points }: ChartLine) => {
      const values = [...points.values()].filter(Number.isFinite);
      return values.length > 0 ? of(values) : Number.NaN;
    };
    return { title, isNumber: true, sortBy, cell: (line) => format(sortBy(line)) };
  };
  const columns: Column<ChartLine>[] = [
    {
      title: 'Series',
      cell: ({ name, color }) => (
        <span class="service mono" title={name}>
          <Dot color={color} />
          <span class="clip">{name}</span>
        </span>
      ),
    },
    figure('Min', (values) => Math.min(...values)),
    figure('Mean', (values) => values.reduce((a, b) => a + b) / values.length),
    figure('Max', (values) => Math.max(...values)),
    figure('Last', (values) => values.at(-1)!),
  ];
  return (
    <>
      <Chart label="The series over time" height={300} hasLegend={false} {...{ lines, marks, format }} />
      <DataTable label="Series" columns={columns} rows={lines} />
    </>
  );
}
