import { ok } from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Outcome, runScript } from '@signaldb/promql/testing/script';
import type { ScriptTarget } from '@signaldb/promql/testing/script-target';
import { QueryError } from '@signaldb/query-kit/errors';
import { type PrometheusClient, prometheusClientOf } from '../../system/prometheus-client.ts';
import { promqlScripts } from '../peers.ts';
import { askQuery, resultOf } from '../prometheus/results.ts';
import { withSignaldb } from '../prometheus/servers.ts';
import type { SuiteContext } from '../suite.ts';

/** Runs Prometheus' own test scripts through remote write and the HTTP API. */
export const name = 'promql-scripts';

/** The evals that need `promql-delayed-name-removal`, `type-and-unit-labels` or `use-start-timestamps`. Their queries are valid without these flags. */
const withFlags: Readonly<Record<string, RegExp>> = {
  'name_label_dropping.test': /__name__|rate\(\{env/,
  'type_and_unit.test': /\+ 1\) (and|or) http_requests_total|WITHOUT|absent\(|\/ ignoring\(group\)|kubelet_/,
  'start_timestamps.test': /rate\(|increase\(|resets\(/,
};

const needsFlag = (file: string, { command, failure }: Outcome): boolean =>
  /is an experimental feature/.test(failure ?? '') || withFlags[file]?.test(command) === true;

function httpTarget(client: PrometheusClient, version: 1 | 2): ScriptTarget {
  return {
    // The histograms of scripts have floats, so their counts needn't add up.
    load: (series) =>
      client.write(
        series.map(({ labels, samples }) => ({
          labels,
          samples: samples.map(([ms, value]) => [ms, typeof value === 'object' ? { ...value, asFloats: true } : value]),
        })),
        version,
      ),
    async query(query, when) {
      const answer = await askQuery(client, query, when);
      if (answer.code === 200) return resultOf(answer);
      if (answer.code === 400 || answer.code === 422) throw new QueryError('EXECUTION', answer.error!);
      throw new Error(`${answer.code} ${answer.error}`);
    },
  };
}

export async function run(context: SuiteContext): Promise<void> {
  const { log } = context;
  const folder = await promqlScripts(context);
  // Even the series of this script need a feature flag.
  const isWanted = (file: string) => file.endsWith('.test') && file !== 'unquoted_utf8_names.test';
  const files = (await readdir(folder)).filter(isWanted);
  await withSignaldb([], async ({ ports }) => {
    let [tenants, held, failed] = [0, 0, 0];
    // `clear` moves on to another tenant, and to the other version of remote write.
    const emptyTarget = () => httpTarget(prometheusClientOf(ports, `script-${++tenants}`), tenants % 2 === 0 ? 1 : 2);
    for (const file of files) {
      const outcomes = await runScript(await readFile(join(folder, file), 'utf8'), emptyTarget);
      const open = outcomes.filter(({ failure }) => failure !== undefined);
      const faults = open.filter((outcome) => !needsFlag(file, outcome));
      held += outcomes.length - open.length;
      failed += faults.length;
      log(`${file}: ${outcomes.length - open.length} hold, ${open.length - faults.length} need a feature flag`);
      for (const { line, command, failure } of faults) log(`${file}:${line}: ${command}: ${failure!.slice(0, 1000)}`);
    }
    log(`${held} evals hold, ${failed} fail`);
    ok(held > 0, `${folder} has no scripts`);
    ok(failed === 0, `${failed} evals fail`);
  });
}
