import { RemainingRows, type RowGroup, type RowRange } from '@signaldb/columns';
import { traceFingerprint } from '@signaldb/side-files/trace-index';
import { type SpanFile, type SpanGroup, spanGroup } from '@signaldb/trace-engine';
import { type TableFile, unrestricted } from '../files/table-file.ts';
import { noteRowsRead } from '../query/query-stages.ts';
import { withoutHiddenRows } from '../row-groups/hidden-rows.ts';
import { type StoredRows, sourceOf } from '../row-groups/row-groups.ts';
import {
  allGroups,
  bytesOfRows,
  type GroupOpener,
  type ScanContext,
  type TenantTables,
} from '../row-groups/scan-tables.ts';
import { summaryOf } from './span-summary.ts';
import { type FilterMatch, TraceFilters, type TraceFiltersOptions } from './trace-filters.ts';

type SpanGroupsOptions = Omit<ScanContext, 'reader'> & TraceFiltersOptions;

/** A file for the trace engine, with what the table says of it. */
export interface ListedSpanFile extends SpanFile {
  readonly listed: TableFile;
}

/** Looking up more traces one by one takes longer than reading all fingerprints. */
const lookUpsMax = 128;

/** Gives the rows of `traces` as row groups for the trace engine. */
export class SpanGroups {
  readonly #options: SpanGroupsOptions;
  readonly #filters: TraceFilters;
  /** The row groups of each open file, for queries of all traces. */
  readonly #spans = new WeakMap<StoredRows, readonly SpanGroup[]>();

  constructor(options: SpanGroupsOptions) {
    this.#options = options;
    this.#filters = new TraceFilters(options);
  }

  /** Opens files and batches. @param columns the top-level columns that are fetched from the writers' memory. Default: all */
  async open(tables: TenantTables, files: readonly TableFile[], columns?: readonly string[]): Promise<SpanGroup[]> {
    const opener: GroupOpener<SpanGroup> = {
      batchRows: { columns },
      ofBatch: (file, rows) => [this.#ofBatch(file, rows)],
      ofFile: async (file, open) => this.#ofFile(file, await open(), this.#summaryOf(tables, file)),
    };
    return noted(allGroups(await tables.open(opener, files)));
  }

  /**
   * Opens the groups that may have spans of one trace. Only these spans are fetched from the writers' memory.
   * @param traceId 32 hexadecimal digits in lower case
   */
  async openTrace(tables: TenantTables, files: readonly TableFile[], traceId: string): Promise<SpanGroup[]> {
    const fingerprint = traceFingerprint(Buffer.from(traceId), 0, traceId.length);
    const opener: GroupOpener<SpanGroup> = {
      batchRows: { traceId },
      ofBatch: (file, rows) => [spanGroup(`${sourceOf(file).key} ${traceId}`, rows, file)],
      ofFile: async (file) => {
        const [found] = (await this.#filters.matches(file, [fingerprint])) ?? [];
        if (found?.length === 0) return [];
        // Only the row groups of the trace are tested against the policy, and the others aren't returned.
        const all = await this.#options.rowGroups.ofFile(
          tables.tenant,
          unrestricted(file),
          tables.tables.get('traces')!.columns,
        );
        const groups = all.groups.map((group, i) =>
          found && rangesIn(i, found)?.length === 0 ? group : withoutHiddenRows(group, file.policy),
        );
        const rows = { ...all, key: sourceOf(file).key, groups: await Promise.all(groups) };
        return rows.groups.flatMap((_, i) => {
          const ranges = found && rangesIn(i, found);
          return ranges?.length === 0 ? [] : this.#spanGroup(file, rows, i, ranges && hullOf(ranges));
        });
      },
    };
    return noted(allGroups(await tables.open(opener, files)));
  }

  /** A committed file, which is opened when the engine needs its rows. */
  unopened(tables: TenantTables, file: TableFile): ListedSpanFile {
    const { key, times } = sourceOf(file);
    return {
      key,
      times,
      listed: file,
      rows: file.rows,
      showsAllRows: !file.deletes && !file.policy && file.source.kind === 'object' && file.source.stamp === undefined,
      bytes: file.bytes,
      longestNs: file.longestNs,
      summary: this.#summaryOf(tables, file),
      groups: () => this.open(tables, [file]),
      fingerprints: async () => {
        const groups = await this.#filters.fingerprints(file);
        return groups && new Map(groups.map((fingerprints, i) => [groupKey(key, i), fingerprints]));
      },
      groupsWith: async (fingerprints) => {
        const found = fingerprints.length > lookUpsMax ? undefined : await this.#filters.matches(file, fingerprints);
        return found?.map((matches) => matches.flatMap(({ rowGroups }) => rowGroups.map((i) => groupKey(key, i))));
      },
    };
  }

  /** The result outlives the query, so it doesn't refer to the listing. */
  #summaryOf({ tenant, tables }: TenantTables, file: TableFile): SpanFile['summary'] {
    const { columns } = tables.get('traces')!;
    return () => summaryOf(this.#options, tenant, file, columns);
  }

  #ofBatch(file: TableFile, rows: RowGroup): SpanGroup {
    const { key } = sourceOf(file);
    const onRead = () => noteRowsRead({ key });
    return spanGroup(key, rows, {
      times: file.times,
      bytes: file.bytes,
      onRead,
    });
  }

