import { expect, test } from '@jest/globals';
import { type Target, targetName } from './targets.ts';

test.each([
  [{ instance: 'db:9187', cluster: 'east' }, 'east: db:9187'],
  [{ instance: '10.0.0.1:80', namespace: 'shop', pod: 'web-1' }, 'shop/web-1'],
  [{ instance: '[fd00::1]:10250', node: 'n1', metrics_path: '/metrics/cadvisor' }, 'n1 /metrics/cadvisor'],
  [{ instance: 'n1', namespace: 'monitoring', pod: 'node-exporter-x' }, 'n1'],
  [{ instance: '10.0.0.1:80' }, '10.0.0.1:80'],
])('the target %j is named %s', (labels, name) => {
  expect(targetName({ labels } as unknown as Target)).toBe(name);
});
