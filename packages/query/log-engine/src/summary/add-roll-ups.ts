// Takes lines and bytes from the roll-ups of whole hours, and finds the hours that lack a query's streams.
import { namesInFilter } from '@signaldb/logql';
import { isDecidedByStreams } from '../select/filters/search-clauses.ts';
import {
  type AddRollUp,
  type BlockSelection,
  type LogRollUp,
  maskOf,
  namesOf,
  otherNameTest,
  type RollUpReader,
  type RollUpUnit,
  selectBlocks,
  slotsPerHour,
} from '../select/log-roll-up.ts';
import { unitsNs } from '../select/log-summary.ts';
import type { Plan } from '../select/plan.ts';
import type { Run } from '../select/run.ts';
import { addCells, levelsOf } from './add-lines.ts';
import { bucketsOf, readsLevels, type SummaryQuery, summarizedNames } from './add-summaries.ts';
import { Adders } from './adders.ts';

/** Cells of this stored size aren't fetched ahead, because a query opens many roll-ups at once. */
const largeBytesMin = 1 << 20;

/** Undefined if the query needs lines. */
export function rollUpReader(query: SummaryQuery, run: Run): RollUpReader | undefined {
  const names = summarizedNames(query);
  if (!names) return undefined;
  const { plan, needsBytes = true, list } = query;
  const readsLabel = (name: string): boolean => names.has(name) || query.readsStreamLabel?.(name) === true;
  const adders = new Adders(query);

  async function openCells(rollUp: LogRollUp, selected: BlockSelection[], needsLevels: boolean): Promise<AddRollUp> {
    const { summary, baseHour, hours } = rollUp;
    const unit = hours.every((hour) => bucketsOfHour(hour, 'hours', query)) ? 'hours' : 'five minutes';
    const buckets = new Int32Array(24 * slotsPerHour[unit]).fill(-1);
    for (const hour of hours) buckets.set(bucketsOfHour(hour, unit, query)!, (hour - baseHour) * slotsPerHour[unit]);
    const blocks = selected.map(({ block }) => block);
    const read = () =>
      Promise.all([summary.read(unit, blocks), summary.read(`${unit} bytes`, needsBytes ? blocks : [])]);
    const fetched = blocks.reduce((sum, { parts }) => sum + parts[unit]![1], 0) < largeBytesMin && (await read());
    return async () => {
      const [counts, sizes] = fetched || (await read());
      if (!counts || !sizes) return false;
      for (const [i, selection] of selected.entries()) {
        const cells = { numbers: (name: string) => (name === 'bytes' ? sizes : counts)[i]!.numbers(name) };
        const own = { ...selection, group: rollUp, needsBytes, needsLevels };
        run.stats.groupsRead++;
        run.stats.lines += addCells(own, cells, buckets, adders.of(selection));
        await run.pause();
      }
      return true;
    };
  }

  return {
    isWanted(hour) {
      const ofHour = bucketsOfHour(hour, 'hours', query);
      return Boolean(
        list ? ofHour?.every((bucket) => bucket >= 0) : (ofHour ?? bucketsOfHour(hour, 'five minutes', query)),
      );
    },
    async open(rollUp) {
      if ([...names].some(otherNameTest(rollUp))) return undefined;
      const selected = await selectBlocks(rollUp, plan.conditions, readsLabel);
      if (!selected?.every((one) => plan.clauses.every((clause) => isDecidedByStreams(clause, one)))) return undefined;
      const needsLevels = readsLevels(names) || namesOf(rollUp, 'grouped').some((name) => names.has(name));
      if (!list || needsLevels) return openCells(rollUp, selected, needsLevels);
      const mask = maskOf(rollUp);
      return async () => {
        for (const { table, streams } of selected) {
          const hours = table.part.numbers('streamHours');
          list.addStreams(
            table,
            streams.filter((stream) => hours[stream]! & mask),
          );
          await run.pause();
        }
        return true;
      };
    },
  };
}

/** The bucket of each slot of an hour. Undefined if a slot isn't within one bucket. */
function bucketsOfHour(hour: number, unit: RollUpUnit, query: SummaryQuery): Int32Array | undefined {
  const min = BigInt(hour) * unitsNs.hours;
  return bucketsOf(
    { min, max: min + unitsNs.hours - 1n },
    min,
    (2n * unitsNs.hours) / BigInt(slotsPerHour[unit]),
    query,
  );
}

/** Returns the hours in which no permitted line meets a plan's conditions on stream labels and levels. */
export async function hoursWithoutLines(rollUp: LogRollUp, plan: Plan): Promise<number[]> {
  const isOther = otherNameTest(rollUp);
  const conditions = plan.conditions.filter((one) => !namesInFilter(one).some(isOther));
  const names = new Set(conditions.flatMap(namesInFilter));
  const selected = await selectBlocks(rollUp, conditions, (name) => names.has(name));
  if (!selected) return [];
  const adders = new Adders({ names: [], open: () => () => {} });
  let empty = maskOf(rollUp);
  for (const selection of selected) {
    if (empty === 0) break;
    const { part } = selection.table;
    const [streams, hours, levels] = [part.numbers('streamNumbers'), part.numbers('groupHours'), levelsOf(part)];
    const [isSelected, adderOf] = [new Set(selection.streams), adders.of(selection)];
    for (let group = 0; group < streams.length; group++) {
      if (!(hours[group]! & empty) || !isSelected.has(streams[group]!)) continue;
      if (adderOf(streams[group]!, levels.texts[levels.codes[group]!])) empty &= ~hours[group]!;
    }
  }
  return rollUp.hours.filter((hour) => empty & (1 << (hour - rollUp.baseHour)));
}
