// Keeps the roll-ups in a table's day index up to date. packages/storage/side-files/docs/day-index.md has the reasons.

import { columnRevisionOf, currentSnapshot } from '@signaldb/iceberg';
import { allowsLateRows, hourMs, hoursOfSegment, type RollUpSegment } from '@signaldb/side-files/day-index';
import { rootNameOf } from '@signaldb/side-files/trace-index';
import { wantedProperty, wantedSinceMs } from '@signaldb/tables';
import { type BuiltRollUp, rollUpKinds } from '../../side-files/roll-up-kinds.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { commitRoot, IndexState, mayHaveIndex, openIndex, tableFilesMin, updateMsMax } from './index-state.ts';
import { lateFilesOf } from './late-files.ts';
import {
  type DayPlan,
  HourHistory,
  isOutdated,
  type LiveRollUp,
  nextMerge,
  type Pace,
  planDays,
  type WantedHours,
} from './plan-roll-ups.ts';
import { NoRoomError, RollUpWriter } from './roll-up-writer.ts';

/** What is remembered about a table's roll-ups between two updates, by kind. */
export type RollUpHistories = Map<string, HourHistory>;

/** One visit of a table. */
export interface RollUpVisit {
  readonly context: MaintenanceContext;
  readonly table: MaintainedTable;
  readonly notes: IndexState;
  readonly histories: RollUpHistories;
  /** Whether an operator has asked for it. It then waits only for an hour's end. */
  readonly isManual: boolean;
  /** See `Pace`. */
  readonly isCompacting?: boolean;
  /** Set if writers divide the table. Says whether this one builds an hour, or merges a day, of Unix time. */
  readonly isOwn?: ((partition: number) => boolean) | undefined;
  /** Gets the number of hours that ended over an hour ago and still wait for a roll-up, also after a failure. */
  readonly onMissing?: (hours: number) => void;
}

interface Day extends DayPlan {
  readonly kind: BuiltRollUp;
  readonly history: HourHistory;
  /** Whether this writer merges its segments. */
  readonly isOwn: boolean;
}

/** `true` gives a small table roll-ups too, and `false` removes those of any table. */
const property = wantedProperty('rollUps');
/** A table with so many rows gets roll-ups, however few its files are. */
export const tableRowsMin = 2_000_000;
/** A new root is committed when queries would have to read the manifests of this many files. */
const relistedMin = 256;

function hasRollUps(table: MaintainedTable): boolean {
  const { metadata } = table.state;
  if (!mayHaveIndex(table)) return false;
  if (rootNameOf(metadata.properties) !== undefined || metadata.properties[property] === 'true') return true;
  const summary = currentSnapshot(metadata)?.summary;
  const isLarge =
    Number(summary?.['total-data-files']) >= tableFilesMin || Number(summary?.['total-records']) >= tableRowsMin;
  return isLarge && kindsOf(table).length > 0;
}

const kindsOf = ({ name, state }: MaintainedTable): BuiltRollUp[] =>
  state.metadata.properties[property] === 'false' ? [] : rollUpKinds.filter(({ tables }) => tables.includes(name));

/** The segments that were built with the table's present columns. */
function currentSegments({ state }: MaintainedTable, { rollUps }: IndexState): RollUpSegment[] {
  const revision = columnRevisionOf(state.metadata);
  return rollUps.filter((segment) => segment.revision === revision);
}

/** The days of all kinds, newest first. */
async function planTable(visit: RollUpVisit): Promise<Day[]> {
  const { context, table, notes, histories, isManual, isOwn = () => true } = visit;
  await openIndex(context, table, notes, isManual);
  const [files, segments] = [[...notes.manifests.values()].flat(), currentSegments(table, notes)];
  const days = kindsOf(table).flatMap((kind) => {
    const history = histories.get(kind.name) ?? new HourHistory();
    histories.set(kind.name, history);
    const stored = segments.filter((segment) => segment.kind === kind.name);
    const own = planDays(kind, files, stored);
    history.keepOnly(own);
    const sinceMs = kind.wantedAs ? wantedSinceMs(table.state.metadata.properties, kind.wantedAs) : 0;
    return own.map((plan) => {
      const isWanted = ({ hours }: WantedHours): boolean =>
        (hours.at(-1)! + 1) * hourMs > sinceMs && isOwn(hours.length > 1 ? plan.day : hours[0]!);
      return { ...plan, missing: plan.missing.filter(isWanted), kind, history, isOwn: isOwn(plan.day) };
    });
  });
  return days.sort((a, b) => b.day - a.day);
}

