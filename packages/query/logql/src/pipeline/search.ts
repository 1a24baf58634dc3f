// The stages `search` and `field`. For both, a field is a label or, if the line has no such label, a part of its text.
import { detached } from '@signaldb/query-kit';
import type { LineTest, SearchFilter, SearchTerm } from '../ast.ts';
import { keysOfField } from '../search/compile.ts';
import { labelOfField, valuesInLine } from '../search/line-fields.ts';
import type { Line, Step } from './line.ts';
import { isSearchedLabel } from './usage.ts';

/** Whether the line, or the labels that the test names, pass it. */
export function passesTest({ matches, label }: LineTest, line: Line): boolean {
  if (!label) return matches(line.text);
  const passes = (value: string) => value !== '' && matches(value);
  if (label.name !== undefined) return passes(line.get(label.name));
  return line.listed.some(({ name, value = '' }) => isSearchedLabel(name) && passes(value));
}

function valuesReader(line: Line, name: string): () => string[] {
  const shadowed = keysOfField(name)[1];
  const shadowing = shadowed === undefined ? undefined : line.pin(labelOfField(shadowed));
  return () => valuesInLine(line.text, shadowing?.value ? shadowed! : name);
}

function termStep(line: Line, { test, labelTests, field }: SearchTerm): Step {
  if (!field) return () => passesTest(test, line) || labelTests.some((one) => passesTest(one, line));
  const label = line.pin(field.label);
  const read = valuesReader(line, field.name);
  return () => {
    if (label.value) return labelTests[0]!.matches(label.value);
    return read().some((value, i) => (i === 0 || !field.isExact) && test.matches(value));
  };
}

/** `| search "…"`. */
export function searchStep(line: Line, filter: SearchFilter): Step {
  if (filter.type === 'term') {
    const holds = termStep(line, filter);
    return () => holds() !== filter.isNegated;
  }
  const steps = filter.parts.map((part) => searchStep(line, part));
  return filter.type === 'and' ? () => steps.every((step) => step()) : () => steps.some((step) => step());
}

/** `| field "user.id"`. Its label gets the value that `user.id==…` compares. */
export function fieldStep(line: Line, name: string): Step {
  const label = line.pin(labelOfField(name));
  const read = valuesReader(line, name);
  return () => {
    const value = label.value ? undefined : read()[0];
    if (value !== undefined) line.set(label, detached(value));
    return true;
  };
}
