// Reads and checks rule files: those of Prometheus, Loki and mimirtool, and PrometheusRule objects.
import { templateProblem } from '../templates/alert-template.ts';
import { languageNames, languagesOf, likelyLanguage, queryProblem } from './languages.ts';
import {
  durationMs,
  type GroupDefinition,
  type Language,
  languages,
  type StringMap,
  type WrittenGroup,
  type WrittenRule,
} from './rule-group.ts';
import { type Fields, readDocuments, shown, type YamlLimits } from './yaml-fields.ts';

/** A group in a file. */
export interface FileGroup {
  readonly definition: GroupDefinition;
  readonly line: number;
  /** The file's `namespace`, or `<namespace>/<name>` of a PrometheusRule. */
  readonly namespace: string | undefined;
  /** The file's `tenant`, or the annotation `signaldb/tenant` of a PrometheusRule. */
  readonly tenant: string | undefined;
  /** The lines of the queries that are valid in PromQL and in LogQL, with the language that was chosen. */
  readonly guesses: readonly { readonly line: number; readonly language: Language }[];
}

export interface ReadOptions {
  /** The language of queries that are valid in PromQL and in LogQL. By default, the file's other rules decide. */
  readonly preferred?: 'promql' | 'logql' | undefined;
  readonly limits?: YamlLimits;
  /** The most rules of a group. No query of a larger group is parsed. */
  readonly rulesMax?: number;
}

const groupKeys = ['name', 'interval', 'query_offset', 'limit', 'language', 'labels', 'rules'];
/** Mimir's name of `query_offset`, and Thanos' choice to go on without some data, which a rule here never does. */
const foreignGroupKeys = ['evaluation_delay', 'partial_response_strategy'];
const alertKeys = ['for', 'keep_firing_for', 'annotations'];
const ruleKeys = ['record', 'alert', 'expr', 'language', 'range', 'labels', ...alertKeys];

const intervalMsMin = 1000;
const nameCharsMax = 1000;
const exprCharsMax = 64 << 10;

interface ReadRule {
  readonly fields: Fields;
  readonly written: WrittenRule;
  readonly candidates: readonly Language[];
}

interface ReadGroup extends Pick<FileGroup, 'namespace' | 'tenant'> {
  readonly fields: Fields;
  readonly written: WrittenGroup;
  readonly rules: readonly ReadRule[];
}

function readLabels(owner: Fields, key: 'labels' | 'annotations', hasTemplates: boolean): StringMap | undefined {
  const fields = owner.mapping(key);
  const entries = fields?.keys.map((name) => {
    const value = fields.string(name) ?? '';
    if (name === '') fields.report(name, `a name in "${key}" is empty`);
    if (name === '__name__' && key === 'labels') fields.report(name, 'a rule cannot set the label __name__');
    const problem = hasTemplates && templateProblem(value);
    if (problem) fields.report(name, `invalid template in ${shown(name)}: ${problem}`);
    return [name, value];
  });
  return entries?.length ? Object.fromEntries(entries) : undefined;
}

function readName(fields: Fields, key: string): string {
  const name = fields.required(key);
  if (name.length > nameCharsMax) fields.report(key, `"${key}" has more than ${nameCharsMax} characters`);
  return name;
}

function candidatesOf(fields: Fields, expr: string, stated: Language | undefined, preferred?: Language): Language[] {
  if (expr.trim() === '') return [];
  if (expr.length > exprCharsMax) return fields.report('expr', `"expr" has more than ${exprCharsMax} characters`) ?? [];
  const found = stated ? [stated].filter((one) => !queryProblem(expr, one)) : languagesOf(expr);
  if (found.length > 0) return found;
  const likely = likelyLanguage(expr);
  const language = stated ?? (likely === 'promql' ? (preferred ?? likely) : likely);
  return fields.report('expr', `invalid ${languageNames[language]} in "expr": ${queryProblem(expr, language)}`) ?? [];
}

function readRule(fields: Fields, groupLanguage: Language | undefined, { preferred }: ReadOptions): ReadRule {
  fields.allow(ruleKeys);
  // Generated files have both fields, one of them empty.
  const [isAlert, isRecord] = ['alert', 'record'].map((key) => Boolean(fields.string(key))) as [boolean, boolean];
  if (isAlert === isRecord) fields.report(undefined, 'a rule needs either "alert" or "record"');
  const written: WrittenRule = {
    record: isRecord ? readName(fields, 'record') : undefined,
    alert: isAlert ? readName(fields, 'alert') : undefined,
    expr: fields.required('expr'),
    language: fields.choice('language', languages),
    range: fields.duration('range'),
    for: fields.duration('for'),
    keep_firing_for: fields.duration('keep_firing_for'),
    labels: readLabels(fields, 'labels', isAlert),
    annotations: readLabels(fields, 'annotations', isAlert),
  };
  if (isRecord && !isAlert) {
    if (/[{}]/.test(written.record!))
      fields.report('record', '"record" is a metric name without braces. Put labels into "labels"');
    const used = [durationMs(written.for), durationMs(written.keep_firing_for), written.annotations];
    for (const key of alertKeys.filter((_, i) => used[i]))
      fields.report(key, `only an alerting rule can have "${key}"`);
  }
  const candidates = candidatesOf(fields, written.expr, written.language ?? groupLanguage, preferred);
  if (written.range !== undefined && candidates.some((language) => language !== 'traceql'))
    fields.report('range', 'only a TraceQL rule can have "range". Other queries state their own range');
  if (durationMs(written.range) === 0) fields.report('range', '"range" must be longer than 0s');
  return { fields, written, candidates };
}

