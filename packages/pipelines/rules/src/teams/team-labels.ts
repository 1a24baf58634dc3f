// Which labels belong to a team. A team reads more than it owns: the nodes' metrics, for example, are shared.
import { type LabelTest, metricNameLabel, ownerLabel, passesSelector, policyOf } from '@signaldb/query-kit/policy';
import type { Rule, StringMap } from '../files/rule-group.ts';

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

/**
 * The further names that rules in SQL and TraceQL give a label of Kubernetes, by the last name that selectors test.
 * They count only in alerts, because exporters use such names with other meanings.
 */
export const columnLabels: ReadonlyMap<string, readonly string[]> = new Map(
  ['namespace', 'cluster', 'pod', 'container', 'node'].map((kind) => [
    `resource_k8s_${kind}_name`,
    [`metric_${kind}`, `metric_k8s_${kind}_name`, `resource_${kind}`],
  ]),
);

/** Selectors test an alert as they test its series of `ALERTS`, and by `columnLabels`. */
export function alertLabelMap(labels: StringMap): LabelMap {
  const map = new Map(Object.entries(labels)).set(metricNameLabel, 'ALERTS');
  for (const [tested, others] of columnLabels) {
    const name = others.find((other) => labels[other]);
    if (name && !labels[tested]) map.set(tested, labels[name]!);
  }
  return map;
}

/** Whether an alert is from a team's rule, or is from a rule without an owner and concerns that team. */
export const ownsAlert = (team: RuleOwner, labels: StringMap): boolean =>
  labels[ownerLabel] ? labels[ownerLabel] === team.name : passesAny(selectorsOfTeam(team).own, alertLabelMap(labels));

/** Returns the names of the labels by which a team's series or alert would pass for somebody else's. */
export function foreignLabelsOf(team: RuleOwner, teams: readonly RuleOwner[], labels: LabelMap): string[] {
  const { readable, own } = selectorsOfTeam(team);
  return own.flat().flatMap((test) =>
    test.pointKeys.filter((key) => {
      const value = labels.get(key);
      const permits = (other: LabelTest): boolean => labelOf(other) === labelOf(test) && other.matches(value!);
      if (!value || readable.some((tests) => tests.some(permits))) return false;
      return testsNamespace(test) || teams.some((other) => passesAny(selectorsOfTeam(other).own, labels));
    }),
  );
}

/** False if a result can have a label only from the series that the rule has read. An escape may spell its name. */
function maySet({ language, expr, labels }: Rule, name: string): boolean {
  if (language !== 'promql' || Object.hasOwn(labels, name)) return true;
  return /label_replace|label_join|count_values|absent/i.test(expr) && (expr.includes(name) || /\\[xuU0-7]/.test(expr));
}

/** Returns why a team's rule may not produce these labels, or undefined if it may. */
export function forgeryIn(
  team: RuleOwner,
  teams: readonly RuleOwner[],
  rule: Rule,
  labels: LabelMap,
): string | undefined {
  const name = foreignLabelsOf(team, teams, labels).find((one) => maySet(rule, one));
  return (
    name &&
    `the label ${name}=${JSON.stringify(labels.get(name))} is outside the selectors of the rule's owner "${team.name}"; drop or rename it`
  );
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
