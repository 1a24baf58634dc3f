// Collects the keys of the ids in a file's lines and labels.
import { openRowGroups, type RowGroup } from '@signaldb/columns';
import type { ByteReader } from '@signaldb/parquet/scan';
import { type TextValues, textOf } from '@signaldb/query-kit';
import { withoutRepeats } from '@signaldb/side-files/trace-index';
import { readLines } from '../labels/index.ts';
import { readOverflow } from '../labels/overflow.ts';
import { scopes, sourcesOf } from '../labels/sources.ts';
import { labelOfColumn } from '../labels/value-text.ts';
import { type AddKey, forEachId, longWindows, shortWindows, tiers, viewOf, winnow } from './id-keys.ts';
import { unindexedLabel } from './id-search.ts';

/** The keys that a file may have: for each row, in addition, and in all. */
const [keysPerRow, keysFree, keysMax] = [6, 1024, 10_000_000];
const runKeys = 1 << 19;

/** The keys of one tier, in sorted runs. */
class Keys {
  readonly runs: BigUint64Array[] = [];
  count = 0;
  readonly #words = new Uint32Array(2 * runKeys);
  #at = 0;

  readonly add: AddKey = (upper, lower) => {
    this.#words[this.#at++] = lower;
    this.#words[this.#at++] = upper;
    if (this.#at === this.#words.length) this.endRun();
  };

  endRun(): void {
    const run = withoutRepeats(new BigUint64Array(this.#words.buffer, 0, this.#at / 2).sort());
    this.count += run.length;
    if (run.length > 0 && this.count <= keysMax) this.runs.push(run.slice());
    this.#at = 0;
  }
}

/** A search that ignores case takes these letters for ASCII ones. */
const foldedLetters: Readonly<Record<string, string>> = { '\u0130': 'i', '\u0131': 'i', '\u017f': 's', '\u212a': 'k' };
/** A parser decodes these escapes. */
const escapeStart = '\\u00';

/** The other forms in which a query may see the ids of a string. */
function otherFormsOf(text: string): string[] {
  const decode = (_: string, code?: string) => (code ? String.fromCharCode(Number.parseInt(code, 16)) : ' ');
  const folded = text.replace(/[\u0130\u0131\u017f\u212a]/g, (letter) => foldedLetters[letter]!);
  const decoded = text.includes(escapeStart) ? text.replace(/\\(?:u([\da-fA-F]{4})|.)/g, decode) : text;
  return [folded, decoded].filter((form) => form !== text);
}

async function addGroup(rows: RowGroup, keys: readonly Keys[]): Promise<void> {
  function visitorOf(bytes: Uint8Array, tier: number) {
    const [view, long, short] = [viewOf(bytes), keys[tiers.long]!, keys[tier]];
    return (start: number, end: number): void => {
      winnow(view, start, end, longWindows, long.add);
      if (short) winnow(view, start, end, shortWindows, short.add);
    };
  }
  function addForms(texts: readonly string[], tier: number): void {
    for (const bytes of texts.map((text) => Buffer.from(text)))
      forEachId(bytes, 0, bytes.length, visitorOf(bytes, tier));
  }
  function addLabel(text: string): void {
    if (text.length >= shortWindows.window) addForms([text, ...otherFormsOf(text)], tiers.shortOfLabels);
  }
  function addValues(values: TextValues, tier: number): void {
    const { bytes, starts, ends, count } = values;
    const visit = visitorOf(bytes, tier);
    for (let code = 1; code <= count; code++) forEachId(bytes, starts[code]!, ends[code]!, visit);
    if (![escapeStart, ...Object.keys(foldedLetters)].some((text) => bytes.includes(text))) return;
    for (let code = 1; code <= count; code++) addForms(otherFormsOf(textOf(values, code)), tier);
  }

  addValues((await readLines(rows)).values, tiers.shortOfLines);
  for (const { path } of sourcesOf(rows).filter(({ name, scope }) => name !== unindexedLabel || scope !== 'field')) {
    const column = (await rows.read([path])).get(path);
    if (!column) continue;
    const { values, count, text } = labelOfColumn(column);
    if (values) addValues(values, tiers.shortOfLabels);
    else for (let code = 1; code <= count; code++) addLabel(text(code));
  }
  for (const scope of scopes) for (const { value } of (await readOverflow(rows, scope))?.labels ?? []) addLabel(value);
}

/** Returns sorted runs of keys, and the number of tiers whose keys are all in them. Throws ParquetError. */
export async function keysOfFile(
  file: ByteReader,
  rows: number,
): Promise<{ runs: BigUint64Array[]; tierCount: number }> {
  const keys = Object.values(tiers).map(() => new Keys());
  const countMax = Math.min(keysMax, keysFree + keysPerRow * rows);
  function dropTiers(): void {
    while (keys.reduce((sum, { count }) => sum + count, 0) > countMax) keys.pop();
  }
  for (const group of await openRowGroups(file)) {
    if (keys.length > 0) await addGroup(group, keys);
    dropTiers();
  }
  for (const tier of keys) tier.endRun();
  dropTiers();
  return { runs: keys.flatMap(({ runs }) => runs), tierCount: keys.length };
}
