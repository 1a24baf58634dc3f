// Prometheus' own completion. Its linter is left out, because it rejects the variables of dashboards.
import type { CompletionSource } from '@codemirror/autocomplete';
import type { Extension } from '@codemirror/state';
import {
  LanguageType,
  newCompleteStrategy,
  type PrometheusClient,
  promQLLanguage,
} from '@prometheus-io/codemirror-promql';
import { EqlRegex, Neq, NeqRegex } from '@prometheus-io/lezer-promql';
import { allMetricMetadata, metricLabels, metricLabelValues } from '../client/prometheus.ts';
import { labelName, matcher } from '../model/queries.ts';

const operators: Readonly<Record<number, string>> = { [Neq]: '!=', [EqlRegex]: '=~', [NeqRegex]: '!~' };

function selectorOf(metric = '', others: readonly string[] = []): string {
  const all = metric ? [matcher('__name__', metric), ...others] : others;
  return all.length > 0 ? `{${all}}` : '';
}

/** Reads the view's tenant and range. After a failure, functions and keywords are still offered. */
const client: PrometheusClient = {
  metricNames: () => metricLabelValues('__name__', '').catch(() => []),
  metricMetadata: () => allMetricMetadata().catch(() => ({})),
  labelNames: async (metric) => (await metricLabels(selectorOf(metric)).catch(() => [])).map(labelName),
  labelValues(label, metric, matchers = []) {
    const others = matchers
      .filter(({ name, value }) => name !== label && value && !/\$[\w{]/.test(value))
      .map(({ name, type, value }) => `${labelName(name)}${operators[type] ?? '='}"${value}"`);
    return metricLabelValues(label, selectorOf(metric, others)).catch(() => []);
  },
  // The interface requires these two, and completion calls neither.
  series: async () => [],
  flags: async () => ({}),
};

const windows: CompletionSource = (context) => {
  const typed = context.matchBefore(/[\w})]\[(\$\w*)?/);
  const isInString = context.tokenBefore(['StringLiteral']);
  const options = ['$__rate_interval', '$__interval', '$__range', '1m', '5m', '1h'].map((label, i) => ({
    label,
    boost: -i,
  }));
  return typed && !isInString ? { from: typed.from + 2, options } : null;
};

/** After a finished expression, Enter has to run the query, and not to accept a suggestion. */
const unfinished = /(?:[a-zA-Z_][\w:]*|[{,]|[=~]\s*"[^"]*|(?:by|without|on|ignoring)\s*\()$/;

/** Colours and completion for PromQL. */
export function promqlSupport(): Extension {
  const ofLibrary = newCompleteStrategy({ remote: client, maxMetricsMetadata: 3000 });
  const autocomplete: CompletionSource = (context) =>
    windows(context) ?? (context.explicit || context.matchBefore(unfinished) ? ofLibrary.promQL(context) : null);
  const language = promQLLanguage(LanguageType.PromQL);
  return [language, language.data.of({ autocomplete })];
}
