import { type Column, gatherColumn } from '@signaldb/columns';
import { Spans } from './spans.ts';

/** Some rows of some spans. */
export interface SpansPart {
  readonly spans: Spans;
  readonly rows: Uint32Array;
}

/**
 * Joins rows of one or more parts, so that they can be evaluated together. Columns are joined when they are first used.
 */
export function gatherSpans(parts: readonly SpansPart[]): Spans {
  const known = new Map<string, readonly Column[]>();
  const gather = (path: string): readonly Column[] => {
    const found = parts.map(({ spans }) => spans.columns(path));
    return [...new Set(found.flat().map(columnTypeOf))].map(
      (type) =>
        gatherColumn(
          parts.map(({ rows }, i) => ({ rows, column: found[i]!.find((column) => columnTypeOf(column) === type) })),
        )!,
    );
  };
  return new Spans({
    rows: parts.reduce((sum, { rows }) => sum + rows.length, 0),
    // Uses the epoch of the largest part. Its times are then exact, even if other spans have very different clocks.
    epoch: parts.reduce((a, b) => (b.rows.length > a.rows.length ? b : a)).spans.epoch,
    columns(path) {
      const columns = known.get(path) ?? gather(path);
      known.set(path, columns);
      return columns;
    },
  });
}

/** An attribute may have texts in one file, and numbers or arrays in another. */
export const columnTypeOf = ({ values: { kind }, lists }: Column): string => `${kind} ${lists.length}`;
