// The fixture of all tests that run SignalDB in their own process.
import assert from 'node:assert/strict';
import { createLogger, createMetrics, createReadiness, loadConfig, type Readiness } from '@signaldb/runtime';
import { until } from '@signaldb/runtime/testing/until';
import { type SignaldbConfig, signaldbConfig } from '../config.ts';
import { createSignaldb, type Signaldb, type SignaldbDeps } from '../create-signaldb.ts';
import { longLeases, patientQueries } from './patient-flags.ts';

const listeners = [
  'acceptor-otlp-grpc',
  'acceptor-otlp-http',
  'acceptor-flight',
  'router-http',
  'router-flight',
  'runner-flight',
  'flowctl-grpc',
  'flowctl-http',
];

/** Settings with free ports, and with limits that outlast a stall of the machine. `flags` override them. */
export function testConfig(flags: readonly string[]): SignaldbConfig {
  const argv = [...listeners.map((name) => `--${name}-port=0`), longLeases, patientQueries, ...flags];
  return loadConfig(signaldbConfig, { env: {}, argv });
}

async function isReady({ runner }: Signaldb, readiness: Readiness): Promise<boolean> {
  const { checks } = await readiness.report();
  const isKnown = (role: string): boolean => !runner.host || runner.host.membership.pick(role) !== undefined;
  return Object.values(checks).every((state) => state === 'ok') && ['acceptor', 'writer', 'querier'].every(isKnown);
}

/** Starts all services with `testConfig`, and resolves when they have found each other. */
export async function startSignaldb(
  flags: readonly string[],
  deps: Partial<Pick<SignaldbDeps, 'logger' | 'metrics' | 'memory'>> = {},
): Promise<Signaldb> {
  const readiness = createReadiness();
  const signaldb = await createSignaldb({
    config: testConfig(flags),
    logger: createLogger({ level: 'silent' }),
    metrics: createMetrics(),
    readiness,
    fail: assert.ifError,
    ...deps,
  });
  await until(() => isReady(signaldb, readiness));
  return signaldb;
}
