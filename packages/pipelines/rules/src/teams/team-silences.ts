// A silence has its owner in a matcher, so Alertmanager itself confines it to that team's alerts.
import { ownerLabel, passesSelector } from '@signaldb/query-kit/policy';
import type { StringMap } from '../files/rule-group.ts';
import { classicName } from '../report/notifications.ts';
import type { AlertMatcher } from '../report/routing.ts';
import {
  alertLabelMap,
  columnLabels,
  foreignLabelsOf,
  passesAny,
  type RuleOwner,
  selectorsOfTeam,
} from './team-labels.ts';

const equals = (name: string, value: string): AlertMatcher => ({ name, value, isRegex: false, isEqual: true });

/** Matches the alerts of a team's rules, and those of rules without an owner. */
const ownerOrNone = (owner: string): string => `${owner.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&')}|`;

/** The labels that every alert has if it passes these matchers. */
export const requiredLabels = (matchers: readonly AlertMatcher[]): StringMap =>
  Object.fromEntries(
    matchers.filter(({ isEqual, isRegex }) => isEqual && !isRegex).map(({ name, value }) => [name, value]),
  );

/** The team that a silence belongs to, if any. */
export function ownerOfSilence(matchers: readonly AlertMatcher[]): string | undefined {
  const matcher = matchers.findLast(({ name, isEqual }) => name === ownerLabel && isEqual);
  if (!matcher?.isRegex) return matcher?.value || undefined;
  const owner = matcher.value.slice(0, -1).replace(/\\(.)/g, '$1');
  return ownerOrNone(owner) === matcher.value ? owner || undefined : undefined;
}

/** The matchers with which a team's silence is stored. */
export interface ConfinedSilence {
  readonly matchers: AlertMatcher[];
  /** Whether the given matchers don't identify the team, so that the silence mutes only its own rules' alerts. */
  readonly isNarrowed: boolean;
}

/** Adds the matchers that confine a silence to a team's alerts. Undefined if it names the alerts of others. */
export function confineSilence(
  team: RuleOwner,
  teams: readonly RuleOwner[],
  matchers: readonly AlertMatcher[],
): ConfinedSilence | undefined {
  const required = requiredLabels(matchers);
  const labels = alertLabelMap(required);
  const others = matchers.filter(({ name }) => name !== ownerLabel);
  const ofOwnRules = [...others, equals(ownerLabel, team.name)];
  if (others.length < matchers.length && ownerOfSilence(matchers) !== team.name) return undefined;
  if (labels.has(ownerLabel)) return { matchers: ofOwnRules, isNarrowed: false };
  const { own, readable } = selectorsOfTeam(team);
  const selector = own.find((tests) => passesSelector(tests, labels));
  if (!selector)
    return !passesAny(readable, labels) && foreignLabelsOf(team, teams, labels).length > 0
      ? undefined
      : { matchers: ofOwnRules, isNarrowed: true };
  // An alert may have a label under several names, and the first decides whose alert it is.
  const preceding = selector.flatMap(({ pointKeys }) => {
    const keys = pointKeys.flatMap((key) => [key, ...(columnLabels.get(key) ?? [])]);
    return keys.slice(
      0,
      keys.findIndex((key) => required[key]),
    );
  });
  const absent = preceding
    .filter((key) => /^\w+$/.test(key) && !Object.keys(required).map(classicName).includes(key))
    .map((key) => equals(key, ''));
  const owner = { name: ownerLabel, value: ownerOrNone(team.name), isRegex: true, isEqual: true };
  return { matchers: [...others, ...absent, owner], isNarrowed: false };
}
