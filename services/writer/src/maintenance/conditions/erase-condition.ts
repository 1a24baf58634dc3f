// What the condition of an erasure means in the table of a signal, or in a copy of one. An attribute's value may be in
// the overflow column instead of its own, and a level may be a guess. A row for which the condition can't be decided is
// kept and reported.
import { quoteIdentifier } from '@signaldb/duckdb';
import { nameOf, tokensOf } from '@signaldb/duckdb/syntax';
import { signalTables } from '@signaldb/tables';
import { type Condition, type Predicate, parseCondition, type ValueKind } from '../../retention-condition.ts';
import { type Attribute, attributeTestSql, hasOverflowSql, isNegative } from './attribute-test.ts';
import { withEscapedPatterns } from './escaped-patterns.ts';
import { guessedLevelSql, levelColumns, levelEvidenceColumns } from './guessed-level.ts';
import { otherPlaces } from './other-places.ts';

/** A table's columns by name. Those with lists and other types have no kind. */
export type ColumnKinds = ReadonlyMap<string, ValueKind | undefined>;

export interface EraseCondition {
  /** SQL that is true for the rows to erase. */
  readonly erased: string;
  /** Plain tests that all rows of interest pass. A query can skip files by them. */
  readonly required?: readonly string[];
  /** SQL for the rows that stay although the condition may mean them, each with the reason and a remedy. */
  readonly undecided: readonly { readonly where: string; readonly reason: string }[];
  /** SQL for the other rows that would match if their attributes in `place` counted. They may be the same person's. */
  readonly similar: readonly { readonly where: string; readonly place: string }[];
  /** The named attributes that have no column, each with SQL for the rows that have it. */
  readonly withoutColumn: readonly { readonly name: string; readonly where: string }[];
}

/** A condition in SQL, and the columns that it names. */
interface Translated {
  readonly attributes: readonly Attribute[];
  readonly names: readonly string[];
  /** With guessed levels taken as they are. */
  readonly trusting: string;
  /** @param isGuessed SQL for the rows whose level is unknown */
  strict(isGuessed: string): string;
  /** The rows with a value in the overflow column that decides, and can't be tested. */
  readonly untested: string;
}

const attributePrefixes = [...new Set(signalTables.flatMap(({ attributes }) => Object.keys(attributes)))];

export function eraseCondition(where: string, columns: ColumnKinds): EraseCondition {
  const condition = translate(where, columns);
  // The line breaks end a comment at the end of a condition.
  const escaped = withEscapedPatterns(where).map((spelled) => ({
    where: `(${translate(spelled, columns).erased}\n) AND (${condition.erased}\n) IS NOT TRUE`,
    reason: `a cast to text adds backslashes to their values. Use the condition ${spelled}`,
  }));
  return { ...condition, undecided: [...condition.undecided, ...escaped] };
}

/** The columns decide, not the table's name: pipelines and `CREATE TABLE … AS` copy the overflow columns too. */
function translate(where: string, columns: ColumnKinds): EraseCondition {
  const hasList = (name: string) => columns.has(name) && columns.get(name) === undefined;
  const prefixes = attributePrefixes.filter((prefix) => hasList(`${prefix}_overflow`));
  if (prefixes.length === 0) return { erased: where, undecided: [], similar: [], withoutColumn: [] };
  const attributeOf = (name: string) => findAttribute(name, prefixes, columns);
  const simple = parsed(where);
  const { attributes, names, trusting, strict, untested } = simple
    ? byTests(simple, attributeOf)
    : asWhole(where, attributeOf);
  const hasLevel = names.some(isLevel) && levelEvidenceColumns.every((name) => columns.has(name));
  const erased = hasLevel ? strict(guessedLevelSql((name) => columns.has(name))) : trusting;
  const guessed = {
    where: `(${trusting}) AND (${erased}) IS NOT TRUE`,
    reason: 'their level was guessed from their words. Name them by their labels or their body',
  };
  const overflows = [...new Set(attributes.map(({ overflow }) => overflow))];
  const inOverflow = {
    where: untested,
    reason: `the condition can't test their value in ${overflows.join(' or ')}. ${simple ? '' : 'Use only =, IN and LIKE with AND and OR, or '}${simple ? 'Test' : 'test'} that column, as in ${overflows[0]}::VARCHAR LIKE '%value%'`,
  };
  return {
    erased,
    required: conjunctsOf(simple ?? [])
      .filter(({ column }) => !attributeOf(column) && !isLevel(column))
      .map(({ column, test }) => `${quoteIdentifier(column)} ${test}`),
    undecided: [...(hasLevel ? [guessed] : []), ...(attributes.length > 0 ? [inOverflow] : [])],
    similar:
      simple && attributes.some(isOfItem) && !hasNegation(simple)
        ? otherPlaces(hasList).map(({ place, move }) => {
            const moved = byTests(simple, (name) => {
              const attribute = attributeOf(name);
              // The attributes of the resource and the scope usually narrow the condition.
              return attribute && isOfItem(attribute) ? move(attribute) : attribute;
            });
            return { place, where: `(${moved.trusting}) AND (${trusting}) IS NOT TRUE` };
          })
        : [],
    withoutColumn: attributes
      .filter(({ column }) => column === undefined)
      .map((attribute) => ({ name: attribute.name, where: hasOverflowSql(attribute) })),
  };
}

