// Runs a pipeline on lines with all their labels. This gives the entries of an answer.
import type { Stage } from '../ast.ts';
import { type LabelKind, Line } from './line.ts';
import { compileStages } from './steps.ts';

/** Values by name, sorted by name. */
export type LabelSet = ReadonlyMap<string, string>;

/** A line as it is stored. No name is in both sets. */
export interface StoredEntry {
  readonly timeNs: bigint;
  readonly line: string;
  readonly stream: LabelSet;
  readonly metadata: LabelSet;
}

/** A line after its pipeline. `parsed` has the labels that stages have set, which may be empty. */
export interface LogEntry extends StoredEntry {
  readonly parsed: LabelSet;
}

/** Gives the current line its stored labels. */
export function loadLabels(line: Line, { stream, metadata }: Pick<StoredEntry, 'stream' | 'metadata'>): void {
  for (const [name, value] of stream) line.load(line.label(name), value, 'stream');
  for (const [name, value] of metadata) line.load(line.label(name), value, 'metadata');
}

/** Returns a function that gives what the stages make of a line, or `undefined` if they remove it. */
export function compileEntries(stages: readonly Stage[], nowNs: bigint): (entry: StoredEntry) => LogEntry | undefined {
  if (stages.length === 0) return (entry) => ({ ...entry, parsed: new Map() });
  let timeNs = 0n;
  const line = new Line({ timeNs: () => timeNs, nowNs });
  const run = compileStages(line, stages);
  return (entry) => {
    const bytes = Buffer.from(entry.line);
    timeNs = entry.timeNs;
    line.reset(bytes, 0, bytes.length);
    loadLabels(line, entry);
    if (!run()) return undefined;
    const sets: Record<LabelKind, Map<string, string>> = { stream: new Map(), metadata: new Map(), parsed: new Map() };
    for (const { name, value, kind } of line.listed.toSorted((a, b) => (a.name < b.name ? -1 : 1)))
      if (value !== undefined) sets[kind].set(name, value);
    return { timeNs, line: line.text, ...sets };
  };
}
