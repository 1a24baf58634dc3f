// One rule: from the result of its query to its alerts and the series that it writes.

import { type Labels, labelsFrom, type Matcher, withLabel } from '@signaldb/promql';
import { floodRule } from '../files/flood-rule.ts';
import { nameMatchersOf, signalsOf } from '../files/languages.ts';
import type { Rule, StringMap } from '../files/rule-group.ts';
import {
  type AlertTemplate,
  Expander,
  pairsOf,
  parseAlertTemplate,
  type Sample,
  type TemplateScope,
} from '../templates/alert-template.ts';
import { type Alerts, keyOf, type Match, stateOf } from './alerts.ts';
import { LastSeries } from './known-series.ts';

/** Samples by `keyOf` their labels. */
export type SeriesMap = Map<string, Sample>;

/** What templates and links know about the installation. */
export interface Site {
  readonly externalUrl: string;
  readonly externalLabels: Labels;
  /** The address of a trace in the console. */
  traceUrl?(traceId: string): string;
  /** Called with the labels of each series and alert. @throws Error if the rule's owner may not use them */
  checkLabels?(rule: Rule, labels: Labels): void;
}

/** The limits of what the templates of one rule produce in one evaluation, and of the time between two pauses. */
const expandedCharsMax = 32 << 20;
const workMsMax = 20;

const duplicate = (labels: Labels, what: string) =>
  new Error(
    `two results have the same labels ${JSON.stringify(Object.fromEntries(pairsOf(labels)))} after the ${what} labels are applied; keep a label that tells them apart`,
  );

/** A rule with its parsed templates. */
export class RuleEvaluator {
  readonly rule: Rule;
  /** The names of the metrics that it writes. */
  readonly outputs: readonly string[];
  /** The metrics that its query names. */
  readonly inputs: readonly string[];
  /** The signals that its query reads. None for `vector(1)`, or for SQL on users' own tables. */
  readonly signals: readonly string[];
  readonly #labels: readonly (readonly [string, AlertTemplate])[];
  readonly #annotations: readonly (readonly [string, AlertTemplate])[];
  /** Undefined if the rule may read any metric. */
  readonly #selectors: readonly (readonly Matcher[])[] | undefined;
  readonly #last = new LastSeries();

  constructor(rule: Rule) {
    const isAlerting = rule.type === 'alerting';
    const parse = (map: StringMap) =>
      Object.entries(map).map(
        ([name, text]) => [name, isAlerting ? parseAlertTemplate(rule.name, text) : text] as const,
      );
    this.rule = rule;
    this.outputs = isAlerting ? ['ALERTS', 'ALERTS_FOR_STATE'] : [rule.name];
    this.#labels = parse(rule.labels);
    this.#annotations = parse(rule.annotations);
    const mayQuery = [...this.#labels, ...this.#annotations].some(
      ([, template]) => typeof template !== 'string' && /\bquery\b/.test(template.source),
    );
    const selectors = rule.language === 'promql' ? nameMatchersOf(rule.expr) : [];
    this.inputs = selectors.flat().flatMap(({ operator, value }) => (operator === '=' ? [value] : []));
    // No sender delivers the series of floods, so the alert about them waits for none.
    const readsSenders = selectors.length > 0 && rule.expr !== floodRule.expr;
    this.signals = rule.language === 'promql' && !readsSenders ? [] : signalsOf(rule);
    if (rule.language !== 'sql' && !mayQuery) this.#selectors = selectors;
  }

  /** Whether the rule's result may depend on one of these metrics. */
  readsAnyOf(metrics: Iterable<string>): boolean {
    for (const metric of metrics)
      if (this.#selectors?.some((matchers) => matchers.every((matcher) => matcher.matches(metric))) ?? true)
        return true;
    return false;
  }

  /** The series of a recording rule. @throws Error if two have the same labels */
  record(samples: readonly Sample[], site?: Site): SeriesMap {
    const series: SeriesMap = new Map();
    const own = Object.entries({ ...this.rule.labels, __name__: this.rule.name });
    try {
      for (const sample of samples) {
        let all = sample.labels;
        for (const label of own) all = withLabel(all, label[0], label[1]);
        const { key, labels } = this.#last.next(all);
        site?.checkLabels?.(this.rule, labels);
        if (series.size === series.set(key, { labels, value: sample.value }).size) throw duplicate(labels, "rule's");
      }
    } finally {
      this.#last.end();
    }
    return series;
  }

  /** The matches of an alerting rule. @throws Error if two have the same labels, or if a query in a label fails */
  async match(samples: readonly Sample[], scope: TemplateScope & Site, pause?: () => Promise<void>) {
    const matches = new Map<string, Match>();
    const expander = new Expander(scope);
    let chars = 0;
    let pausedAtMs = performance.now();
    const expand = async (template: AlertTemplate, sample: Sample) => {
      const expansion = await expander.expand(template, sample);
      chars += expansion.text.length;
      if (chars > expandedCharsMax)
        throw new Error(`the alerts have more than ${expandedCharsMax} characters; shorten the annotations`);
      if (pause && performance.now() - pausedAtMs > workMsMax) pausedAtMs = await pause().then(() => performance.now());
      return expansion;
    };
    for (const sample of samples) {
      const pairs = pairsOf(sample.labels).filter(([name]) => name !== '__name__');
      for (const [name, template] of this.#labels) {
        const { text, queryError } = await expand(template, sample);
        // With the error as its label, the alert would be a new one, and the present one would resolve.
        if (queryError) throw queryError;
        pairs.push([name, text]);
      }
      const labels = labelsFrom([...pairs, ['alertname', this.rule.name]]);
      scope.checkLabels?.(this.rule, labels);
      const annotations: [string, string][] = [];
      if (sample.traceId && scope.traceUrl)
        annotations.push(['trace_id', sample.traceId], ['trace_url', scope.traceUrl(sample.traceId)]);
      for (const [name, template] of this.#annotations) annotations.push([name, (await expand(template, sample)).text]);
      const key = keyOf(labels);
      if (matches.has(key)) throw duplicate(labels, "alert's");
      const value = typeof sample.value === 'number' ? sample.value : 0;
      matches.set(key, { labels, annotations: Object.fromEntries(annotations), value });
    }
    return matches;
  }
}

/** `ALERTS` and `ALERTS_FOR_STATE` for the pending and firing alerts. */
export function seriesOfAlerts(alerts: Alerts): SeriesMap {
  const series: SeriesMap = new Map();
  const add = (labels: Labels, value: number) => series.set(keyOf(labels), { labels, value });
  for (const alert of alerts.values()) {
    const state = stateOf(alert);
    if (state === 'resolved') continue;
    add(withLabel(withLabel(alert.labels, '__name__', 'ALERTS'), 'alertstate', state), 1);
    add(withLabel(alert.labels, '__name__', 'ALERTS_FOR_STATE'), Math.floor(alert.activeAtMs / 1000));
  }
  return series;
}
