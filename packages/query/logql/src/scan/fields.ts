// Plans which fields of a line decide the result of a pipeline.
import type { LabelFilter, SearchFilter, Stage, Unwrap } from '../ast.ts';
import { type Names, namesRead, readsLine } from '../pipeline/usage.ts';
import { hasOnlyFields, keysOfField, termsOf } from '../search/compile.ts';
import { labelOfField } from '../search/line-fields.ts';
import type { Unit } from '../values/units.ts';

/** A label that the query uses only as a number. Lines may differ in it and still have the same result. */
export interface Measure {
  readonly label: string;
  readonly unit: Unit;
  /** The numbers that filters compare it with. */
  readonly thresholds: readonly number[];
}

/** A label, and the keys that lead to its value in a line. Only their ASCII letters and digits count. */
export interface Field {
  readonly label: string;
  readonly path: readonly string[];
  /** Whether the value is somewhere within the one at `path`. */
  readonly isWithin?: boolean;
}

export type Parser = Extract<Stage, { type: 'json' | 'logfmt' | 'pattern' | 'regexp' | 'search' | 'field' }>;

/** What is known of a query. `labels` are those of its result, such as the names in `by`. */
export interface Usage {
  readonly stages: readonly Stage[];
  readonly wanted: Names;
  readonly labels: readonly string[];
  readonly unwrap?: Unwrap | undefined;
}

const isKnown = (stage: Stage): stage is Parser =>
  ['json', 'pattern', 'regexp', 'field'].includes(stage.type) ||
  (stage.type === 'search' && hasOnlyFields(stage.filter)) ||
  (stage.type === 'logfmt' && !stage.strict);

/** The parsers of a pipeline, if nothing else reads the line and all of them have signatures. Otherwise none. */
export function knownParsers(stages: readonly Stage[]): Parser[] {
  const readers = stages.filter(readsLine);
  return readers.every(isKnown) ? readers : [];
}

const fieldsNamed = (name: string, label: string): Field[] =>
  keysOfField(name).map((key) => ({ label, path: key.split('.') }));

/** A search sets no labels, so its fields are grouped under names that no label has. */
const fieldsSearched = (filter: SearchFilter) => [
  ...Map.groupBy(
    termsOf(filter).flatMap(({ field }) => field ?? []),
    ({ name }) => `search ${name}`,
  ),
];

/** The fields that a search only compares with numbers of one unit. */
const measuresOfSearch = (filter: SearchFilter): Measure[] =>
  fieldsSearched(filter).flatMap(([label, uses]) => {
    const unit = uses[0]!.threshold?.unit;
    if (!unit || uses.some(({ threshold }) => threshold?.unit !== unit)) return [];
    return { label, unit, thresholds: uses.map(({ threshold }) => threshold!.value) };
  });

export function fieldsOf(
  parser: Exclude<Parser, { type: 'pattern' | 'regexp' }>,
  wanted: ReadonlySet<string>,
): Field[] {
  if (parser.type === 'field') return fieldsNamed(parser.name, labelOfField(parser.name));
  if (parser.type === 'search')
    return fieldsSearched(parser.filter).flatMap(([label, uses]) => fieldsNamed(uses[0]!.name, label));
  if (parser.extractions.length === 0)
    return [...wanted].map((label) => ({ label, path: parser.type === 'json' ? label.split('_') : [label] }));
  return parser.extractions
    .filter(({ name }) => wanted.has(name))
    .flatMap(({ name: label, path }) => {
      const index = path.findIndex((step) => typeof step === 'number');
      const own = { label, path: (index < 0 ? path : path.slice(0, index)).map(String), isWithin: index >= 0 };
      return parser.type === 'json' ? [own] : [own, { label, path: [label] }];
    });
}

const leavesOf = (filter: LabelFilter): LabelFilter[] =>
  'left' in filter ? [...leavesOf(filter.left), ...leavesOf(filter.right)] : [filter];

/** The labels that a stage other than a filter reads or sets by name. */
function namesIn(stage: Stage): readonly string[] {
  if (stage.type === 'label-filter' || stage.type === 'field') return [];
  if (stage.type === 'drop' || stage.type === 'keep')
    return stage.labels.flatMap(({ name, matcher }) => (matcher ? [name] : []));
  return [...(namesRead(stage) ?? []), ...(stage.type === 'label_format' ? stage.formats.map(({ name }) => name) : [])];
}

export const unitOf = ({ conversion }: Unwrap): Unit =>
  conversion === undefined ? 'number' : conversion === 'bytes' ? 'bytes' : 'duration';

/** Returns the measures for a pipeline that has one parser. */
export function measuresOf({ stages, wanted, labels, unwrap }: Usage): Measure[] {
  const search = stages.find((stage) => stage.type === 'search');
  if (search) return measuresOfSearch(search.filter);
  const filters = [
    ...stages.flatMap((stage) => (stage.type === 'label-filter' ? [stage.filter] : [])),
    ...(unwrap?.filters ?? []),
  ].flatMap(leavesOf);
  const strings = new Set([
    ...labels,
    ...stages.flatMap(namesIn),
    ...filters.flatMap((filter) =>
      filter.type === 'matcher' ? filter.matcher.name : filter.type === 'ip' ? filter.name : [],
    ),
  ]);
  const comparisons = filters.filter((filter) => filter.type === 'comparison');
  const uses = [...(unwrap ? [{ name: unwrap.name, unit: unitOf(unwrap) }] : []), ...comparisons];
  return [...Map.groupBy(uses, ({ name }) => name)].flatMap(([label, own]) => {
    const { unit } = own[0]!;
    // One key can give a label with the suffix or without it, and the labels of errors have other sources.
    const hasOneSource = !/^__|_extracted$/.test(label) && !wanted?.has(`${label}_extracted`);
    if (strings.has(label) || !hasOneSource || own.some((use) => use.unit !== unit)) return [];
    return { label, unit, thresholds: own.flatMap((use) => ('value' in use ? use.value : [])) };
  });
}
