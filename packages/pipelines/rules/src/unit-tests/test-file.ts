// Reads promtool's unit-test files: https://prometheus.io/docs/prometheus/latest/configuration/unit_testing_rules/
import { type Labels, labelsFrom } from '@signaldb/promql';
import { parseSeries, type WrittenSeries } from '@signaldb/promql/notation';
import { operatorYamlLimits, z } from '@signaldb/runtime';
import type { TypedYaml } from '@signaldb/runtime/typed-yaml';
import { duration, optional, readDocuments, requiredText, shown, stringMap, text } from '../files/documents.ts';
import { durationMs, type StringMap } from '../files/rule-group.ts';
import type { Sample } from '../templates/alert-template.ts';

/** Times count from the start of the test. */
export interface AlertCheck {
  readonly line: number;
  readonly atMs: number;
  readonly alertName: string;
  readonly expected: readonly { readonly labels: Labels; readonly annotations: StringMap }[];
}

export interface QueryCheck {
  readonly line: number;
  readonly atMs: number;
  readonly expr: string;
  readonly expected: readonly Sample[];
}

export interface TestCase {
  readonly name: string;
  readonly line: number;
  readonly startMs: number;
  /** The time between two samples of the input. */
  readonly stepMs: number;
  readonly input: readonly WrittenSeries[];
  readonly externalLabels: Labels;
  readonly externalUrl: string;
  readonly alertChecks: readonly AlertCheck[];
  readonly queryChecks: readonly QueryCheck[];
}

export interface TestFile {
  /** Paths or patterns, relative to the test file. */
  readonly ruleFiles: readonly string[];
  readonly intervalMs: number;
  readonly groupOrder: readonly string[];
  /** Whether floats may differ in their last bit. */
  readonly isFuzzy: boolean;
  readonly cases: readonly TestCase[];
}

/** The limit of a repetition such as `1x100`. */
const repeatsMax = 10_000_000;

function seriesOf(metric: string, values: string, context: z.RefinementCtx): WrittenSeries {
  try {
    if (Array.from(values.matchAll(/x(\d+)/g)).some(([, count]) => Number(count) > repeatsMax))
      throw new Error(`a value is repeated more than ${repeatsMax} times`);
    return parseSeries(`${metric.trim() || '{}'} ${values}`);
  } catch (error) {
    context.addIssue(`invalid series ${shown(`${metric} ${values}`.trim())}: ${(error as Error).message}`);
    return { labels: [], samples: [] };
  }
}

const ms = duration.transform((written) => durationMs(written) ?? 0);
const listOf = <T>(item: z.ZodType<T>) => optional(z.array(item)).transform((items = []) => items);

const alertCheck = z
  .strictObject({
    eval_time: ms,
    alertname: requiredText,
    exp_alerts: listOf(z.strictObject({ exp_labels: stringMap, exp_annotations: stringMap })),
  })
  .transform(({ eval_time: atMs, alertname, exp_alerts: alerts }) => {
    const expected = alerts.map(({ exp_labels: labels, exp_annotations: annotations }) => ({
      labels: labelsFrom(Object.entries({ ...labels, alertname })),
      annotations,
    }));
    return { atMs, alertName: alertname, expected };
  });

const sample = z.strictObject({ labels: text, value: text, histogram: text }).transform((fields, context): Sample => {
  // YAML writes the special floats as .inf and .nan.
  const value = fields.histogram || (fields.value ?? '0').replace(/\.(?=inf|nan)/i, '');
  const { labels, samples } = seriesOf(fields.labels ?? '', value, context);
  return { labels, value: samples[0] as Sample['value'] };
});

const queryCheck = z
  .strictObject({ eval_time: ms, expr: requiredText, exp_samples: listOf(sample) })
  .transform(({ eval_time: atMs, expr, exp_samples: expected }) => ({ atMs, expr, expected }));

const inputSeries = z
  .strictObject({ series: requiredText, values: text })
  .transform(({ series, values = '' }, context) => seriesOf(series, values, context));

const caseFields = z.strictObject({
  name: text,
  interval: ms,
  start_timestamp: text
    .transform((time = '0') => (Number.isFinite(Number(time)) ? Math.round(Number(time) * 1000) : Date.parse(time)))
    .refine(Number.isFinite, 'write a Unix time or an RFC 3339 time'),
  input_series: listOf(inputSeries),
  external_labels: stringMap,
  external_url: text,
});

/** An entry that is commented out is empty. */
const names = listOf(text).transform((items) => items.flatMap((item) => item?.replace(/\n+$/, '') || []));

const fileFields = z.strictObject({
  rule_files: names,
  evaluation_interval: ms,
  group_eval_order: names.refine((groups) => new Set(groups).size === groups.length, 'a group is listed twice'),
  fuzzy_compare: optional(z.enum(['true', 'false'])),
});

function readCase(yaml: TypedYaml, index: number, intervalMs: number): TestCase | [] {
  const fields = yaml.read([], caseFields, ['alert_rule_test', 'promql_expr_test']);
  const checksOf = <T>(key: string, check: z.ZodType<T>) =>
    yaml.items([key]).map((item) => ({ ...item.read([], check)!, line: item.lineOf([]) }));
  if (!fields) return [];
  return {
    name: fields.name ?? `test ${index + 1}`,
    line: yaml.lineOf([]),
    startMs: fields.start_timestamp,
    stepMs: fields.interval || intervalMs,
    input: fields.input_series,
    externalLabels: labelsFrom(Object.entries(fields.external_labels)),
    externalUrl: fields.external_url ?? '',
    alertChecks: checksOf('alert_rule_test', alertCheck),
    queryChecks: checksOf('promql_expr_test', queryCheck),
  };
}

/** Undefined if the file is empty. @throws YamlFileError */
export function readTestFile(text: string): TestFile | undefined {
  return readDocuments(text, operatorYamlLimits, ([yaml, second]) => {
    second?.report([], 'a second document begins here. Put it into a file of its own');
    const fields = yaml?.read([], fileFields, ['tests']);
    if (!yaml || !fields) return undefined;
    const intervalMs = fields.evaluation_interval || 60_000;
    return {
      ruleFiles: fields.rule_files,
      intervalMs,
      groupOrder: fields.group_eval_order,
      isFuzzy: fields.fuzzy_compare === 'true',
      cases: yaml.items(['tests']).flatMap((test, i) => readCase(test, i, intervalMs)),
    };
  });
}
