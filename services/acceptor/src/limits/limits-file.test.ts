import { expect, test } from '@jest/globals';
import { parseLimits, quotaOf } from './limits-file.ts';

test('a tenant has its overrides, and otherwise the defaults', () => {
  const limitsOf = parseLimits(`
defaults: { bytesPerSecond: 10MB, activeSeries: 1_000_000 }
tenants:
  007: { bytesPerSecond: 1 MiB/s, logStreams: 5e3 }
  shop: { activeSeries: unlimited }
  idle:
`);
  expect(['007', 'shop', 'idle', 'constructor'].map(limitsOf)).toEqual([
    { bytesPerSecond: 2 ** 20, activeSeries: 1e6, logStreams: 5000 },
    { bytesPerSecond: 1e7 },
    { bytesPerSecond: 1e7, activeSeries: 1e6 },
    { bytesPerSecond: 1e7, activeSeries: 1e6 },
  ]);
});

test('a namespace has its own quotas, and otherwise those of "*"', () => {
  const limits = parseLimits(`
defaults: { namespaces: { "*": { bytesPerDay: 1GB }, shop: { bytesPerDay: 2GB/day } } }
tenants: { a: { namespaces: { shop: { bytesPerSecond: 1MB }, bank: { bytesPerDay: unlimited } } } }
`)('a');
  const quotas = ['shop', 'search', 'bank', ''].map((namespace) => quotaOf(limits, namespace, 'bytesPerDay'));
  expect(quotas).toEqual([2e9, 1e9, undefined, undefined]);
});

test.each([
  ['defaults: {namespaces: {shop-*: {bytesPerDay: 1}}}', /is not a namespace/],
  ['defaults: {namespaces: {shop: {activeSeries: 1}}}', /keys here are bytesPerDay, bytesPerSecond/],
  ['defaults: {namespaces: {bytesPerDay: 1GB}}', /expected a mapping/],
  ['defaults: {namespaces: {shop: {bytesPerDay: 1MB/s}}}', /a size such as/],
  ['', /is empty/],
  ['overrides: {}', /unknown key "overrides"/],
  ['defaults: {activeSerie: 1}', /Did you mean activeSeries/],
  ['defaults: {activeSeries: 0}', /above 0, or "unlimited"/],
  ['defaults: {activeSeries: 1.5}', /whole number/],
  ['defaults: {activeSeries: "1,500"}', /whole number/],
  ['defaults: {logStreams: [1]}', /whole number/],
  ['defaults: {bytesPerSecond: 10m}', /a size such as/],
  ['defaults: 5', /expected a mapping/],
  ['tenants: {"*": {logStreams: 1}}', /not the name of a tenant/],
  ['tenants: [a]', /keys are tenants/],
])('%j is rejected', (source, message) => {
  expect(() => parseLimits(source)).toThrow(message);
});
