// The series that some selected rows of segments give, over any number of days. Their packed cells are read in batches of
// whole families, and merged by the code that merges the streams of data files.
import { PairIndex } from '@signaldb/hash';
import { isBoundName, type Labels, plainBound, type Selection, type StoredSeries } from '@signaldb/promql';
import { rowsByKey } from '@signaldb/query-kit';
import { hourMs } from '@signaldb/side-files/day-index';
import { mergeFamilies, mixedSenders, type Part } from '../../merge/merge-family.ts';
import { orderOf, sortSamples } from '../../merge/merge-samples.ts';
import { tooManySamples } from '../../select/plan.ts';
import type { MetricStore } from '../../select/point-groups.ts';
import { countHours, spanOf } from '../cell.ts';
import { labelOfColumn } from '../segment.ts';
import { isUsedColumn, labelSetsIn } from '../select-rows.ts';
import type { SelectedRows } from '../selected-days.ts';
import { visitPages } from './fetch-pages.ts';
import { SampleUnpacker } from './packed-samples.ts';
import { pagesPart } from './pages.ts';

/** The selected rows of a block, and the hours of its day that are read. */
export interface WantedRows {
  readonly rows: SelectedRows;
  readonly firstHour: number;
  readonly hours: number;
  /** If set, each row is read only in the hours at its position. */
  readonly limits?: readonly (number | undefined)[] | undefined;
}

/** A row of a batch. */
interface Member {
  readonly block: WantedRows;
  readonly position: number;
  readonly series: number;
  readonly hours: number;
  /** Its packed cells, from the first wanted one to the last. */
  cells: Uint8Array;
}

interface Batch {
  readonly families: Member[][];
  readonly labels: Map<number, Labels>;
  /** The family at which the next batch begins. */
  readonly end: number;
  readonly bytesPerCell: number;
}

/** The estimate for the first batch. An hour of a usual series takes a tenth of it, and a sample each second 14 times as much. */
const firstBytesPerCell = 2048;
const noCells: Uint8Array = Buffer.alloc(0);
const noRows = new Uint32Array(0);

const hoursOf = ({ rows, hours, limits }: WantedRows, position: number): number =>
  rows.hours[position]! & rows.validHours & hours & (limits ? (limits[position] ?? 0) : -1);

const replicaOf = ({ block: { rows }, position }: Member): string =>
  rows.replicas?.names[rows.replicas.numbers[position]!] ?? '';

const senderOf = ({ block: { rows }, position }: Member): number => (rows.senders?.hashes ?? rows.hidden)[position]!;

function isOneStream(members: readonly Member[]): boolean {
  const first = members[0]!;
  const { table } = first.block.rows;
  return members.every(
    (one) => one.series === first.series && senderOf(one) === senderOf(first) && one.block.rows.table === table,
  );
}

/** Whether each row's hours follow those of the row before. */
const areInOrder = (members: readonly Member[]): boolean =>
  members.every(({ block, hours }, i) => {
    const before = members[i - 1];
    return !before || before.block.firstHour < block.firstHour || before.hours < (hours & -hours);
  });

const isPlain = (labels: Labels): boolean =>
  labels.every((name, i) => i % 2 === 1 || !isBoundName(name) || plainBound(labels[i + 1]!) === labels[i + 1]);

/** Of two spellings of a series' labels, the plain one counts. */
export const plainerOf = (known: Labels | undefined, other: Labels): Labels =>
  known && (isPlain(known) || !isPlain(other)) ? known : other;

/** Serves one selection. */
export class PackedSeries {
  /** Numbers the series by their hashes, in the order of their first rows. */
  readonly numbers = new PairIndex();
  readonly #store: MetricStore;
  readonly #selection: Selection;
  readonly #blocks: readonly WantedRows[];
  /** For each row with wanted cells: its block, its position there, and its series. */
  readonly #rows: Int32Array;
  /** The rows by the first series of their family. */
  readonly #families: ReturnType<typeof rowsByKey>;
  readonly #unpackers: SampleUnpacker[] = [];

