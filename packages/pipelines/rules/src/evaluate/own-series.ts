// When a group is evaluated, and which series are its own. The times of its samples tell them from those of others.
import { hash } from 'node:crypto';
import { type Labels, labelValue, withLabel } from '@signaldb/promql';
import { ownerLabel } from '@signaldb/query-kit/policy';
import type { Rule, RuleGroup } from '../files/rule-group.ts';
import { keyOf } from './alerts.ts';
import type { RuleStorage } from './storage.ts';

/** A group with its place in the interval. */
export interface ScheduledGroup extends RuleGroup {
  readonly phaseMs: number;
}

/** A hash spreads the groups over their interval. */
export function scheduled(group: RuleGroup, namespace: string): ScheduledGroup {
  const phaseMs = Number.parseInt(hash('sha256', `${namespace}\0${group.name}`).slice(0, 12), 16) % group.intervalMs;
  return { ...group, phaseMs };
}

/** The first time of an evaluation after `timeMs`. */
export const nextTimeMs = ({ intervalMs, phaseMs }: ScheduledGroup, timeMs: number): number =>
  (Math.floor((timeMs - phaseMs) / intervalMs) + 1) * intervalMs + phaseMs;

/** The series of a metric whose last sample up to an evaluation is from this group, with the time of its evaluation. */
export async function ownSeries(
  group: ScheduledGroup,
  metric: string,
  timeMs: number,
  storage: RuleStorage,
): Promise<{ labels: Labels; evaluatedAtMs: number }[]> {
  // Only with this matcher do a team's series have its label, which their stale markers need.
  const ofOwner = group.owner ? `, ${ownerLabel}=${JSON.stringify(group.owner)}` : '';
  const expr = `timestamp({__name__=${JSON.stringify(metric)}${ofOwner}})`;
  const samples = await storage.query({ language: 'promql', expr, rangeMs: 0, timeMs: timeMs - group.queryOffsetMs });
  return samples.flatMap(({ labels, value }) => {
    const evaluatedAtMs = Math.round((value as number) * 1000) + group.queryOffsetMs;
    const isOwn = nextTimeMs(group, evaluatedAtMs - 1) === evaluatedAtMs;
    return isOwn ? [{ labels: withLabel(labels, '__name__', metric), evaluatedAtMs }] : [];
  });
}

/** The series of a recording rule that an earlier evaluator has left, by `keyOf` their labels. */
export async function leftSeries(group: ScheduledGroup, rule: Rule, timeMs: number, storage: RuleStorage) {
  const later = group.rules.slice(group.rules.indexOf(rule) + 1).filter(({ name }) => name === rule.name);
  const fits = ({ labels }: Rule, series: Labels) =>
    Object.entries(labels).every(([name, value]) => labelValue(series, name) === value);
  // Of several rules that fit, the last one gets the series. By then it is known whether another has written it.
  const all = await ownSeries(group, rule.name, timeMs, storage);
  const own = all.filter(({ labels }) => fits(rule, labels) && !later.some((other) => fits(other, labels)));
  return new Map(own.map((series) => [keyOf(series.labels), series]));
}
