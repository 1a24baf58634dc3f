// Finds the ids that the lines of a query must have, and looks them up in a segment.
import type { LineTest, Needs, SearchFilter } from '@signaldb/logql';
import type { ReadRange } from '@signaldb/side-files';
import { findHashInSegment, type IndexedFile } from '@signaldb/side-files/trace-index';
import { anyEscape } from '../select/filters/implied-filters.ts';
import type { Condition, Plan } from '../select/plan.ts';
import { forEachId, longWindows, shortWindows, tiers, viewOf, type Winnowing, winnow } from './id-keys.ts';
import { afterHeader, hasTier, type IdDirectory } from './id-segment.ts';

/** The keys that a file needs. */
export type IdSearch =
  | { readonly type: 'key'; readonly key: bigint; readonly tier: number }
  | { readonly type: 'and' | 'or'; readonly of: readonly IdSearch[] };

/** This label isn't indexed, because its 19 digits would add keys to every row. */
export const unindexedLabel = 'observed_timestamp';
/** Each key costs a request for each segment. */
const [keysPerIdMax, keysMax] = [2, 64];
/** The names of pods and classes are long too, but they don't match this. */
const idPattern = /[0-9a-f-]{16}|(?=[a-z]{0,15}\d)[0-9a-z]{16}|(?:\d[a-z-]?){10}/i;

type Found = IdSearch | undefined;

function join(type: 'and' | 'or', parts: readonly Found[]): Found {
  const of = parts.filter((part) => part !== undefined);
  return of.length === 0 || (type === 'or' && of.length < parts.length) ? undefined : { type, of };
}

/** Prefers the last keys, because ids often begin with a constant or a time. */
function ofText(text: string, shortTier: number): Found {
  if (!idPattern.test(text)) return undefined;
  const bytes = Buffer.from(text);
  function keysOf(winnowing: Winnowing, tier: number): IdSearch[] {
    const keys: IdSearch[] = [];
    const add = (upper: number, lower: number) =>
      keys.push({ type: 'key', key: (BigInt(upper >>> 0) << 32n) | BigInt(lower >>> 0), tier });
    forEachId(bytes, 0, bytes.length, (start, end) => winnow(viewOf(bytes), start, end, winnowing, add));
    return keys.reverse().slice(0, keysPerIdMax);
  }
  return join('and', [...keysOf(longWindows, tiers.long), ...keysOf(shortWindows, shortTier)]);
}

function ofNeeds(needs: Needs | undefined, tier: number): Found {
  if (!needs || needs.type === 'trace') return undefined;
  if (needs.type === 'text') return ofText(needs.text, tier);
  // The index has the ids that escapes stand for.
  return join(
    needs.type,
    needs.of.filter((part) => part !== anyEscape).map((part) => ofNeeds(part, tier)),
  );
}

/** With a suffix, a name stands for metadata that clashes with a stream label. */
const isIndexed = (label: string | undefined): boolean => !label?.startsWith(unindexedLabel);

function ofCondition(condition: Condition): Found {
  if (condition.type !== 'matcher') return join(condition.type, [condition.left, condition.right].map(ofCondition));
  const { name, values } = condition.matcher;
  // The roll-ups of streams serve a selector.
  if (!values || condition.isOfSelector || !isIndexed(name)) return undefined;
  return join(
    'or',
    Array.from(values, (value) => ofText(value, tiers.shortOfLabels)),
  );
}

const ofTest = ({ needs, label }: LineTest): Found =>
  isIndexed(label?.name) ? ofNeeds(needs, label ? tiers.shortOfLabels : tiers.shortOfLines) : undefined;

function ofClause(clause: SearchFilter): Found {
  if (clause.type !== 'term') return join(clause.type, clause.parts.map(ofClause));
  return clause.isNegated || !isIndexed(clause.field?.label)
    ? undefined
    : ofNeeds(clause.valueNeeds, tiers.shortOfLabels);
}

const keyCountOf = (search: IdSearch): number =>
  search.type === 'key' ? 1 : search.of.reduce((sum, part) => sum + keyCountOf(part), 0);

/** Undefined unless each line that passes a plan has an id, in its text or in a label. */
export function idSearchOf({ lineFilters, clauses, implied, conditions }: Plan): IdSearch | undefined {
  const search = join('and', [
    ...lineFilters.map(({ operator, tests }) => (operator[0] === '|' ? join('or', tests.map(ofTest)) : undefined)),
    ...clauses.map(ofClause),
    ...implied.map(({ names, needs }) => (names.every(isIndexed) ? ofNeeds(needs, tiers.shortOfLabels) : undefined)),
    ...conditions.map(ofCondition),
  ]);
  return search && keyCountOf(search) <= keysMax ? search : undefined;
}

/** For each file that may pass a search, a millisecond within its bounds, from the base hour. Throws ParquetError. */
export async function findIds(read: ReadRange, { files, size }: IdDirectory, search: IdSearch): Promise<number[]> {
  async function passing(part: IdSearch, candidates: readonly IndexedFile[]): Promise<readonly IndexedFile[]> {
    if (part.type === 'key') {
      if (!candidates.some((file) => hasTier(file, part.tier))) return candidates;
      const hits = new Set(Array.from(await findHashInSegment(afterHeader(read), size, part.key), (i) => files[i]));
      return candidates.filter((file) => hits.has(file) || !hasTier(file, part.tier));
    }
    if (part.type === 'or')
      return [...new Set((await Promise.all(part.of.map((one) => passing(one, candidates)))).flat())];
    let left = candidates;
    for (const one of part.of) left = await passing(one, left);
    return left;
  }
  return (await passing(search, files)).map(({ timeMs }) => timeMs);
}
