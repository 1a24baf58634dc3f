// Results as Markdown, for docs/benchmarks.md.
import { availableParallelism, cpus, totalmem } from 'node:os';

/** Rows of a Markdown table. The first one is its header. */
export function markdown([head = [], ...rows]: readonly (readonly string[])[]): string {
  return [head, head.map((_, i) => (i === 0 ? '---' : '---:')), ...rows]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

export function printTable(rows: readonly (readonly string[])[]): void {
  console.log(`\n${markdown(rows)}\n`);
}

/** A number with three significant digits, or with one decimal below 10. */
export function figure(value: number): string {
  return value < 10 ? value.toFixed(1) : value.toLocaleString('en-US', { maximumSignificantDigits: 3 });
}

export function hardware(): string {
  const memoryGiB = Math.round(totalmem() / 2 ** 30);
  return `${availableParallelism()} cores (${cpus()[0]?.model.trim()}), ${memoryGiB} GiB, Node.js ${process.versions.node}`;
}

export const geometricMean = (values: readonly number[]): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);

/**
 * The last rows of a table of query times: each column's geometric mean, and SignalDB's worst ratio to each peer.
 * @param times by query and column. Each system has `width` columns, and SignalDB's come first
 */
export function summaryRows(times: readonly (readonly number[])[], width: number): string[][] {
  const columns = times[0]!.map((_, column) => times.map((row) => row[column]!));
  const worstRatio = (peer: readonly number[], column: number) =>
    column < width ? '' : `${figure(Math.max(...peer.map((ms, query) => columns[column % width]![query]! / ms)))} ×`;
  return [
    ['**geometric mean**', ...columns.map((column) => figure(geometricMean(column)))],
    ...(columns.length > width ? [["SignalDB's worst ratio to it", ...columns.map(worstRatio)]] : []),
  ];
}

/** The value below which a share `q` of the values lies. NaN if there are none. */
export const quantile = (values: readonly number[], q: number): number =>
  values.toSorted((a, b) => a - b)[Math.floor(q * (values.length - 1))] ?? Number.NaN;

export const sum = (values: Iterable<number>): number => [...values].reduce((a, b) => a + b, 0);
