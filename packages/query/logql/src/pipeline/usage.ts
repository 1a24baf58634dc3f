// What stages read and change. An engine uses this to move filters forward, and to skip columns and fields.
import type { LabelFilter, Stage } from '../ast.ts';
import { hasOnlyFields, keysOfField, termsOf } from '../search/compile.ts';
import { labelOfField } from '../search/line-fields.ts';

/** Names of labels. Undefined stands for all labels. */
export type Names = ReadonlySet<string> | undefined;

/** The labels that describe an error. */
export const errorNames = ['__error__', '__error_details__', '__preserve_error__'];

/** Ids, times and codes contain short strings by chance. */
const unsearched = new Set(['trace_id', 'span_id', 'observed_timestamp', 'severity_number', 'flags', ...errorNames]);

/** An SDK adds these to all lines of a process, so `node` or `python` would find them all. */
const ofRuntime = /^(telemetry_(sdk|distro|auto)|process_(runtime|executable|command))(_|$)/;

/** Whether `label("…")` without a name tests this label. */
export const isSearchedLabel = (name: string): boolean => !unsearched.has(name) && !ofRuntime.test(name);

/** The labels that a filter reads. */
export function namesInFilter(filter: LabelFilter): string[] {
  if (filter.type === 'matcher') return [filter.matcher.name];
  return 'name' in filter ? [filter.name] : [...namesInFilter(filter.left), ...namesInFilter(filter.right)];
}

const hasIpFilter = (filter: LabelFilter): boolean =>
  filter.type === 'ip' || ('left' in filter && (hasIpFilter(filter.left) || hasIpFilter(filter.right)));

/** The templates of a stage. */
export const templatesOf = (stage: Stage) =>
  stage.type === 'line_format'
    ? [stage.template]
    : stage.type === 'label_format'
      ? stage.formats.flatMap((format) => ('template' in format ? [format.template] : []))
      : [];

const labelsOfField = (name: string): string[] => keysOfField(name).map(labelOfField);

/** The labels that a stage reads. Undefined if it may read all. */
export function namesRead(stage: Stage): readonly string[] | undefined {
  if (stage.type === 'label-filter') return namesInFilter(stage.filter);
  if (stage.type === 'field') return labelsOfField(stage.name);
  if (stage.type === 'search')
    return hasOnlyFields(stage.filter)
      ? termsOf(stage.filter).flatMap(({ field }) => labelsOfField(field!.name))
      : undefined;
  if (stage.type === 'line-filter') {
    const names = stage.tests.flatMap(({ label }) => (label ? [label.name] : []));
    return names.every((name) => name !== undefined) ? names : undefined;
  }
  const templates = templatesOf(stage);
  if (templates.some(({ labels }) => !labels)) return undefined;
  const renamed =
    stage.type === 'label_format' ? stage.formats.flatMap((format) => ('from' in format ? [format.from] : [])) : [];
  return [...renamed, ...templates.flatMap(({ labels }) => [...labels!])];
}

/** Whether the stage may remove lines. */
export const isFilter = ({ type }: Stage): boolean => type === 'search' || type.endsWith('-filter');

/** The searches that see lines and labels as they are stored. An engine runs them before the other stages. */
export function storedSearches(stages: readonly Stage[]): Stage[] {
  const end = stages.findIndex((stage) => !isFilter(stage));
  return stages.filter(({ type }, i) => type === 'search' && (end < 0 || i < end));
}

/** Whether the stage extracts labels from the line. */
export const isParser = ({ type }: Stage): boolean => ['json', 'logfmt', 'regexp', 'pattern', 'unpack'].includes(type);

export const changesLine = ({ type }: Stage): boolean =>
  type === 'line_format' || type === 'unpack' || type === 'decolorize';

/** Whether the stage reads the text or the time of the line. */
export const readsLine = (stage: Stage): boolean =>
  ['line-filter', 'search', 'field'].includes(stage.type) ||
  isParser(stage) ||
  changesLine(stage) ||
  templatesOf(stage).some((template) => template.readsLine);

/** Whether the stage may set, change or remove a label. */
export function mayChange(stage: Stage, name: string): boolean {
  if (stage.type === 'search') return false;
  if (stage.type === 'field') return name === labelOfField(stage.name);
  if (errorNames.includes(name)) return stage.type !== 'line-filter';
  if (stage.type === 'drop') return stage.labels.some((label) => label.name === name);
  if (stage.type === 'label_format')
    return stage.formats.some((format) => format.name === name || ('from' in format && format.from === name));
  return stage.type === 'keep' || isParser(stage);
}

/** The labels on which the result of stages depends, if only `results` are used after them. */
export function namesUsed(stages: readonly Stage[], results: Names): Names {
  const names = new Set(results);
  let usesAll = results === undefined;
  for (const stage of stages.toReversed()) {
    // A parser has to know all stored labels, even dropped ones, to name its fields.
    if (usesAll && isParser(stage)) return undefined;
    if (usesAll && stage.type === 'keep') for (const { name } of stage.labels) names.add(name);
    const read = namesRead(stage);
    usesAll = read === undefined || (usesAll && stage.type !== 'keep');
    for (const name of read ?? []) names.add(name);
    if (stage.type === 'label-filter' && hasIpFilter(stage.filter)) names.add('__error__');
  }
  // A field gets the suffix if a stored label has its name.
  for (const name of names) if (name.endsWith('_extracted')) names.add(name.slice(0, -'_extracted'.length));
  return usesAll ? undefined : names;
}
