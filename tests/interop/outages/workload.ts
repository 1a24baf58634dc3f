// A target with a new fault of 50 s every 10 s, and the rules that Prometheus and SignalDB evaluate on it.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

const rules = [
  { alert: 'High', expr: 'load > 5', for: '10s' },
  { alert: 'NoReplicas', expr: 'sum by (id) (replicas_ready) == 0', for: '10s' },
  { record: 'id:requests:rate15s', expr: 'sum by (id) (rate(requests_total[15s]))' },
  { alert: 'NoRequests', expr: 'id:requests:rate15s < 0.01', for: '10s' },
  { alert: 'Lasting', expr: 'count_over_time(clock_ms[15s]) > 0' },
  // On complete data, these two never fire.
  { alert: 'Silent', expr: 'absent_over_time(clock_ms[20s])' },
  { alert: 'Spike', expr: 'spike > 5', for: '30s' },
];

export const ruleFile = { groups: [{ name: 'faults', interval: '10s', rules }] };

function exposition(beganMs: number): string {
  const seconds = (Date.now() - beganMs) / 1000;
  const newest = Math.floor(seconds / 10);
  const lines = [`clock_ms ${Date.now()}`];
  for (let id = newest - 7; id <= newest; id++) {
    const age = seconds - id * 10;
    const isFaulty = id >= 0 && age >= 10 && age < 60;
    lines.push(
      `load{id="${id}"} ${isFaulty ? 9 : 1}`,
      `replicas_ready{id="${id}"} ${isFaulty ? 0 : 3}`,
      `requests_total{id="${id}"} ${id < 0 ? age : Math.min(age, 10) + Math.max(0, age - 60)}`,
      `spike{id="${id}"} ${age < 10 ? 9 : 1}`,
    );
  }
  return `${lines.join('\n')}\n`;
}

/** Serves the target's metrics. Its faults begin with the first scrape. */
export async function startTarget() {
  let beganMs: number | undefined;
  const server = createServer((_, response) => {
    beganMs ??= Date.now();
    response.setHeader('content-type', 'text/plain; version=0.0.4').end(exposition(beganMs));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => void server.close(),
  };
}
