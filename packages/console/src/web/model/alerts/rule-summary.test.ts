import { expect, it } from '@jest/globals';
import { draftOfRule, type RuleDraft, ruleOfDraft } from './rule-draft.ts';
import { defaultSummary, serviceLabel, summaryOutline, withServiceLabel } from './rule-summary.ts';
import { thresholdIn, typedUnit, unitOfRule } from './units.ts';

const ofOrders = '{ resource.service.name = "orders" } | rate() by(name)';
const times = { forSeconds: 60, intervalSeconds: 60 };
const draft: RuleDraft = {
  ...{ language: 'traceql', query: ofOrders, condition: { operator: '>', threshold: 0.1 }, ...times },
  ...{ rangeSeconds: 60, stoppedSeconds: 86_400, keepSeconds: 300, name: 'A', severity: '', summary: '' },
};

it.each<[Partial<RuleDraft>, string]>([
  [{ title: 'error rate', unit: 'ratio' }, 'orders, …: error rate …, above 10%'],
  [{ unit: 'seconds' }, 'orders, …: the value is …, above the threshold of 100 ms'],
  [{ language: 'promql', query: 'up' }, 'The value is …, above the threshold of 0.1'],
  [{ language: 'promql', query: 'sum by (le, job) (a)', title: 'a', unit: '/s' }, '…: a …/s, above 0.1/s'],
])('summarizes %j, and follows a later change of the threshold', (own, outline) => {
  expect(summaryOutline({ ...draft, ...own })).toBe(outline);
  const rule = ruleOfDraft({ ...draft, ...own });
  expect([rule.annotations?.unit, rule.keep_firing_for]).toEqual([own.unit, '300s']);
  const condition = { operator: '>', threshold: 0.5 };
  expect(ruleOfDraft({ ...draftOfRule(rule, times), condition }, rule)).toEqual(
    ruleOfDraft({ ...draft, ...own, condition }),
  );
});

it.each([
  ['The value is {{ $value | humanize }}, above the threshold of 0.1', ''],
  ['orders: look at {{ $value }}', 'orders: look at {{ $value }}'],
])('reads the stored summary %j as %j', (summary, typed) => {
  expect(draftOfRule({ ...ruleOfDraft(draft), annotations: { summary } }, times).summary).toBe(typed);
});

it.each([
  [ofOrders, 'orders'],
  ['{ resource.service.name = "a" } >> {} | rate() by(resource.service.name)', '{{ $labels.resource_service_name }}'],
  ['{ resource.service.name = "{{ \\"a" } | rate()', '{{ "{{" }} "a'],
  ['{ resource.service.name = "a" || resource.service.name = "b" } | rate()', undefined],
  ['{ resource.service.name != "a" && parent.resource.service.name = "b" } | rate()', undefined],
  ['rate({service_name=~".+"} | search "service:web level:error" [1m])', 'web'],
  ['rate({service_name=~".+"} | search `service:"my web" oops` [1m])', 'my web'],
  ['rate({service_name=~".+"} | search "-service:web" [1m])', undefined],
  ['rate({service_name=~".+"} | search "service:web OR timeout" [1m])', undefined],
])('labels the alerts of %s with the service %j', (query, label) => {
  expect(serviceLabel({ language: 'traceql', query })).toBe(label);
  if (label && !label.includes('$')) expect(defaultSummary({ ...draft, query })).toContain(label);
});

it.each([
  ['10%', '', 'ratio', 0.1],
  ['10 %', 'percent', 'ratio', 10],
  ['2 s', 'milliseconds', 'seconds', 2000],
  ['1.5k', 'milliseconds', '', 1500],
  ['1 KiB/s', '', 'bytes/s', 1024],
  ['1e-3', '', '', 0.001],
])('reads the threshold %s of values in %j', (typed, unit, own, threshold) => {
  expect([typedUnit(typed), thresholdIn(unit, typed)]).toEqual([own, threshold]);
});

it.each([
  ['promql', 'a > 1', { unit: 'bytes/s' }, 'bytes/s'],
  ['promql', 'a > 1', { description: '{{ $value | humanizePercentage }} fail' }, 'ratio'],
  ['promql', 'rate(a[1m]) > 1', { unit: 'apples' }, ''],
  ['traceql', '{} | max_over_time(duration) > 1', {}, 'seconds'],
])('finds the unit of the rule in %s %s with %j', (language, query, annotations, unit) => {
  expect(unitOfRule({ language, query, annotations })).toBe(unit);
});

it.each([
  ['team=x', 'pay', undefined, true, 'team=x&service_name=pay'],
  ['team=x', 'pay', 'pay', false, 'team=x'],
  ['service_name=orders', 'pay', 'orders', false, 'service_name=pay'],
  ['service_name=orders', undefined, 'orders', true, ''],
  ['service_name=shop', 'pay', 'orders', true, 'service_name=shop'],
])('the labels %s follow the service %s after %s (may add: %p)', (given, service, lastService, mayAdd, expected) => {
  const labels = withServiceLabel([...new URLSearchParams(given)], { service, lastService, mayAdd });
  expect(String(new URLSearchParams(labels))).toBe(expected);
});
