import type { RowGroup } from '@signaldb/columns';
import type { LabelColumn, TextValues } from './label-column.ts';
import { readLines } from './lines.ts';
import { type LabelNames, readNames } from './names.ts';
import { distinctLabel, readLabel, readMetadata } from './read-label.ts';
import { type RowLabels, readRowLabels, readStreams, type Streams } from './row-labels.ts';
import { readStreamLabel } from './stored-labels.ts';
import { textOfValue } from './value-text.ts';

/**
 * The rows of a group of `logs` as Loki sees them: a line, stream labels and structured metadata. Columns are read when
 * they are asked for. A label is undefined if no row can have it.
 */
export class GroupLabels {
  readonly #rows: RowGroup;
  readonly #signal: AbortSignal | undefined;

  constructor(rows: RowGroup, signal?: AbortSignal) {
    this.#rows = rows;
    this.#signal = signal;
  }

  /** What selectors, filters and groupings see: a stream label or, in rows without it, structured metadata. */
  label(name: string): Promise<LabelColumn | undefined> {
    return readLabel(this.#rows, name, this.#signal);
  }

  /** As `label`, but equal texts have equal codes. */
  distinctLabel(name: string): Promise<LabelColumn | undefined> {
    return distinctLabel(this.#rows, name, this.#signal);
  }

  stream(name: string): Promise<LabelColumn | undefined> {
    return readStreamLabel(this.#rows, name, this.#signal);
  }

  metadata(name: string): Promise<LabelColumn | undefined> {
    return readMetadata(this.#rows, name, this.#signal);
  }

  names(): Promise<LabelNames> {
    return readNames(this.#rows, this.#signal);
  }

  streams(): Promise<Streams> {
    return readStreams(this.#rows, this.#signal);
  }

  /** The lines. Code 0 is an empty line, and other codes may be empty too. */
  async lines(): Promise<LabelColumn & { readonly values: TextValues }> {
    const column = await readLines(this.#rows, this.#signal);
    const values = column.values as TextValues;
    return { codes: column.codes, count: values.count, values, text: (code) => textOfValue(values, code) };
  }

  /** Reads all labels. The result gives those of any row. */
  rowReader(): Promise<(row: number) => RowLabels> {
    return readRowLabels(this.#rows, 0, this.#rows.rows, this.#signal);
  }
}

/** All labels of some rows, in ascending order. Only the pages from the first of them to the last are read. */
export async function labelsOfRows(
  group: RowGroup,
  rows: ArrayLike<number>,
  signal?: AbortSignal,
): Promise<RowLabels[]> {
  if (rows.length === 0) return [];
  return Array.from(rows, await readRowLabels(group, rows[0]!, rows[rows.length - 1]! + 1, signal));
}
