import { quote } from '../errors.ts';
import type { Grouping } from '../operators.ts';

/** The labels of a series as `[name, value, name, value, …]`, sorted by name. No value is empty. */
export type Labels = readonly string[];

/** Creates labels from names and values in any order. Empty values are left out. */
export function labelsFrom(entries: Iterable<readonly [string, string]>): Labels {
  const present = [...new Map(entries)].filter(([, value]) => value !== '');
  return present.sort(([a], [b]) => (a < b ? -1 : 1)).flat();
}

/** Returns the value of a label, or "" if there is none. */
export function labelValue(labels: Labels, name: string): string {
  for (let i = 0; i < labels.length; i += 2) if (labels[i] === name) return labels[i + 1]!;
  return '';
}

/** Returns the name of the metric, or "" if there is none. */
export const metricName = (labels: Labels): string => labelValue(labels, '__name__');

/** Sets a label. The value "" removes it. */
export function withLabel(labels: Labels, name: string, value: string): Labels {
  let i = 0;
  // First characters are compared much faster than strings.
  while (i < labels.length && labels[i]!.charCodeAt(0) < name.charCodeAt(0)) i += 2;
  while (i < labels.length && labels[i]! < name) i += 2;
  const isPresent = i < labels.length && labels[i] === name;
  if (value === '') return isPresent ? labels.toSpliced(i, 2) : labels;
  if (isPresent && labels[i + 1] === value) return labels;
  const changed: string[] = new Array(labels.length + (isPresent ? 0 : 2));
  for (let at = 0; at < labels.length; at++) changed[at < i || isPresent ? at : at + 2] = labels[at]!;
  changed[i] = name;
  changed[i + 1] = value;
  return changed;
}

/** A longer list of names is searched as a set. */
const scannedNamesMax = 32;
const nameSets = new WeakMap<readonly string[], ReadonlySet<string>>();

export function hasName(names: readonly string[], name: string): boolean {
  if (names.length <= scannedNamesMax) return names.includes(name);
  if (!nameSets.has(names)) nameSets.set(names, new Set(names));
  return nameSets.get(names)!.has(name);
}

/** Keeps exactly the named labels, or exactly the others. */
export function filterLabels(labels: Labels, { without, names }: Grouping): Labels {
  const kept: string[] = [];
  for (let i = 0; i < labels.length; i += 2)
    if (hasName(names, labels[i]!) !== without) kept.push(labels[i]!, labels[i + 1]!);
  return kept;
}

const underscore = 0x5f;
const metadata: Grouping = { without: true, names: ['__name__', '__type__', '__unit__'] };

/** Removes the metric's name, type and unit, which don't describe a value that was computed from it. */
export function withoutName(labels: Labels): Labels {
  // Labels are sorted, and nearly all names begin with a lower-case letter, which comes after "_".
  const others = labels[0] === '__name__' ? 2 : 0;
  if (others < labels.length && labels[others]!.charCodeAt(0) <= underscore) return filterLabels(labels, metadata);
  return others === 0 ? labels : labels.slice(others);
}

/** A text that is equal for equal labels. */
export const labelsKey = (labels: Labels): string => JSON.stringify(labels);

/** Orders labels by their first difference. */
export function compareLabels(a: Labels, b: Labels): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) if (a[i] !== b[i]) return a[i]! < b[i]! ? -1 : 1;
  return a.length - b.length;
}

/** Writes labels for a message, as in `{job="api"}`. */
export function formatLabels(labels: Labels): string {
  const pairs: string[] = [];
  for (let i = 0; i < labels.length; i += 2) {
    const name = labels[i]!;
    pairs.push(`${/^[a-zA-Z_]\w*$/.test(name) ? name : quote(name)}=${quote(labels[i + 1]!)}`);
  }
  return `{${pairs.join(', ')}}`;
}
