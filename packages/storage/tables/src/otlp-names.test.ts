import { expect, it } from '@jest/globals';
import { labelNameOf, metricNameOf } from './otlp-names.ts';

it.each([
  ['http.server.request.duration', 's', 'other', 'http_server_request_duration_seconds'],
  ['system.network.io', 'By', 'counter', 'system_network_io_bytes_total'],
  ['bytes.total.sent', 'By', 'counter', 'bytes_sent_total'],
  ['requests_total', '{request}', 'counter', 'requests_total'],
  ['cpu.utilization', '1', 'gauge', 'cpu_utilization_ratio'],
  ['queue.length', '1', 'other', 'queue_length'],
  ['speed', 'm/s', 'gauge', 'speed_meters_per_second'],
  ['packets', '{packet}/s', 'gauge', 'packets_per_second'],
  ['load', '%', 'gauge', 'load_percent'],
  ['heat', 'k W.h', 'gauge', 'heat_k_W_h'],
  ['5xx..errors__é', '', 'gauge', '_5xx_errors'],
  ['job:rule', 'constructor', 'gauge', 'job:rule_constructor'],
  ['', '', 'gauge', '_'],
] as const)('names the metric %s in %s', (name, unit, kind, expected) => {
  expect(metricNameOf(name, unit, kind)).toBe(expected);
});

it.each([
  ['http.route', 'http_route'],
  ['a..b', 'a__b'],
  ['0th', 'key_0th'],
  ['_private', 'key_private'],
  ['__reserved', '__reserved'],
  ['a😀', 'a_'],
])('names the label %s', (key, expected) => {
  expect(labelNameOf(key)).toBe(expected);
});
