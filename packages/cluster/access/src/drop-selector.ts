// The selectors of drop rules. They have the syntax and the label names of accounts' selectors.
import { type LabelTest, metricNameLabel, policyOf } from '@signaldb/query-kit/policy';

/** The labels of a row in a request. */
interface RowLabels {
  namespace(): string;
  ofResource(key: string): string | undefined;
  ofPoint(name: string): string | undefined;
}

const testsOf = (selector: string): readonly LabelTest[] => {
  const { selectors, owners } = policyOf([selector])!;
  return selectors[0] ?? owners;
};

/** The same for all spellings of a label. */
const labelOf = ({ name, pointKeys }: LabelTest): string => pointKeys[0] ?? name;

function testedValue(test: LabelTest, labels: RowLabels): string {
  if (test.name === metricNameLabel) return labels.ofPoint(metricNameLabel) ?? '';
  if (labelOf(test) === 'namespace') return labels.namespace();
  let value: string | undefined;
  for (const key of test.pointKeys) value ||= labels.ofPoint(key);
  for (const key of test.resourceKeys) value ||= labels.ofResource(key);
  return value ?? '';
}

/** Compiles the selector of a drop rule. @throws ArgumentError if it is invalid */
export function dropMatcherOf(selector: string): (labels: RowLabels) => boolean {
  // These two are known without decoding the attributes, so they are tested first.
  const isCheap = (test: LabelTest): boolean => [metricNameLabel, 'namespace'].includes(labelOf(test));
  const tests = testsOf(selector)
    .toSorted((a, b) => Number(isCheap(b)) - Number(isCheap(a)))
    .map((test) => {
      // Neighbouring series mostly have the same value, and regular expressions are slow.
      let last = { value: '', passes: false };
      return (labels: RowLabels): boolean => {
        const value = testedValue(test, labels);
        if (value !== last.value) last = { value, passes: test.matches(value) };
        return last.passes;
      };
    });
  return (labels) => tests.every((passes) => passes(labels));
}

/** How many of the rows that a drop rule matches an account's selectors permit, judging by the rule's `=` matchers. */
export function permittedOfDropped(selector: string, permitted: readonly string[]): 'all' | 'none' | 'unknown' {
  const equalities = testsOf(selector).filter(({ operator }) => operator === '=');
  const values = new Map(equalities.map((test) => [labelOf(test), test.value]));
  const outcomes = policyOf(permitted)!.selectors.map((tests) =>
    tests.map((test) => (values.has(labelOf(test)) ? test.matches(values.get(labelOf(test))!) : undefined)),
  );
  if (outcomes.some((passes) => passes.every(Boolean))) return 'all';
  return outcomes.every((passes) => passes.includes(false)) ? 'none' : 'unknown';
}
