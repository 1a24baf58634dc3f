// Reads and checks rule files: those of Prometheus, Loki and mimirtool, and PrometheusRule objects.

import { z } from '@signaldb/runtime';
import type { TypedYaml } from '@signaldb/runtime/typed-yaml';
import { templateProblem } from '../templates/alert-template.ts';
import {
  duration,
  optional,
  readDocuments,
  requiredText,
  shown,
  stringMap,
  text,
  type YamlLimits,
} from './documents.ts';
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

/** A group in a file. */
export interface FileGroup {
  readonly definition: GroupDefinition;
  readonly line: number;
  /** The file's `namespace`, or `<namespace>/<name>` of a PrometheusRule. */
  readonly namespace: string | undefined;
  /** The Kubernetes namespace of a PrometheusRule. */
  readonly objectNamespace?: string | undefined;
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

const intervalMsMin = 1000;
const nameCharsMax = 1000;
const exprCharsMax = 64 << 10;

const name = requiredText.max(nameCharsMax, `write at most ${nameCharsMax} characters`);
/** Generated files have both `alert` and `record`, one of them empty. */
const ruleName = text.transform((value) => value || undefined).pipe(name.optional());
const language = optional(z.enum(languages));
const someStrings = stringMap.transform((map) => (Object.keys(map).length > 0 ? map : undefined));

/** The order of the keys here is that in a stored definition. */
const ruleFields = z.strictObject({
  record: ruleName,
  alert: ruleName,
  expr: requiredText.max(exprCharsMax, `write at most ${exprCharsMax} characters`),
  language,
  range: duration.refine((range) => durationMs(range) !== 0, 'write more than 0s'),
  for: duration,
  keep_firing_for: duration,
  labels: someStrings,
  annotations: someStrings,
});

const groupFields = z.strictObject({
  name,
  interval: duration.refine(
    (interval) => (durationMs(interval) || intervalMsMin) >= intervalMsMin,
    'write at least 1s',
  ),
  query_offset: duration,
  /** Mimir's name of `query_offset`. */
  evaluation_delay: duration,
  limit: optional(
    z.string().regex(/^\d{1,15}$/, { error: ({ input }) => `write a whole number, not ${shown(String(input))}` }),
  ).transform((limit) => Number(limit) || undefined),
  language,
  labels: someStrings,
});

const objectFields = z.object({
  metadata: optional(
    z.object({ namespace: text, name: text, annotations: optional(z.object({ 'signaldb/tenant': text })) }),
  ),
  spec: z.unknown().refine(Boolean, 'this is missing. Add it, with "groups"'),
});

interface ReadRule {
  readonly yaml: TypedYaml;
  readonly written: WrittenRule;
  readonly candidates: readonly Language[];
}

type Owner = Partial<Pick<FileGroup, 'namespace' | 'objectNamespace' | 'tenant'>>;

interface ReadGroup extends Owner {
  readonly yaml: TypedYaml;
  readonly written: WrittenGroup;
  readonly rules: readonly ReadRule[];
}

function checkLabels(yaml: TypedYaml, key: string, labels: StringMap | undefined, hasTemplates: boolean): void {
  for (const [name, value] of Object.entries(labels ?? {})) {
    if (name === '') yaml.report([key], 'a name is empty');
    if (name === '__name__' && key === 'labels') yaml.report([key, name], 'a rule cannot set the label __name__');
    const problem = hasTemplates && templateProblem(value);
    if (problem) yaml.report([key, name], `invalid template: ${problem}`);
  }
}

function candidatesOf(yaml: TypedYaml, expr: string, stated: Language | undefined, preferred?: Language): Language[] {
  const found = stated ? [stated].filter((one) => !queryProblem(expr, one)) : languagesOf(expr);
  if (found.length > 0) return found;
  const likely = likelyLanguage(expr);
  const language = stated ?? (likely === 'promql' ? (preferred ?? likely) : likely);
  yaml.report(['expr'], `invalid ${languageNames[language]}: ${queryProblem(expr, language)}`);
  return [];
}

function readRule(yaml: TypedYaml, groupLanguage: Language | undefined, { preferred }: ReadOptions): ReadRule[] {
  const written = yaml.read([], ruleFields);
  if (!written) return [];
  const { alert, record } = written;
  if (!alert === !record) yaml.report([], 'a rule needs either "alert" or "record"');
  for (const key of ['labels', 'annotations'] as const) checkLabels(yaml, key, written[key], Boolean(alert));
  if (record && !alert) {
    if (/[{}]/.test(record)) yaml.report(['record'], 'write a metric name without braces. Put labels into "labels"');
    const timed = (['for', 'keep_firing_for'] as const).filter((key) => durationMs(written[key]));
    for (const key of written.annotations ? [...timed, 'annotations'] : timed)
      yaml.report([key], `only an alerting rule can have "${key}"`);
  }
  const candidates = candidatesOf(yaml, written.expr, written.language ?? groupLanguage, preferred);
  if (written.range !== undefined && candidates.some((language) => language !== 'traceql'))
    yaml.report(['range'], 'only a TraceQL rule can have "range". Other queries state their own range');
  return [{ yaml, written, candidates }];
}

function readGroup(yaml: TypedYaml, owner: Owner | undefined, options: ReadOptions): ReadGroup[] {
  // The last key is Thanos' choice to go on without some data, which a rule here never does.
  const fields = yaml.read([], groupFields, ['rules', 'partial_response_strategy']);
  const items = yaml.items(['rules']);
  const { rulesMax = Infinity } = options;
  if (items.length > rulesMax) yaml.report(['rules'], `the group has ${items.length} rules; send at most ${rulesMax}`);
  const rules = items.length > rulesMax ? [] : items.flatMap((rule) => readRule(rule, fields?.language, options));
  if (!fields) return [];
  const hasAlerts = rules.some(({ written }) => written.alert);
  checkLabels(yaml, 'labels', fields.labels, hasAlerts);
  return [{ ...owner, yaml, written: { ...fields, rules: rules.map(({ written }) => written) }, rules }];
}

function groupsOfDocument(document: TypedYaml, options: ReadOptions): ReadGroup[] {
  const head = document.read([], z.object({ kind: text }), ['groups', 'items', 'spec']);
  if (!head) return [];
  const { kind } = head;
  if (kind === 'List' || kind === 'PrometheusRuleList')
    return document.items(['items']).flatMap((item) => groupsOfDocument(item, options));
  if (kind === undefined) {
    const owner = document.read([], z.strictObject({ namespace: text, tenant: text }), ['groups']);
    return document.items(['groups']).flatMap((group) => readGroup(group, owner, options));
  }
  if (kind !== 'PrometheusRule') {
    document.report(['kind'], `expected a PrometheusRule, not ${shown(kind)}`);
    return [];
  }
  const { metadata } = document.read([], objectFields) ?? {};
  const owner = {
    namespace: [metadata?.namespace, metadata?.name].filter(Boolean).join('/') || undefined,
    objectNamespace: metadata?.namespace,
    tenant: metadata?.annotations?.['signaldb/tenant'],
  };
  document.read(['spec'], z.strictObject({}), ['groups']);
  return document.items(['spec', 'groups']).flatMap((group) => readGroup(group, owner, options));
}

function finish(groups: readonly ReadGroup[], options: ReadOptions): FileGroup[] {
  const names = new Set<string>();
  for (const { yaml, tenant, namespace, written } of groups) {
    const key = JSON.stringify([tenant, namespace, written.name]);
    if (names.has(key)) yaml.report(['name'], `another group is named ${shown(written.name)}. Rename one`);
    names.add(key);
  }
  const rules = groups.flatMap((group) => group.rules);
  // `vector(1)` is valid in both languages, so it is no evidence.
  const isOnly = (language: Language, other: Language) =>
    rules.some(({ candidates, written }) => candidates.join() === language && queryProblem(written.expr, other));
  const isPrometheusFile = () => isOnly('promql', 'logql') && !isOnly('logql', 'promql');
  const hasDoubts = rules.some(({ candidates }) => candidates.length > 1);
  const guess = options.preferred ?? (hasDoubts && isPrometheusFile() ? 'promql' : 'logql');
  return groups.map(({ yaml, written, rules, namespace, objectNamespace, tenant }) => ({
    definition: {
      version: 1,
      written,
      languages: rules.map(({ candidates }) => (candidates.length === 1 ? candidates[0]! : guess)),
    },
    line: yaml.lineOf([]),
    namespace,
    objectNamespace,
    tenant,
    guesses: rules
      .filter(({ candidates }) => candidates.length > 1)
      .map((rule) => ({ line: rule.yaml.lineOf(['expr']), language: guess })),
  }));
}

/** Reads the groups of a file. @throws YamlFileError */
export function readRules(text: string, options: ReadOptions = {}): FileGroup[] {
  return readDocuments(text, options.limits ?? {}, (documents) =>
    finish(
      documents.flatMap((document) => groupsOfDocument(document, options)),
      options,
    ),
  );
}

/** Reads a single group, as the ruler APIs get it. Undefined if the text is empty. @throws YamlFileError */
export function readRuleGroup(text: string, options: ReadOptions = {}): GroupDefinition | undefined {
  return readDocuments(text, options.limits ?? {}, ([document, second]) => {
    second?.report([], 'a second document begins here. Send one group at a time');
    if (document?.items(['groups']).length)
      return void document.report(['groups'], 'send one group, without the line "groups:"');
    return document && finish(readGroup(document, {}, options), options)[0]?.definition;
  });
}