/** Finds the files that are read beside roll-ups. See `lateFilesOf`. */
export async function findLateFiles(
  context: MaintenanceContext,
  table: MaintainedTable,
  notes: IndexState,
): Promise<Map<string, string>> {
  const kinds = kindsOf(table).filter(allowsLateRows);
  if (rootNameOf(table.state.metadata.properties) === undefined || kinds.length === 0) return new Map();
  await openIndex(context, table, notes, false);
  return lateFilesOf(notes, kinds, currentSegments(table, notes));
}

/** Returns the number of past hours that lack a roll-up. */
export async function countMissingHours(context: MaintenanceContext, table: MaintainedTable): Promise<number> {
  if (!hasRollUps(table)) return 0;
  const days = await planTable({ context, table, notes: new IndexState(), histories: new Map(), isManual: true });
  const missing = days.flatMap((day) => day.missing.flatMap(({ hours }) => hours));
  return new Set(missing.filter((hour) => (hour + 1) * hourMs <= context.now())).size;
}

/**
 * Rolls up hours and merges segments for a limited time. Returns when there is more to do, which may be never, and
 * whether an hour waits after a failure.
 * @throws ObjectStoreError, CatalogError, NoRoomError
 */
export async function updateRollUps(
  visit: RollUpVisit,
): Promise<{ readonly dueInMs: number; readonly hasFailed: boolean }> {
  const { context, table, isManual, isCompacting = false } = visit;
  if (!hasRollUps(table)) return { dueInMs: Number.POSITIVE_INFINITY, hasFailed: false };
  const days = await planTable(visit);
  const pace = { nowMs: context.now(), roundMs: isManual ? 0 : context.config.maintenanceIntervalMs, isCompacting };
  const untilMs = performance.now() + updateMsMax;
  // One day's failure neither stops the others nor discards their work.
  const errors: unknown[] = [];
  for (const day of days) {
    await updateDay(visit, day, pace, untilMs).catch((error) => errors.push(error));
    context.stopping.throwIfAborted();
  }
  const waiting = days.flatMap(({ missing, history }) =>
    missing.filter((one) => !one.isCovered && history.buildTimeMs(one, pace) < Infinity).flatMap(({ hours }) => hours),
  );
  visit.onMissing?.(new Set(waiting.filter((hour) => (hour + 2) * hourMs <= pace.nowMs)).size);
  await publish(visit, days);
  if (errors.length > 0) throw errors[0];
  const dueMsOf = (day: Day): number =>
    Math.min(
      day.isOwn ? nextMerge(day, pace).atMs : Infinity,
      ...day.missing.map((hours) => day.history.buildTimeMs(hours, pace)),
    );
  const hasFailed = days.some(({ missing, history }) => missing.some((hours) => history.hasFailed(hours)));
  return { dueInMs: Math.min(...days.map(dueMsOf)) - pace.nowMs, hasFailed };
}

