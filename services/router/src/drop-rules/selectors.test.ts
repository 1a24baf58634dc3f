// Drop rules read selectors as accounts do, except for the namespace of an OTLP point.
import { expect, it } from '@jest/globals';
import { dropMatcherOf } from '@signaldb/access';
import { readRequest } from '@signaldb/otlp';
import { dropRows } from '@signaldb/otlp-rows';
import { type SelectorRow, selectorCases, selectorRows } from '@signaldb/query-kit/testing/selector-cases';
import { type SignalName, signals } from '@signaldb/tables';

const withAttributes = (values: SelectorRow['own'] = {}) => ({
  attributes: Object.entries(values).map(([key, value]) => ({
    key,
    value: typeof value === 'number' ? { intValue: value } : { stringValue: value },
  })),
});

function droppedIds(signal: SignalName, selectors: readonly string[]): string {
  const filters = selectors.map((selector) => ({ percent: 100, matches: dropMatcherOf(selector) }));
  const dropped = selectorRows.filter((row) => {
    const [resource, items] = [withAttributes(row.resource), [withAttributes(row.own)]];
    const metrics = [{ name: row.metric, sum: { isMonotonic: true, dataPoints: items } }];
    const json = {
      logs: { resourceLogs: [{ resource, scopeLogs: [{ logRecords: items }] }] },
      traces: { resourceSpans: [{ resource, scopeSpans: [{ spans: items }] }] },
      metrics: { resourceMetrics: [{ resource, scopeMetrics: [{ metrics }] }] },
    }[signal];
    const { protobuf } = readRequest(signals[signal].service.request, Buffer.from(JSON.stringify(json)), 'json');
    return dropRows({ signal, payload: protobuf, encoding: 'protobuf' }, filters);
  });
  return dropped.map(({ id }) => id).join('');
}

it.each(selectorCases)('drops what %j permits', (selectors, records, series) => {
  expect([droppedIds('logs', selectors), droppedIds('traces', selectors)]).toEqual([records, records]);
  // Rules have recorded the series i and j, which are never dropped. The next test has d.
  const exceptions = selectors.join().includes('namespace') ? /[dij]/g : /j/;
  expect(droppedIds('metrics', selectors).replace(exceptions, '')).toBe(series.replace(exceptions, ''));
});

it('prefers the namespace of a resource to that of its point, as limits do', () => {
  expect(droppedIds('metrics', ['{namespace="bank"}'])).toBe('cdg');
  expect(droppedIds('metrics', ['{namespace="shop"}'])).toBe('abhj');
});
