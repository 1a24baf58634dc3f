// The label `detected_level`. It takes a byte a row in the cache, and lines are read only for rows that have no other
// source of a level. Pushed rows always have one: the acceptor stores their level in `severity_number`.

import type { RowGroup } from '@signaldb/columns';
import {
  levelLabel,
  levelNames,
  levelOfLine,
  levelOfSeverity,
  levels,
  severityOf,
  shownLevel,
} from '@signaldb/loki-streams';
import { cached } from './cached.ts';
import {
  bytesOfTexts,
  columnOfTexts,
  distinct,
  hasZero,
  type LabelColumn,
  newCodes,
  TextNumbers,
} from './label-column.ts';
import { readLines } from './lines.ts';
import { readOverflow } from './overflow.ts';
import { isPushedRow, readDerivedRows, readPushed, scopes, sourcesOf } from './sources.ts';
import { readSentMetadata, readStreamLabel } from './stored-labels.ts';

/**
 * The level of every row. Equal levels have equal codes.
 * @param lines those of the rows, if the caller has them
 */
export function readLevels(rows: RowGroup, signal?: AbortSignal, lines?: readonly string[]): Promise<LabelColumn> {
  return cached(rows, 'levels', async () => {
    const overflows = await Promise.all(scopes.map((scope) => readOverflow(rows, scope, signal)));
    const stored = new Set(sourcesOf(rows).map(({ name }) => name));
    const isStored = (name: string) => stored.has(name) || overflows.some((overflow) => overflow?.names.has(name));
    const names = levelNames.filter(isStored);
    const first =
      names[0] !== undefined && names.length === 1 && !isStored(levelLabel)
        ? await onlySource(rows, names[0], signal)
        : undefined;
    if (first) return { value: first, bytes: first.codes.byteLength };
    const found = new FoundLevels(rows.rows);
    if (isStored(levelLabel)) found.addNamed(await readSentMetadata(rows, levelLabel, signal));
    for (const read of [readStreamLabel, readSentMetadata])
      for (const name of names) if (!found.isComplete) found.addNamed(await read(rows, name, signal));
    if (!found.isComplete) await addSeverities(found, rows, signal);
    if (lines) addKnownLines(found, lines);
    else if (!found.isComplete) await addLines(found, rows, signal);
    const { texts } = found.numbers;
    const codes = newCodes(rows.rows, texts.length);
    codes.set(found.codes);
    return { value: columnOfTexts(codes, texts), bytes: codes.byteLength + bytesOfTexts(texts) };
  });
}

/** In the usual case, all rows have one name for their level, and its codes can serve as they are. */
async function onlySource(rows: RowGroup, name: string, signal?: AbortSignal): Promise<LabelColumn | undefined> {
  const label = (await readStreamLabel(rows, name, signal)) ?? (await readSentMetadata(rows, name, signal));
  if (!label || label.count > fewValues || hasZero(label.codes)) return undefined;
  const texts = Array.from({ length: label.count + 1 }, (_, code) => shownLevel(label.text(code)));
  return new Set(texts).size === texts.length ? columnOfTexts(label.codes, texts) : undefined;
}

/** The levels that are known so far. A row keeps the first one that it gets. */
class FoundLevels {
  readonly numbers = new TextNumbers();
  readonly codes: Uint32Array;

  constructor(rows: number) {
    this.codes = new Uint32Array(rows);
    for (const level of levels) this.numbers.numberOf(level);
  }

  get isComplete(): boolean {
    return !hasZero(this.codes);
  }

  /** Takes the levels from a label. A value that is no known level stays as it is. */
  addNamed(label: LabelColumn | undefined): void {
    if (label === undefined) return;
    const { codes, count, text } = label.count > fewValues ? distinct(label).value : label;
    const levelOf = new Uint32Array(count + 1);
    for (let code = 1; code <= count; code++) levelOf[code] = this.numbers.numberOf(shownLevel(text(code)));
    const own = this.codes;
    for (let row = 0; row < own.length; row++) if (own[row] === 0) own[row] = levelOf[codes[row]!]!;
  }
}

/** A column with more values probably has no dictionary, and repeats them. */
const fewValues = 64;
const severityMax = 24;

async function addSeverities({ codes, numbers }: FoundLevels, rows: RowGroup, signal?: AbortSignal): Promise<void> {
  const column = (await rows.read(['severity_number'], signal)).get('severity_number');
  if (column?.values.kind !== 'long') return;
  const pushed = await readPushed(rows, signal);
  const [ofOtlp, ofPush] = [false, true].map((isPushed) =>
    Uint32Array.from({ length: severityMax + 2 }, (_, severity) =>
      severity === 0 && !isPushed ? 0 : numbers.numberOf(levelOfSeverity(severity, isPushed)),
    ),
  );
  const { words } = column.values;
  const severities = column.codes;
  // A derived severity has the meaning of a pushed one, which differs only for this level.
  const hasCritical = pushed !== true && words.includes(severityOf('critical'));
  const isDerived = hasCritical ? await readDerivedRows(rows, 'severity_number', signal) : undefined;
  for (let row = 0; row < codes.length; row++) {
    if (codes[row] !== 0) continue;
    const code = severities[row]!;
    const severity = code === 0 ? 0 : Math.min(words[2 * code]! >>> 0, severityMax + 1);
    codes[row] = (isPushedRow(pushed, row) || isDerived?.(row) ? ofPush : ofOtlp)![severity]!;
  }
}

function addKnownLines({ codes, numbers }: FoundLevels, lines: readonly string[]): void {
  for (let row = 0; row < codes.length; row++) {
    if (codes[row] !== 0) continue;
    const bytes = Buffer.from(lines[row]!);
    codes[row] = numbers.numberOf(levelOfLine(bytes, 0, bytes.length));
  }
}

async function addLines({ codes, numbers }: FoundLevels, rows: RowGroup, signal?: AbortSignal): Promise<void> {
  const { values, codes: lines } = await readLines(rows, signal);
  const { bytes, starts, ends } = values;
  const levelOf = new Uint8Array(values.count + 1);
  levelOf[0] = numbers.numberOf('unknown');
  for (let row = 0; row < codes.length; row++) {
    if (codes[row] !== 0) continue;
    const line = lines[row]!;
    levelOf[line] ||= numbers.numberOf(levelOfLine(bytes, starts[line]!, ends[line]!));
    codes[row] = levelOf[line]!;
  }
}