  #ofFile(file: TableFile, rows: StoredRows, summary: SpanGroup['summary']): readonly SpanGroup[] {
    const spans = this.#spans.get(rows) ?? rows.groups.map((_, i) => ({ ...this.#spanGroup(file, rows, i), summary }));
    this.#spans.set(rows, spans);
    return spans;
  }

  /** @param matching the rows of one trace, numbered as in the file */
  #spanGroup(file: TableFile, stored: StoredRows, i: number, matching?: RowRange): SpanGroup {
    const [rows, key] = [stored.groups[i]!, groupKey(stored.key, i)];
    const read = { file: stored.key, key };
    return spanGroup(key, rows, {
      ordinal: i,
      times: file.times,
      bytes: bytesOfRows(file, rows.rows),
      fingerprints: async () => (await this.#filters.fingerprints(file))?.[i],
      traceRows: matching && renumbered(rows, matching),
      onRead: () => noteRowsRead(read),
      rowsOfTraces: async (fingerprints: readonly number[]) => {
        const found = await this.#filters.matches(file, fingerprints);
        return found && rangesIn(i, found.flat())?.map((range) => renumbered(rows, range));
      },
    });
  }
}

/** Side files count deleted and hidden rows too. A range that has lost all its rows gets one of another trace. */
function renumbered(rows: RowGroup, range: RowRange): RowRange {
  if (!(rows instanceof RemainingRows)) return range;
  const { from, to } = rows.rangeOf(range);
  return from < to ? { from, to } : { from: Math.max(0, to - 1), to: Math.max(1, to) };
}

const groupKey = (fileKey: string, ordinal: number): string => `${fileKey} ${ordinal}`;

/** The groups that have rows. They count for the running stage of the query. */
function noted(groups: readonly SpanGroup[]): SpanGroup[] {
  const withRows = groups.filter(({ rows }) => rows.rows > 0);
  for (const { onRead } of withRows) onRead?.();
  return withRows;
}

/** The rows that matches have in a row group. Undefined if one of them doesn't say its rows. */
function rangesIn(rowGroup: number, matches: readonly FilterMatch[]): RowRange[] | undefined {
  const ranges = matches.filter(({ rowGroups }) => rowGroups.includes(rowGroup)).map(({ rows }) => rows);
  return ranges.every((range) => range !== undefined) ? ranges : undefined;
}

/** Several traces may have the same fingerprint. */
const hullOf = (ranges: readonly RowRange[]): RowRange => ({
  from: Math.min(...ranges.map(({ from }) => from)),
  to: Math.max(...ranges.map(({ to }) => to)),
});
