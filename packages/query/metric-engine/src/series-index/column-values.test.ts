import { expect, it } from '@jest/globals';
import { listLabelValues } from '../lists.ts';
import { otlpMetric, otlpRequest, type TestPoint } from '../testing/otlp-points.ts';
import { inBatches, inFiles, storeOf } from '../testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);
const requestOf = (resource: Record<string, string>, attributes: NonNullable<TestPoint['attributes']>) =>
  otlpRequest({ 'service.name': 'a', ...resource }, otlpMetric('gauge', 'g', [{ timeMs: t0, asInt: 1, attributes }]));
const stored = requestOf({ 'service.instance.id': 'a', 'k8s.pod': 'a' }, { n: '1' });

it.each([
  ['k8s_pod', { 'k8s.pod': 'a' }, {}, ['a'], false],
  ['job', {}, {}, ['a'], false],
  ['n', {}, { n: { intValue: '1' } }, ['1'], false],
  ['missing', {}, {}, [], false],
  ['k8s_pod', { 'k8s.pod': 'b' }, {}, ['a', 'b'], true],
  ['k8s_pod', { 'k8s.pod': 'a' }, { k8s_pod: 'b' }, ['a', 'b'], true],
  ['k8s_pod', { 'k8s.pod': 'a', k8s_pod: 'a' }, {}, ['a', 'a;a'], true],
  ['job', { 'service.namespace': 'a' }, {}, ['a', 'a/a'], true],
  ['instance', { 'service.instance.id': 'b' }, {}, ['a', 'b'], true],
  ['exported_job', {}, { job: 'b' }, ['b'], true],
  ['n', {}, { n: { arrayValue: { values: [{ stringValue: '1' }] } } }, ['1', '["1"]'], true],
])(
  'lists %s with new rows of %j and %j as %j, and indexes them: %s',
  async (label, resource, attributes, values, isIndexed) => {
    const files = await inFiles([stored], { order: ['time'], rowGroupRowsMax: 10, sideFile: (bytes) => bytes });
    const [batch] = inBatches(requestOf(resource, attributes));
    const listing = { selectors: [], startMs: t0, endMs: t0, seriesMax: 10 };
    expect(await listLabelValues(storeOf([...files, batch!]), listing, label)).toEqual(values);
    expect(batch!.cache.known('series index') !== undefined).toBe(isIndexed);
  },
);