function readGroup(fields: Fields, owner: Pick<FileGroup, 'namespace' | 'tenant'>, options: ReadOptions): ReadGroup {
  fields.allow([...groupKeys, ...foreignGroupKeys]);
  const [interval, limit] = [fields.duration('interval'), fields.string('limit')];
  if ((durationMs(interval) || intervalMsMin) < intervalMsMin)
    fields.report('interval', '"interval" must be at least 1s');
  if (limit !== undefined && !/^\d{1,15}$/.test(limit))
    fields.report('limit', `"limit" must be a whole number, not ${shown(limit)}`);
  const language = fields.choice('language', languages);
  const [items, { rulesMax = Infinity }] = [fields.mappings('rules'), options];
  if (items.length > rulesMax) fields.report('rules', `the group has ${items.length} rules; send at most ${rulesMax}`);
  const rules = items.length > rulesMax ? [] : items.map((rule) => readRule(rule, language, options));
  const written: WrittenGroup = {
    name: readName(fields, 'name'),
    interval,
    query_offset: fields.duration('query_offset'),
    evaluation_delay: fields.duration('evaluation_delay'),
    limit: Number(limit) || undefined,
    language,
    labels: readLabels(
      fields,
      'labels',
      rules.some((rule) => rule.written.alert),
    ),
    rules: rules.map((rule) => rule.written),
  };
  return { ...owner, fields, written, rules };
}

function groupsOfDocument(document: Fields, options: ReadOptions): ReadGroup[] {
  const kind = document.string('kind');
  if (kind === 'List' || kind === 'PrometheusRuleList')
    return document.mappings('items').flatMap((item) => groupsOfDocument(item, options));
  if (kind === undefined) {
    document.allow(['groups', 'namespace', 'tenant']);
    const owner = { namespace: document.string('namespace'), tenant: document.string('tenant') };
    return document.mappings('groups').map((group) => readGroup(group, owner, options));
  }
  if (kind !== 'PrometheusRule') return document.report('kind', `expected a PrometheusRule, not ${shown(kind)}`) ?? [];
  const metadata = document.mapping('metadata');
  const owner = {
    namespace: [metadata?.string('namespace'), metadata?.string('name')].filter(Boolean).join('/') || undefined,
    tenant: metadata?.mapping('annotations')?.string('signaldb/tenant'),
  };
  const spec = document.mapping('spec') ?? document.report(undefined, 'the PrometheusRule has no "spec"');
  return (spec?.allow(['groups']).mappings('groups') ?? []).map((group) => readGroup(group, owner, options));
}

function finish(groups: readonly ReadGroup[], options: ReadOptions): FileGroup[] {
  const names = new Set<string>();
  for (const { fields, tenant, namespace, written } of groups) {
    const key = JSON.stringify([tenant, namespace, written.name]);
    if (names.has(key)) fields.report('name', `another group is named ${shown(written.name)}. Rename one`);
    names.add(key);
  }
  const rules = groups.flatMap((group) => group.rules);
  // `vector(1)` is valid in both languages, so it is no evidence.
  const isOnly = (language: Language, other: Language) =>
    rules.some(({ candidates, written }) => candidates.join() === language && queryProblem(written.expr, other));
  const isPrometheusFile = () => isOnly('promql', 'logql') && !isOnly('logql', 'promql');
  const hasDoubts = rules.some(({ candidates }) => candidates.length > 1);
  const guess = options.preferred ?? (hasDoubts && isPrometheusFile() ? 'promql' : 'logql');
  return groups.map(({ fields, written, rules, namespace, tenant }) => ({
    definition: {
      version: 1,
      written,
      languages: rules.map(({ candidates }) => (candidates.length === 1 ? candidates[0]! : guess)),
    },
    line: fields.lineOf(),
    namespace,
    tenant,
    guesses: rules
      .filter(({ candidates }) => candidates.length > 1)
      .map((rule) => ({ line: rule.fields.lineOf('expr'), language: guess })),
  }));
}

/** Reads the groups of a file. @throws RuleFileError */
export function readRules(text: string, options: ReadOptions = {}): FileGroup[] {
  return readDocuments(text, options.limits ?? {}, (documents) =>
    finish(
      documents.flatMap((document) => groupsOfDocument(document, options)),
      options,
    ),
  );
}

/** Reads a single group, as the ruler APIs get it. Undefined if the text is empty. @throws RuleFileError */
export function readRuleGroup(text: string, options: ReadOptions = {}): GroupDefinition | undefined {
  return readDocuments(text, options.limits ?? {}, ([document, second]) => {
    second?.report(undefined, 'a second document begins here. Send one group at a time');
    if (document?.has('groups')) return document.report('groups', 'send one group, without the line "groups:"');
    const owner = { namespace: undefined, tenant: undefined };
    return document && finish([readGroup(document, owner, options)], options)[0]!.definition;
  });
}