/** Changes the day's plan to the state after the work. */
async function updateDay(visit: RollUpVisit, day: Day, pace: Pace, untilMs: number): Promise<void> {
  const { kind, history, missing, live } = day;
  const due = missing
    .filter((hours) => history.buildTimeMs(hours, pace) <= pace.nowMs)
    .filter(({ hours }, i, all) => hours[0] !== all[i - 1]?.hours[0]);
  if (due.length > 0 && performance.now() < untilMs) {
    await using writer = new RollUpWriter(visit.context, visit.table, kind);
    const files = [...visit.notes.manifests.values()].flat();
    const tried: typeof due = [];
    try {
      while (due.length > 0 && performance.now() < untilMs) {
        history.noteBuild(due[0]!, 'failed', pace);
        await writer.addHours(
          due[0]!,
          files.filter(({ id }) => !due[0]!.leftOut?.has(id)),
        );
        tried.push(due.shift()!);
      }
    } finally {
      const added = asLive(await writer.finish());
      const isBuilt = (hour: number): boolean => added[0]?.hours.includes(hour) ?? false;
      const others = live.map(({ segment, hours }) => ({ segment, hours: hours.filter((hour) => !isBuilt(hour)) }));
      live.splice(0, live.length, ...others.filter(({ hours }) => hours.length > 0), ...added);
      for (const one of tried) history.noteBuild(one, isBuilt(one.hours[0]!) ? 'built' : 'declined', pace);
      missing.splice(0, missing.length, ...missing.filter((one) => !tried.includes(one) && !isBuilt(one.hours[0]!)));
    }
  }
  if (day.isOwn && due.length === 0 && performance.now() < untilMs)
    await mergeNext(day, pace, (inputs) => merge(visit, day, inputs));
}

/**
 * Runs the merge that is due. If the disk has no room for it, a smaller one or the rewrite of an outdated segment runs.
 * @throws NoRoomError also then, so that the operator is warned
 */
export async function mergeNext(
  day: DayPlan,
  pace: Pace,
  run: (inputs: readonly LiveRollUp[]) => Promise<void>,
): Promise<void> {
  const { inputs, atMs } = nextMerge(day, pace);
  try {
    if (atMs <= pace.nowMs) await run(inputs);
  } catch (error) {
    const bytesMax = inputs.reduce((sum, { segment }) => sum + segment.bytes, 0) - 1;
    if (error instanceof NoRoomError && inputs.length > 1) await mergeNext({ ...day, bytesMax }, pace, run);
    throw error;
  }
}

const asLive = (segment: RollUpSegment | undefined): LiveRollUp[] =>
  segment ? [{ segment, hours: hoursOfSegment(segment) }] : [];

/** If the segments can't be merged, they are dropped, and a later update builds their hours again. */
async function merge({ context, table, notes }: RollUpVisit, day: Day, inputs: readonly LiveRollUp[]): Promise<void> {
  await using writer = new RollUpWriter(context, table, day.kind);
  replace(day, inputs, asLive(await writer.merge(inputs)));
  await writer.stored.discard(
    inputs.map(({ segment }) => segment).filter((segment) => !notes.rollUps.includes(segment)),
  );
}

function replace({ live }: Day, inputs: readonly LiveRollUp[], merged: readonly LiveRollUp[]): void {
  live.splice(0, live.length, ...live.filter((one) => !inputs.includes(one)), ...merged);
}

async function publish({ context, table, notes }: RollUpVisit, days: readonly Day[]): Promise<void> {
  const rollUps = days.flatMap(({ live }) => live.map(({ segment }) => segment));
  const listed = new Set(notes.root?.rollUps);
  const relisted = [...notes.manifests].flatMap(([id, files]) => (notes.root?.hours?.[id] ? [] : files));
  const isSame = rollUps.length === listed.size && rollUps.every((segment) => listed.has(segment));
  const isStale = relisted.length >= relistedMin || notes.root?.location === undefined;
  if (!isSame || (rollUps.length > 0 && isStale)) await commitRoot(context, table, notes, { rollUps });
}

/** Commits a root whose roll-ups have nothing of files that have left the table. */
export async function purgeRollUps(
  context: MaintenanceContext,
  table: MaintainedTable,
  notes: IndexState,
): Promise<void> {
  const visit = { context, table, notes, histories: new Map(), isManual: true };
  const days = await planTable(visit);
  for (const day of days)
    for (const one of day.live.filter(isOutdated))
      await merge(visit, day, [one]).catch((error) =>
        error instanceof NoRoomError ? replace(day, [one], []) : Promise.reject(error),
      );
  await publish(visit, days);
}
