// Adds hours in which series have several replicas. Their pages are merged as raw samples are, except for the hours
// that the first replica's cells serve. packages/query/metric-engine/docs/metric-roll-ups.md has the reasons.
import { PairIndex } from '@signaldb/hash';
import type { MetricStore, Times } from '../../select/point-groups.ts';
import type { CellReader } from '../add-cells.ts';
import type { SampleReader } from '../add-samples.ts';
import { spanOf, timesOfHours } from '../cell.ts';
import type { Piece } from '../join-cells.ts';
import { type DayInContext, widened } from '../merged-hours.ts';
import type { SelectedRows } from '../selected-days.ts';
import { Coverage } from './coverage.ts';
import { blocksAround, type Family, familiesOf, type Member, ofDay } from './families.ts';

/** Masks of hours for some of the selected rows. */
class HoursByRow extends Map<SelectedRows, number[]> {
  setOf({ rows, position }: Member, hours: number): void {
    if (!this.has(rows)) this.set(rows, new Array(rows.hours.length));
    this.get(rows)![position] = hours;
  }
}

/** Serves one walk. */
export class PairReader {
  readonly #cells: CellReader;
  readonly #samples: SampleReader;
  readonly #coverage: Coverage;

  constructor(store: MetricStore, cells: CellReader, samples: SampleReader) {
    [this.#cells, this.#samples] = [cells, samples];
    this.#coverage = new Coverage(store);
  }

  /** @param touched the hours of the piece that windows touch */
  async add(days: DayInContext, piece: Piece, touched: number): Promise<void> {
    const wanted = touched << 1;
    const families = familiesOf(days, widened(spanOf(wanted)));
    await this.#coverage.find(families, spanOf(wanted));
    const plain = new HoursByRow();
    for (const { members, plain: hours } of families)
      for (const member of members) plain.setOf(member, member.replica === members[0]!.replica ? ofDay(hours, 0) : 0);
    // Each series gets its hours in the order of time.
    await this.#merge(days, families, ({ plain: hours }) => wanted & ((hours & -hours) - 1));
    await this.#cells.add(days[1], piece, (rows) => plain.get(rows));
    await this.#merge(days, families, ({ plain: hours }) => (hours && wanted & -(hours & -hours)) & ~hours);
  }

  async #merge(days: DayInContext, families: readonly Family[], hoursOf: (family: Family) => number): Promise<void> {
    const limits = new HoursByRow();
    const [numbers, times] = [new PairIndex(), [] as Times[]];
    for (const family of families) {
      const hours = spanOf(hoursOf(family) & family.members.reduce((all, { hours }) => all | hours, 0));
      if (hours === 0) continue;
      for (const member of family.members) limits.setOf(member, ofDay(widened(hours), member.day));
      const { rows, position } = family.members[0]!;
      times[numbers.numberOf(rows.low[position]!, rows.high[position]!)] = timesOfHours(hours, days[1].firstHour - 1);
    }
    const blocks = blocksAround(days, -1)
      .filter(({ rows }) => limits.has(rows))
      .map((block) => ({ ...block, limits: limits.get(block.rows) }));
    await this.#samples.addPages(blocks, (low, high) => times[numbers.numberOf(low, high)]!);
  }
}
