import { expect, it } from '@jest/globals';
import { MetricNames } from './named-metrics.ts';

it.each([
  ['sum(\nshop_orders_total{a="$a"})', true],
  ['label_values(shop_orders_total{a="b"}, pod)', true],
  ['rate(shop_orders_total[$__rate_interval])', true],
  ['{__name__=~"shop_(orders|carts)_.+"}', true],
  [`rate(shop_\${kind:raw}_total[5m])`, true],
  ['[[prefix]]_orders_total', true],
  ['metrics(orders)', true],
  ['shop_orders + shop_orders_total_old', false],
  ['count({__name__=~".+"}) + $metric + {__name__=~"shop("}', false],
])('whether %s names shop_orders_total: %s', (expr, isNamed) => {
  const names = new MetricNames();
  names.add({ panels: [{ collapsed: true, panels: [{ targets: [null, { expr }] }] }] });
  expect(names.has('shop_orders_total')).toBe(isNamed);
});
