// Walks through the hours of a selection. It takes an hour from its cells if these give exactly the result of its
// samples. If windows cut many hours, it takes the segments' pages of samples instead. Other hours come from the data
// files. packages/query/metric-engine/docs/metric-roll-ups.md has the rules.
import type { SeriesSource, Walk } from '@signaldb/promql';
import { hourMs } from '@signaldb/side-files/day-index';
import { contextMs } from '../merge/times.ts';
import type { MetricStore, Times } from '../select/point-groups.ts';
import { CellReader } from './add-cells.ts';
import { SampleReader } from './add-samples.ts';
import { countHours, spanOf, timesOfHours } from './cell.ts';
import { type HourPlan, planHour } from './hour-plan.ts';
import { type DayInContext, inContext, mergedHours, widened } from './merged-hours.ts';
import { PairReader } from './pairs/add-pairs.ts';
import { blocksAround } from './pairs/families.ts';
import { rawTimesOf } from './raw-times.ts';
import { pagesPart } from './samples/pages.ts';
import { pagedHoursMin } from './samples/select-packed.ts';
import { isUsedColumn } from './select-rows.ts';
import { selectDays } from './selected-days.ts';

/** With more raw hours than this for each hour of cells, reading all samples at once is faster. */
const rawHoursPerPlanMax = 4;
/** With longer steps, few of a page's samples are used. */
const pagedStepMsMax = 6 * hourMs;
/** A walk visits a sample once for each of its windows. */
const pagedOverlapMax = 24;
/** If more of a walk's hours need the data files for merging, whole series are faster than pages. */
const mergedHoursPerDayMax = 12;

/**
 * Plans the hours of the days that have segments. An hour that no window touches is in neither result. The plan of an
 * hour is undefined if only pages can serve it.
 */
async function planHours(store: MetricStore, walk: Walk, times: Times) {
  const { windows } = walk;
  const plans = new Map<number, HourPlan | undefined>();
  const rawHours = new Set<number>();
  const days = new Set(store.rollUps!.segments.map(({ baseHour }) => baseHour - (baseHour % 24)));
  for (const firstHour of days)
    for (let hour = firstHour; hour < firstHour + 24; hour++) {
      const { from, to } = windows.stepsWith(hour * hourMs, (hour + 1) * hourMs - 1);
      if (from < to) plans.set(hour, planHour(windows, hour));
    }
  const [firstHour, lastHour] = [Math.min(...days), Math.max(...days) + 23];
  // Only segments can show that no stream of a neighbouring hour has to be merged with those of this one.
  for (const { startMs, endMs } of plans.size > 0 ? await rawTimesOf(store, walk.matchers, times) : [])
    for (
      let hour = Math.max(firstHour, Math.floor((startMs - contextMs) / hourMs));
      hour <= Math.min(lastHour, (endMs + contextMs) / hourMs);
      hour++
    )
      if (plans.delete(hour)) rawHours.add(hour);
  const cutHours = [...plans.keys()].filter((hour) => !plans.get(hour));
  const usesPages =
    cutHours.length >= pagedHoursMin && windows.ends.stepMs <= pagedStepMsMax && windows.overlap <= pagedOverlapMax;
  for (const hour of usesPages ? [] : cutHours) {
    plans.delete(hour);
    rawHours.add(hour);
  }
  return { plans, rawHours, usesPages };
}

/** Adds some hours of a day from pages. Merging replicas also needs the hours between and around them. */
function addPages(samples: SampleReader, days: DayInContext, hours: number, hasPairs: boolean): Promise<void> {
  const times = timesOfHours(hours, days[1].firstHour);
  return samples.addPages(blocksAround(days, hasPairs ? widened(spanOf(hours << 1)) : hours << 1), () => times);
}

/**
 * See `SeriesSource.walk`.
 * @param select reads the samples of the same store
 * @throws DamagedSegment
 */
export async function walkHours(store: MetricStore, walk: Walk, select: SeriesSource['select']): Promise<boolean> {
  const { windows, matchers } = walk;
  const times = { startMs: walk.startMs - hourMs, endMs: walk.endMs + hourMs };
  const planned = store.rollUps && (await planHours(store, walk, times));
  const usesSegments =
    planned && planned.plans.size > 0 && rawHoursPerPlanMax * planned.plans.size >= planned.rawHours.size;
  if (!usesSegments && !walk.isPreferred) return false;
  const samples = new SampleReader(store, select, walk);
  let nextMs = walk.startMs;
  if (usesSegments) {
    const cells = new CellReader(store, walk, planned.plans);
    const ofPages = (part: string): boolean => part === pagesPart || isUsedColumn(store, walk.usedLabels, part);
    const willFetch = planned.usesPages ? ofPages : cells.needs;
    const request = { ...times, matchers, usesSiblings: windows.usesStale, willFetch };
    const pairs = new PairReader(store, cells, samples);
    let mergedHoursLeft = 0;
    for await (const days of inContext(selectDays(store, request))) {
      const [, day] = days;
      if (!day.blocks.every(({ hasOnlyFloats }) => hasOnlyFloats)) return false;
      const { merged, changes, hasPairs } = mergedHours(days);
      mergedHoursLeft += mergedHoursPerDayMax - countHours(merged);
      if (planned.usesPages && !walk.isPreferred && mergedHoursLeft < 0) return false;
      const isRaw = (hour: number) => planned.rawHours.has(day.firstHour + hour) || (merged & (1 << hour)) !== 0;
      for (let from = 0, to = 1; from < 24; from = to++) {
        if (isRaw(from)) continue;
        while (to < 24 && !isRaw(to) && (changes & (1 << to)) === 0) to++;
        if (!(await samples.add({ startMs: nextMs, endMs: (day.firstHour + from) * hourMs - 1 }))) return false;
        let touched = 0;
        for (let hour = from; hour < to; hour++) if (planned.plans.has(day.firstHour + hour)) touched |= 1 << hour;
        if (touched !== 0 && planned.usesPages) await addPages(samples, days, touched, hasPairs);
        else if (touched !== 0)
          await (hasPairs ? pairs.add(days, { from, to }, touched) : cells.add(day, { from, to }));
        nextMs = (day.firstHour + to) * hourMs;
        windows.advance(nextMs - 1);
      }
    }
  }
  if (!(await samples.add({ startMs: nextMs, endMs: walk.endMs }))) return false;
  windows.advance(Infinity);
  return true;
}
