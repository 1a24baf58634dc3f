// The fields of the form for an objective, as they are typed.
import { scopeOf } from '../../analysis/services.ts';
import { quantityOf } from '../../model/pasted.ts';
import { selectedMetric } from '../../model/promql-text.ts';
import type { Objective } from './budgets.ts';
import { type Definition, type Indicator, indicatorOf } from './objective-rules.ts';

/** `spans` is empty for all requests of the service. */
export type Draft = Readonly<
  Record<
    'service' | 'name' | 'kind' | 'percent' | 'days' | 'wait' | 'spans' | 'limit' | 'requests' | 'failures' | 'runbook',
    string
  >
>;

/** A target as a percentage, with all its nines. */
export const percentOf = (target: number): string => String(+(100 * target).toFixed(8));

/** The fields for a stored objective, or for a new one of a service. */
export function draftOf(service: string, stored?: Objective): Draft {
  const indicator = stored && indicatorOf(stored.rules);
  return {
    ...{ service, kind: 'availability', spans: '', requests: '', failures: '', ...indicator },
    name: stored?.name ?? '',
    percent: percentOf(stored?.target ?? 0.999),
    days: String(stored?.windowDays ?? 30),
    wait: stored?.rules.find(({ labels }) => labels?.wait)?.labels?.wait ?? '1m',
    limit: `${indicator?.kind === 'latency' ? indicator.limitMs : 500}ms`,
    runbook: stored?.rules.at(-1)?.annotations?.runbook_url ?? '',
  };
}

function rateIn(text: string, what: string): string {
  if (!text.trim()) throw new RangeError(`Type the query for ${what}.`);
  if (/_(total|count|bucket)$/.test(selectedMetric(text.trim().replace(/^sum\s*\((.*)\)$/s, '$1')) ?? ''))
    throw new RangeError(`The query for ${what} returns a counter. Take its rate, as in rate(requests_total[5m]).`);
  // Queries from a dashboard or from Sloth have a placeholder for their window.
  return text.trim().replace(/\$\{?__(rate_)?interval\b\}?|\{\{\s*\.window\s*\}\}/g, '5m');
}

function indicatorIn({ kind, service, limit, ...typed }: Draft): Indicator {
  if (kind === 'promql')
    return {
      kind,
      requests: rateIn(typed.requests, 'all requests'),
      failures: rateIn(typed.failures, 'failed requests'),
    };
  const spans =
    typed.spans
      .trim()
      .replace(/^\{(.*)\}$/s, '$1')
      .trim() || scopeOf(service.trim()).condition;
  if (kind !== 'latency') return { kind: 'availability', spans };
  const limitMs = +(1000 * quantityOf(limit).value).toFixed(3);
  if (!(/(s|m|min)\s*$/.test(limit) && limitMs > 0 && limitMs <= 600_000))
    throw new RangeError('Type a duration of up to 10 minutes with its unit, such as 300ms or 2s.');
  return { kind, spans, limitMs };
}

/** @throws RangeError that says which field to correct */
export function definitionOf(draft: Draft): Definition {
  const percent = Number(draft.percent.replace(/%\s*$/, '').replace(',', '.'));
  if (!draft.service.trim()) throw new RangeError('Type the name of a service.');
  if (!(percent >= 50 && percent <= 99.99999))
    throw new RangeError('Type a target of at least 50 and below 100 percent, such as 99.9.');
  return {
    service: draft.service.trim(),
    name: draft.name.trim() || defaultName(draft),
    target: percent / 100,
    windowDays: Number(draft.days),
    waitMinutes: Number.parseInt(draft.wait, 10),
    indicator: indicatorIn(draft),
    runbook: draft.runbook.trim(),
  };
}

/** The name of an objective whose author types none. */
export const defaultName = ({ kind }: Draft): string => (kind === 'latency' ? 'Latency' : 'Availability');