  /**
   * @param blocks in the order of their days
   * @param isWanted chooses series by the high half of their hash. It must not divide a family
   */
  constructor(
    store: MetricStore,
    selection: Selection,
    blocks: readonly WantedRows[],
    isWanted = (_high: number) => true,
  ) {
    [this.#store, this.#selection, this.#blocks] = [store, selection, blocks];
    const capacity = blocks.reduce((sum, { rows }) => sum + rows.hours.length, 0);
    this.#rows = new Int32Array(3 * capacity);
    const parents = new Int32Array(capacity).map((_, i) => i);
    const rootOf = (series: number): number => {
      let root = series;
      while (parents[root] !== root) root = parents[root]!;
      parents[series] = root;
      return root;
    };
    const [siblingNumbers, firstSiblings] = [new PairIndex(), [] as number[]];
    let count = 0;
    for (const [number, block] of blocks.entries()) {
      const { low, high, siblings } = block.rows;
      for (let position = 0; position < low.length; position++) {
        if (hoursOf(block, position) === 0 || !isWanted(high[position]!)) continue;
        const series = this.numbers.numberOf(low[position]!, high[position]!);
        this.#rows[3 * count] = number;
        this.#rows[3 * count + 1] = position;
        this.#rows[3 * count++ + 2] = series;
        if (!siblings || (siblings.low[position] === 0 && siblings.high[position] === 0)) continue;
        const sibling = siblingNumbers.numberOf(siblings.low[position]!, siblings.high[position]!);
        firstSiblings[sibling] ??= series;
        const roots = [rootOf(series), rootOf(firstSiblings[sibling])];
        for (const root of roots) parents[root] = Math.min(...roots);
      }
    }
    const roots = new Uint32Array(count).map((_, row) => rootOf(this.#rows[3 * row + 2]!));
    this.#families = rowsByKey(roots, this.numbers.size);
  }

  /** Yields each series with its number. Use or copy a series before asking for the next. @throws DamagedSegment */
  async *read(): AsyncGenerator<readonly [number, StoredSeries]> {
    const count = this.#families.starts.length - 1;
    const pause = () => this.#store.slice.pause();
    let next = count > 0 ? this.#readBatch(0, firstBytesPerCell) : undefined;
    while (next) {
      const { families, labels, end, bytesPerCell }: Batch = await next;
      next = end < count ? this.#readBatch(end, bytesPerCell) : undefined;
      // Avoids an unhandled rejection if the query ends first. Otherwise `await next` throws the error.
      next?.catch(() => {});
      for (const members of families) {
        const { series } = members[0]!;
        if (isOneStream(members)) yield [series, this.#unpack(members, labels.get(series)!, 0)];
        else
          for (const merged of await mergeFamilies(this.#partsOf(members, labels), this.#selection, pause))
            yield [members.find((one) => labels.get(one.series) === merged.labels)!.series, merged];
        await pause();
      }
    }
  }

  /** Reads families from `first` on. They take about a byte for each sample that the query may hold. */
  async #readBatch(first: number, bytesPerCell: number): Promise<Batch> {
    const { samplesMax } = this.#store;
    const { rows: order, starts } = this.#families;
    const families: Member[][] = [];
    const byBlock = new Map<SelectedRows, Member[]>();
    const firstMembers = new Map<number, Member>();
    let [end, cells, bytes] = [first, 0, 0];
    for (; end < starts.length - 1 && cells * bytesPerCell < samplesMax; end++) {
      const members: Member[] = [];
      for (let i = starts[end]!; i < starts[end + 1]!; i++) {
        const at = 3 * order[i]!;
        const block = this.#blocks[this.#rows[at]!]!;
        const position = this.#rows[at + 1]!;
        const member = {
          block,
          position,
          series: this.#rows[at + 2]!,
          hours: hoursOf(block, position),
          cells: noCells,
        };
        members.push(member);
        const { rows } = block;
        if (!byBlock.has(rows)) byBlock.set(rows, new Array(rows.hours.length));
        byBlock.get(rows)![member.position] = member;
        if (!firstMembers.has(member.series)) firstMembers.set(member.series, member);
        cells += countHours(member.hours);
      }
      if (members.length > 0) families.push(members);
    }
    const labels = new Map<number, Labels>();
    const withFirsts = new Set(Array.from(firstMembers.values(), ({ block }) => block.rows));
    const isUsed = (part: string): boolean => isUsedColumn(this.#store, this.#store.usedLabels, part);
    const hasBounds = ({ block }: SelectedRows): boolean =>
      block.columns.some((column) => isUsed(column) && isBoundName(labelOfColumn(column)!));
    await visitPages(this.#store, [...byBlock.keys()], {
      needs: (part, rows) => part === pagesPart || (isUsed(part) && (withFirsts.has(rows) || hasBounds(rows))),
      hoursOf: (rows, position) => byBlock.get(rows)![position]?.hours ?? 0,
      visitorOf: (rows) => {
        const isRespelled = hasBounds(rows);
        const named =
          withFirsts.has(rows) || isRespelled ? labelSetsIn(this.#store, rows.block, noRows, isUsed) : undefined;
        return (page, position, hours) => {
          const member = byBlock.get(rows)![position]!;
          member.cells = page.copyCells(rows.firstCells[position]!, rows.hours[position]!, hours);
          bytes += member.cells.length;
          if (bytes > 16 * samplesMax) throw tooManySamples(samplesMax);
          if (isRespelled || firstMembers.get(member.series) === member)
            labels.set(member.series, plainerOf(labels.get(member.series), named!.labelsOf(rows.rows[position]!)));
        };
      },
    });
    return { families, labels, end, bytesPerCell: Math.max(bytes / Math.max(1, cells), bytesPerCell / 4) };
  }

  /** Unpacks the rows of one stream. Each number has its own memory, which its next stream overwrites. */
  #unpack(own: readonly Member[], labels: Labels, number: number): StoredSeries {
    this.#unpackers[number] ??= new SampleUnpacker();
    const unpacker = this.#unpackers[number];
    for (const { block, position, hours, cells } of own)
      unpacker.addCells(cells, block.rows.hours[position]! & spanOf(hours), hours, block.firstHour * hourMs);
    const copy = unpacker.take(labels);
    if (copy.values.length > 2 * this.#store.samplesMax) throw tooManySamples(this.#store.samplesMax);
    const onConflict = (): void => this.#selection.warn(mixedSenders(labels));
    if (copy.isMixed) onConflict();
    const sorted = areInOrder(own) ? copy : sortSamples(copy, orderOf(copy.timesMs), onConflict);
    const startMs = own[0]!.block.rows.senders?.startsMs[own[0]!.position] ?? 0;
    return startMs > 0 ? { ...sorted, startsMs: [startMs] } : sorted;
  }

  /** Unpacks each stream of a family. A stream has a row in each of its segments. */
  #partsOf(members: readonly Member[], labels: ReadonlyMap<number, Labels>): Part[] {
    const bySeries = Map.groupBy(members, ({ series }) => series);
    const streams = Map.groupBy(members, (one) => `${one.series} ${senderOf(one)} ${one.block.rows.table}`);
    // The streams that one replica of remote write has of a series differ only in their tables.
    const sendersOf = (series: number, replica: string): number =>
      new Set(
        bySeries.get(series)!.flatMap((one) => (replicaOf(one) === replica ? one.block.rows.hidden[one.position] : [])),
      ).size;
    let samples = 0;
    return [...streams.values()].map((own, i): Part => {
      const { block, position, series } = own[0]!;
      const unpacked = this.#unpack(own, labels.get(series)!, i);
      samples += unpacked.values.length;
      if (samples > 2 * this.#store.samplesMax) throw tooManySamples(this.#store.samplesMax);
      const { siblings, senders } = block.rows;
      const [replica, origin] = [replicaOf(own[0]!), senders?.origins[position] ?? 0];
      return {
        series: unpacked,
        addsUp: origin !== 0,
        stream: {
          selected: { metric: { isDelta: !!unpacked.deltaStartsMs, isVerbatim: sendersOf(series, replica) === 1 } },
          replica,
          origin,
          siblings: siblings?.low[position] || siblings?.high[position] || undefined,
        },
      };
    });
  }
}
