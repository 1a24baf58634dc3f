// Finds what is valid in an authentication file, but probably not what its author means.
import { type LabelTest, metricNameLabel, policyOf } from '@signaldb/query-kit/policy';
import { nearest } from '@signaldb/runtime';
import type { FileEntry } from './file-entries.ts';

const soonMs = 14 * 86_400_000;
const namespaceNames = ['namespace', 'k8s.namespace.name', 'k8s_namespace_name'];

const testsOf = (selector: string): readonly LabelTest[] => policyOf([selector])!.selectors[0] ?? [];
/** Returns a key that is equal for all spellings of a label. */
const labelOf = ({ name, resourceKeys }: LabelTest): string => resourceKeys[0] ?? name;

function doubtOfMatcher({ name, operator, value }: LabelTest): string | undefined {
  const isPattern = operator.endsWith('~');
  const effect = operator.startsWith('!') ? 'excludes nothing' : 'permits nothing';
  const [scope] = /^(resource|span|log|scope|attributes)\./.exec(name) ?? [];
  if (scope) return `permits nothing: a selector tests attributes of the resource, so leave out "${scope}"`;
  const isNamespace = namespaceNames.includes(name);
  if (!isNamespace && (/^k8s[._]namespace$/.test(name) || nearest(name, ['namespace'])))
    return `permits only rows with a label "${name}". Did you mean namespace?`;
  const pattern = JSON.stringify(value.replace(/(?<![.)\]]|\\\w)\*/g, '.*').replace(/\s*[,|]\s*/g, '|'));
  const remedy = `Write ${name}${operator[0]}~${pattern}`;
  if (!isPattern && /[|*,]|\.\+/.test(value))
    return `${effect}, because ${operator} compares the whole string. ${remedy}`;
  if (isPattern && /(?<!\\)[\w-]\*/.test(value))
    return `has a *, which only repeats the character before it. ${remedy}`;
  if (isPattern && /,(?![\d}])|\s\||\|\s/.test(value))
    return `has a comma or space that a value must contain. ${remedy}`;
  if (/\$[{\w]/.test(value)) return `${effect}, because variables are not replaced`;
  if (isNamespace && !isPattern && /[^a-z0-9-]/.test(value))
    return `probably ${effect}: a Kubernetes namespace has only the characters a-z 0-9 -`;
  return undefined;
}

function doubtOfSelector(tests: readonly LabelTest[]): string | undefined {
  if (tests.length === 0) return undefined;
  const isContradicted = (one: LabelTest): boolean =>
    one.operator === '=' && tests.some((other) => labelOf(other) === labelOf(one) && !other.matches(one.value));
  if (tests.some(isContradicted))
    return 'permits nothing, because a row must pass all matchers. Write a selector for each value';
  if (tests.every(({ name, operator }) => name === metricNameLabel && operator !== '='))
    return 'permits these metrics of all namespaces, and recorded ones whose names match. Add a matcher such as job="…"';
  if (tests.every(({ operator, value }) => operator === '=~' && /(^|\|)\.[*+]($|\|)/.test(value)))
    return 'permits every row that has its labels';
  return undefined;
}

/** Finds a value that a selector excludes and another one permits. */
function doubtOfUnion(tests: readonly LabelTest[], selectors: readonly string[]): string | undefined {
  for (const test of tests.filter(({ operator }) => operator.startsWith('!')))
    for (const value of test.value.split('|').filter((one) => one !== '' && !test.matches(one))) {
      const permits = (other: LabelTest): boolean =>
        labelOf(other) === labelOf(test)
          ? other.matches(value)
          : tests.some((own) => labelOf(own) === labelOf(other) && own.value === other.value);
      const other = selectors.find((one) => testsOf(one).length > 0 && testsOf(one).every(permits));
      if (other)
        return `excludes "${value}", but ${other} permits it, and any selector is enough. Put the matchers into one selector`;
    }
  return undefined;
}

/** The warnings about a file's entries. What a team's members inherit is reported only for the team. */
export function warningsOf(entries: readonly FileEntry[], nowMs: number): string[] {
  const warnings: string[] = [];
  const ofTeams = new Set<string>();
  for (const { kind, name, owners, selectors, expires } of entries) {
    for (const selector of selectors) {
      const tests = testsOf(selector);
      const doubt = tests.map(doubtOfMatcher).find(Boolean) ?? doubtOfSelector(tests) ?? doubtOfUnion(tests, selectors);
      if (!doubt || owners.some((owner) => ofTeams.has(`${owner} ${selector}`))) continue;
      if (kind === 'team') ofTeams.add(`${name} ${selector}`);
      warnings.push(`the ${kind} "${name}": ${selector} ${doubt}`);
    }
    if (expires && expires.getTime() < nowMs + soonMs)
      warnings.push(
        `the ${kind} "${name}" ${expires.getTime() > nowMs ? 'expires' : 'expired'} at ${expires.toISOString()}`,
      );
  }
  return warnings;
}
