import assert from 'node:assert/strict';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { ServiceProcess } from '../../system/service-process.ts';
import { patientQueries } from '../../system/until.ts';
import { environmentOf, programIn, repository } from './checkout.ts';

/** The ports of a running server. */
export type Ports = Readonly<Record<'otlp' | 'tempo' | 'flight' | 'ops' | 'catalog' | 'control', number>>;

/** The credentials for a server with an authentication file. Other servers ignore them. */
export const operatorToken = 'token-of-the-operator';
export const operatorHeaders = { authorization: `Bearer ${operatorToken}` };

/** Runs the single process of a checkout while `use` runs, and then ends it with the signal. */
export async function withServer<T>(
  checkout: string,
  args: readonly string[],
  signal: NodeJS.Signals,
  use: (ports: Ports) => Promise<T>,
): Promise<T> {
  const named = ['acceptor-otlp-http', 'router-http', 'router-flight', 'ops', 'flowctl-http', 'flowctl-grpc'];
  const others = ['acceptor-otlp-grpc', 'acceptor-flight', 'writer-flight', 'querier-flight'];
  const free = await freePorts(named.length + others.length);
  const [otlp, tempo, flight, ops, catalog, control] = free as [number, number, number, number, number, number];
  const hosts = ['acceptor', 'writer', 'querier', 'router', 'flowctl', 'ops'].map((part) => `--${part}-host=127.0.0.1`);
  // The first releases lack this flag.
  const patience = checkout === repository ? [patientQueries] : [];
  const server = new ServiceProcess({
    name: checkout,
    program: programIn(checkout),
    args: [...args, ...patience, ...hosts, ...[...named, ...others].map((name, i) => `--${name}-port=${free[i]}`)],
    cwd: checkout,
    env: environmentOf(checkout),
    readyUrl: `http://127.0.0.1:${ops}/readyz`,
  });
  server.start();
  try {
    await server.ready();
    return await use({ otlp, tempo, flight, ops, catalog, control });
  } finally {
    await server.kill(signal);
  }
}

/** Returns the body of a successful response. */
export async function get(port: number, path: string, tenant = 'default'): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers: { 'x-scope-orgid': tenant } });
  const text = await response.text();
  assert.equal(response.status, 200, `${path}: ${text}`);
  return text;
}

/** The sum of a metric's series at an ops port. */
export async function metricTotal(port: number, metric: string): Promise<number> {
  const lines = (await get(port, '/metrics')).split('\n').filter((line) => line.startsWith(metric));
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}
