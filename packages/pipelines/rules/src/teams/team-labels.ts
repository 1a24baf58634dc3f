// Which labels belong to a team. A team reads more than it owns: the nodes' metrics, for example, are shared.
import {
  type LabelTest,
  metricNameLabel,
  ownerLabel,
  passesSelector,
  policyOf,
  testedValue,
} from '@signaldb/query-kit/policy';
import type { StringMap } from '../files/rule-group.ts';

/** An owner in the authentication file. */
export interface RuleOwner {
  readonly name: string;
  readonly selectors: readonly string[];
  readonly isDeclared: boolean;
}

type Selectors = readonly (readonly LabelTest[])[];
type LabelMap = ReadonlyMap<string, string>;

const labelOf = ({ name, pointKeys }: LabelTest): string => pointKeys[0] ?? name;
const testsNamespace = (test: LabelTest): boolean => labelOf(test) === 'namespace';
const compiled = new WeakMap<RuleOwner, { readonly readable: Selectors; readonly own: Selectors }>();

/** A team owns what its selectors with a namespace match. If it has no such selector, it owns all that it reads. */
export function selectorsOfTeam(team: RuleOwner): { readonly readable: Selectors; readonly own: Selectors } {
  if (!compiled.has(team)) {
    const readable = policyOf(team.selectors)!.selectors;
    const withNamespace = readable.filter((tests) => tests.some(testsNamespace));
    compiled.set(team, { readable, own: withNamespace.length > 0 ? withNamespace : readable });
  }
  return compiled.get(team)!;
}

/** Whether labels pass any of the selectors. */
export const passesAny = (selectors: Selectors, labels: LabelMap): boolean =>
  selectors.some((tests) => passesSelector(tests, labels));

/** Selectors test an alert as they test its series of `ALERTS`. */
export const alertLabelMap = (labels: StringMap): LabelMap =>
  new Map(Object.entries(labels)).set(metricNameLabel, 'ALERTS');

/** Whether an alert is from a team's rule, or is from a rule without an owner and concerns that team. */
export const ownsAlert = (team: RuleOwner, labels: StringMap): boolean =>
  labels[ownerLabel] ? labels[ownerLabel] === team.name : passesAny(selectorsOfTeam(team).own, alertLabelMap(labels));

/** Returns the label, as `name="value"`, by which a team's series or alert would pass for somebody else's. */
export function foreignLabelOf(team: RuleOwner, teams: readonly RuleOwner[], labels: LabelMap): string | undefined {
  const { readable, own } = selectorsOfTeam(team);
  if (passesAny(readable, labels)) return undefined;
  const tests = own.flat().filter(({ name }) => name !== metricNameLabel);
  const foreign = tests.find((test) => {
    const value = testedValue(test, labels);
    if (!value || tests.some((other) => labelOf(other) === labelOf(test) && other.matches(value))) return false;
    return testsNamespace(test) || teams.some((other) => passesAny(selectorsOfTeam(other).own, labels));
  });
  return foreign && `${labelOf(foreign)}=${JSON.stringify(testedValue(foreign, labels))}`;
}

/** Returns why a team's rule may not produce these labels, or undefined if it may. */
export function forgeryIn(team: RuleOwner, teams: readonly RuleOwner[], labels: LabelMap): string | undefined {
  const label = foreignLabelOf(team, teams, labels);
  return label && `the label ${label} is outside the selectors of the rule's owner "${team.name}"; drop or rename it`;
}

/**
 * The declared team whose selector names a Kubernetes namespace, and tests nothing else but the cluster. A team that
 * lists fewer names comes first, and patterns come last. A pattern for any name doesn't count.
 */
export function teamOfNamespace(teams: readonly RuleOwner[], namespace: string): string | undefined {
  const isSpecific = ({ operator, matches }: LabelTest): boolean => operator.startsWith('=') && !matches('any-name-0');
  const claims = teams
    .filter(({ isDeclared }) => isDeclared)
    .flatMap((team) =>
      selectorsOfTeam(team)
        .own.filter((tests) =>
          tests.every((test) => (testsNamespace(test) ? test.matches(namespace) : labelOf(test) === 'cluster')),
        )
        .flatMap((tests) => tests.filter((test) => testsNamespace(test) && isSpecific(test)))
        .map(({ values }) => ({ team, breadth: values?.size ?? Number.MAX_SAFE_INTEGER })),
    );
  return claims.sort((a, b) => a.breadth - b.breadth)[0]?.team.name;
}