const isLevel = (name: string): boolean => levelColumns.includes(name.toLowerCase());

const isOfItem = ({ overflow }: Attribute): boolean => !/^(?:resource|scope)_/.test(overflow);

const hasNegation = (condition: Condition): boolean =>
  condition.some((part) => isNegative(typeof part === 'string' ? part : part.test));

/** The tests that only AND joins to the rest. */
function conjunctsOf(condition: Condition): Predicate[] {
  let depth = 0;
  const outer = condition.filter((part) => {
    depth += Number(part === '(') - Number(part === ')');
    return depth === 0;
  });
  if (outer.includes('OR')) return [];
  return outer.filter((part, i): part is Predicate => typeof part !== 'string' && outer[i - 1] !== 'NOT');
}

function parsed(where: string): Condition | undefined {
  try {
    return parseCondition(where);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Names in SQL ignore case. */
function findAttribute(name: string, prefixes: readonly string[], columns: ColumnKinds): Attribute | undefined {
  const lower = name.toLowerCase();
  const path = lower === 'service_name' ? 'resource.service.name' : lower;
  const prefix = prefixes.find((each) => path.startsWith(`${each}.`));
  if (prefix === undefined) return undefined;
  const stored = path === 'resource.service.name' ? 'service_name' : lower;
  const column = [...columns.keys()].find((each) => each.toLowerCase() === stored);
  const kind = column === undefined ? undefined : columns.get(column);
  return { name, column, kind, overflow: `${prefix}_overflow`, key: path.slice(prefix.length + 1) };
}

/** A condition with the grammar of retention: each of its tests also applies to the values in the overflow column. */
function byTests(condition: Condition, attributeOf: (name: string) => Attribute | undefined): Translated {
  const parts = condition.map((part) => {
    if (typeof part === 'string') return { name: '', sql: part };
    const attribute = attributeOf(part.column);
    const sql = attribute ? attributeTestSql(attribute, part) : `(${quoteIdentifier(part.column)} ${part.test})`;
    return { name: part.column, sql, attribute };
  });
  const trusting = parts.map(({ sql }) => sql).join(' ');
  const unknown = parts.flatMap(({ sql, attribute }) =>
    attribute ? `${hasOverflowSql(attribute)} AND ${sql} IS NULL` : [],
  );
  return {
    attributes: parts.flatMap(({ attribute }) => attribute ?? []),
    names: parts.map(({ name }) => name),
    trusting,
    strict: (isGuessed) =>
      parts
        .map(({ name, sql }) => (isLevel(name) ? `CASE WHEN ${isGuessed} THEN NULL ELSE ${sql} END` : sql))
        .join(' '),
    untested: `(${unknown.join(' OR ')}) AND (${trusting}) IS NULL`,
  };
}

/** Any other SQL sees only the columns. If it names an overflow column, it takes care of the values in there. */
function asWhole(where: string, attributeOf: (name: string) => Attribute | undefined): Translated {
  const names = [...tokensOf(where)].flatMap((token) => nameOf(token) ?? []);
  const attributes = names
    .flatMap((name) => attributeOf(name) ?? [])
    .filter(({ overflow }) => !names.some((name) => name.toLowerCase() === overflow));
  const untested = ['FALSE', ...attributes.map(hasOverflowSql)].join(' OR ');
  // The line break ends a comment at the end of the condition.
  const trusting = `(${where}\n) AND NOT (${untested})`;
  return { attributes, names, trusting, strict: (isGuessed) => `${trusting} AND NOT ${isGuessed}`, untested };
}
