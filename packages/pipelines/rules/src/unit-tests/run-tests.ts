// Runs unit tests with a simulated clock, on the code that evaluates rules in the server.
import { bucketsOf, compareLabels, type Labels } from '@signaldb/promql';
import { stateOf } from '../evaluate/alerts.ts';
import { GroupEvaluator } from '../evaluate/group-evaluator.ts';
import { languageNames } from '../files/languages.ts';
import { type GroupDefinition, groupOf, type RuleGroup } from '../files/rule-group.ts';
import { pairsOf, type Sample } from '../templates/alert-template.ts';
import { MemoryStorage } from './memory-storage.ts';
import type { AlertCheck, QueryCheck, TestCase, TestFile } from './test-file.ts';

/** A check that has failed, with its line in the test file. */
export interface TestFailure {
  readonly line: number;
  readonly message: string;
}

const pairsText = (pairs: readonly (readonly [string, string])[]): string =>
  `{${pairs.map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(', ')}}`;
const labelsText = (labels: Labels): string => pairsText(pairsOf(labels));
const timeText = (ms: number): string => (ms % 60_000 === 0 ? `${ms / 60_000}m` : `${ms / 1000}s`);

function difference(title: string, expected: readonly string[], found: readonly string[]): string {
  const list = (lines: readonly string[]) => (lines.length > 0 ? lines : ['nothing']).map((line) => `\n    ${line}`);
  return `${title}\n  expected:${list(expected).join('')}\n  got:${list(found).join('')}`;
}

/** An empty annotation is the same as none. */
function alertText({ labels, annotations }: AlertCheck['expected'][number]): string {
  const pairs = Object.entries(annotations).filter(([, value]) => value !== '');
  return `labels ${labelsText(labels)} annotations ${pairsText(pairs.sort(([a], [b]) => (a < b ? -1 : 1)))}`;
}

function checkAlerts({ alertName, atMs, expected }: AlertCheck, groups: readonly GroupEvaluator[]): string | undefined {
  const rules = groups.flatMap(({ rules }) => rules).filter(({ evaluator }) => evaluator.rule.name === alertName);
  const firing = rules.flatMap(({ alerts }) => [...alerts.values()]).filter((alert) => stateOf(alert) === 'firing');
  const [wanted, found] = [expected.map(alertText).sort(), firing.map(alertText).sort()];
  return wanted.join('\n') === found.join('\n')
    ? undefined
    : difference(`alert ${alertName} at ${timeText(atMs)}`, wanted, found);
}

function valueText(value: Sample['value']): string {
  if (typeof value === 'number') return String(value);
  const buckets = bucketsOf({ hint: 'unknown', ...value }).filter(({ count }) => count !== 0);
  return `{count:${value.count} sum:${value.sum}${buckets.map((one) => ` (${one.lower},${one.upper}]:${one.count}`).join('')}}`;
}

function isSame(a: Sample, b: Sample, isFuzzy: boolean): boolean {
  if (compareLabels(a.labels, b.labels) !== 0) return false;
  if (valueText(a.value) === valueText(b.value)) return true;
  if (!isFuzzy || typeof a.value !== 'number' || typeof b.value !== 'number') return false;
  const [left, right] = new BigInt64Array(Float64Array.of(a.value, b.value).buffer);
  return left! - right! === 1n || right! - left! === 1n;
}

async function checkQuery(check: QueryCheck, storage: MemoryStorage, { startMs }: TestCase, { isFuzzy }: TestFile) {
  const title = `query ${JSON.stringify(check.expr)} at ${timeText(check.atMs)}`;
  const sorted = (samples: readonly Sample[]) => samples.toSorted((a, b) => compareLabels(a.labels, b.labels));
  try {
    const query = { language: 'promql', expr: check.expr, rangeMs: 0, timeMs: startMs + check.atMs } as const;
    const [wanted, found] = [sorted(check.expected), sorted(await storage.query(query))];
    if (wanted.length === found.length && wanted.every((sample, i) => isSame(sample, found[i]!, isFuzzy)))
      return undefined;
    const lines = (samples: Sample[]) =>
      samples.map(({ labels, value }) => `${labelsText(labels)} ${valueText(value)}`);
    return difference(title, lines(wanted), lines(found));
  } catch (error) {
    return `${title}: ${(error as Error).message}`;
  }
}

/** The input consists of series, so only PromQL can run. */
const promqlOnly = (group: RuleGroup): RuleGroup => ({
  ...group,
  rules: group.rules.filter(({ language }) => language === 'promql'),
});

/** Runs one test of a file against the groups of its rule files. Returns its failures. */
export async function runTestCase(test: TestCase, file: TestFile, definitions: readonly GroupDefinition[]) {
  const { intervalMs, groupOrder } = file;
  const failures: TestFailure[] = [];
  const note = (line: number, message: string | undefined) => message && failures.push({ line, message });
  const place = ({ name }: RuleGroup) => Math.max(0, groupOrder.indexOf(name));
  const all = definitions.map((definition) => groupOf(definition)).sort((a, b) => place(a) - place(b));
  for (const { line, alertName } of test.alertChecks) {
    const other = all
      .flatMap(({ rules }) => rules)
      .find(({ name, language }) => name === alertName && language !== 'promql');
    note(
      line,
      other && `${alertName} is a ${languageNames[other.language]} rule; unit tests can run only PromQL rules`,
    );
  }
  if (failures.length > 0) return failures;

  const storage = new MemoryStorage(intervalMs);
  for (const { labels, samples } of test.input) storage.load(labels, samples, test.startMs, test.stepMs);
  const options = { ...test, namespace: '', alertsMax: Infinity };
  // As in promtool, the file's interval replaces those of the groups.
  const groups = all.map((group) => new GroupEvaluator({ ...promqlOnly(group), intervalMs }, options));
  const endMs = Math.max(0, ...[...test.alertChecks, ...test.queryChecks].map(({ atMs }) => atMs));
  for (let atMs = 0; atMs <= endMs; atMs += intervalMs) {
    storage.nowMs = test.startMs + atMs;
    for (const group of groups) await group.evaluate(storage.nowMs, storage);
    const broken = groups.flatMap(({ rules }) => rules).filter(({ error }) => error);
    for (const { evaluator, error } of broken)
      note(test.line, `rule ${evaluator.rule.name} at ${timeText(atMs)}: ${error}`);
    if (broken.length > 0) return failures;
    for (const check of test.alertChecks)
      if (check.atMs >= atMs && check.atMs < atMs + intervalMs) note(check.line, checkAlerts(check, groups));
  }
  for (const check of test.queryChecks) note(check.line, await checkQuery(check, storage, test, file));
  return failures;
}
