// Reads promtool's unit-test files: https://prometheus.io/docs/prometheus/latest/configuration/unit_testing_rules/
import { type Labels, labelsFrom } from '@signaldb/promql';
import { parseSeries, type WrittenSeries } from '@signaldb/promql/notation';
import { operatorYamlLimits } from '@signaldb/runtime';
import { durationMs, type StringMap } from '../files/rule-group.ts';
import { type Fields, readDocuments, shown } from '../files/yaml-fields.ts';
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

function seriesOf(fields: Fields, key: string, metric: string, values: string): WrittenSeries {
  try {
    if (Array.from(values.matchAll(/x(\d+)/g)).some(([, count]) => Number(count) > repeatsMax))
      throw new Error(`a value is repeated more than ${repeatsMax} times`);
    return parseSeries(`${metric.trim() || '{}'} ${values}`);
  } catch (error) {
    fields.report(key, `invalid series ${shown(`${metric} ${values}`.trim())}: ${(error as Error).message}`);
    return { labels: [], samples: [] };
  }
}

const labelsIn = (fields: Fields, key: string): Labels => labelsFrom(Object.entries(fields.stringMap(key) ?? {}));
const timeIn = (fields: Fields, key: string): number => durationMs(fields.duration(key)) ?? 0;

function readAlertCheck(fields: Fields): AlertCheck {
  const alertName = fields.allow(['eval_time', 'alertname', 'exp_alerts']).required('alertname');
  const expected = fields.mappings('exp_alerts').map((alert) => {
    alert.allow(['exp_labels', 'exp_annotations']);
    const labels = labelsFrom(Object.entries({ ...alert.stringMap('exp_labels'), alertname: alertName }));
    return { labels, annotations: alert.stringMap('exp_annotations') ?? {} };
  });
  return { line: fields.lineOf(), atMs: timeIn(fields, 'eval_time'), alertName, expected };
}

function readQueryCheck(fields: Fields): QueryCheck {
  const expr = fields.allow(['eval_time', 'expr', 'exp_samples']).required('expr');
  const expected = fields.mappings('exp_samples').map((sample): Sample => {
    sample.allow(['labels', 'value', 'histogram']);
    // YAML writes the special floats as .inf and .nan.
    const value = sample.string('histogram') || (sample.string('value') ?? '0').replace(/\.(?=inf|nan)/i, '');
    const { labels, samples } = seriesOf(sample, 'labels', sample.string('labels') ?? '', value);
    return { labels, value: samples[0] as Sample['value'] };
  });
  return { line: fields.lineOf(), atMs: timeIn(fields, 'eval_time'), expr, expected };
}

function readStart(fields: Fields): number {
  const text = fields.string('start_timestamp') ?? '0';
  const startMs = Number.isFinite(Number(text)) ? Math.round(Number(text) * 1000) : Date.parse(text);
  if (!Number.isNaN(startMs)) return startMs;
  return fields.report('start_timestamp', `${shown(text)} is neither a Unix time nor an RFC 3339 time`) ?? 0;
}

function readCase(fields: Fields, index: number, intervalMs: number): TestCase {
  fields.allow([
    ...['name', 'interval', 'start_timestamp', 'input_series', 'external_labels', 'external_url'],
    ...['alert_rule_test', 'promql_expr_test'],
  ]);
  return {
    name: fields.string('name') ?? `test ${index + 1}`,
    line: fields.lineOf(),
    startMs: readStart(fields),
    stepMs: timeIn(fields, 'interval') || intervalMs,
    input: fields
      .mappings('input_series')
      .map((one) =>
        seriesOf(one.allow(['series', 'values']), 'series', one.required('series'), one.string('values') ?? ''),
      ),
    externalLabels: labelsIn(fields, 'external_labels'),
    externalUrl: fields.string('external_url') ?? '',
    alertChecks: fields.mappings('alert_rule_test').map(readAlertCheck),
    queryChecks: fields.mappings('promql_expr_test').map(readQueryCheck),
  };
}

/** Undefined if the file is empty. @throws RuleFileError */
export function readTestFile(text: string): TestFile | undefined {
  return readDocuments(text, operatorYamlLimits, ([fields, second]) => {
    second?.report(undefined, 'a second document begins here. Put it into a file of its own');
    if (!fields) return undefined;
    fields.allow(['rule_files', 'evaluation_interval', 'group_eval_order', 'fuzzy_compare', 'tests']);
    const intervalMs = timeIn(fields, 'evaluation_interval') || 60_000;
    const groupOrder = fields.strings('group_eval_order');
    if (new Set(groupOrder).size < groupOrder.length) fields.report('group_eval_order', 'a group is listed twice');
    return {
      ruleFiles: fields.strings('rule_files'),
      intervalMs,
      groupOrder,
      isFuzzy: fields.choice('fuzzy_compare', ['true', 'false']) === 'true',
      cases: fields.mappings('tests').map((test, i) => readCase(test, i, intervalMs)),
    };
  });
}
