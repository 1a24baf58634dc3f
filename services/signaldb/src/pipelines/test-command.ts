// `signaldb test`: sample rows in, expected rows out. It runs the real steps, in a SignalDB with an empty temporary folder.

import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { defaultTenant } from '@signaldb/access';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { counted, print } from '@signaldb/operations';
import { deadLettersType, type PipelineSpec, unknown } from '@signaldb/pipeline';
import type { JsonRows } from '@signaldb/protocol';
import { runOnSamples } from '@signaldb/runner';
import { defineCommand, defineConfig, loadConfig, operatorYamlLimits, z } from '@signaldb/runtime';
import { disposable } from '@signaldb/runtime/async';
import { TypedYaml, YamlFileError } from '@signaldb/runtime/typed-yaml';
import { signaldbConfig } from '../config.ts';
import { withLocalServer } from './local-server.ts';
import { readFileWith, readPipelineFile } from './pipeline-file.ts';

type Row = JsonRows[number];

const rowsByStep = z.record(z.string(), z.array(z.record(z.string(), z.unknown())));
const testFile = z.strictObject({
  setup: z.array(z.string()).default([]),
  input: rowsByStep,
  expect: rowsByStep.refine((steps) => Object.keys(steps).length > 0, 'name a step and its rows'),
});

function readTest(text: string, { steps }: PipelineSpec): z.output<typeof testFile> {
  const yaml = TypedYaml.parse(text, { limits: operatorYamlLimits, hasNulls: true });
  if (!yaml) throw YamlFileError.of('the file is empty. Add "input" and "expect"');
  const test = yaml.read([], testFile);
  const ids = {
    input: steps.filter(({ role }) => role === 'source').map(({ id }) => id),
    expect: steps.map(({ id }) => id),
  };
  for (const part of ['input', 'expect'] as const)
    for (const id of Object.keys(test?.[part] ?? {}))
      if (!ids[part].includes(id))
        yaml.report([part, id], unknown(part === 'input' ? 'source' : 'step', id, ids[part]));
  yaml.throwProblems();
  return test!;
}

const portFlags = [
  'acceptor-otlp-grpc',
  'acceptor-otlp-http',
  'acceptor-flight',
  'router-http',
  'router-flight',
  'flowctl-grpc',
  'flowctl-http',
];

export const testCommand = defineCommand({
  name: 'test',
  parameters: ['[file]', '[test file]'],
  description: 'runs a pipeline on sample rows and compares the result; it needs no server',
  config: defineConfig({}),
  shows: [],
  async run({ parameters: [file = 'pipeline.yaml', samples = `${file.replace(/\.ya?ml$/, '')}.test.yaml`] }) {
    const { path, content: spec } = readPipelineFile(file);
    const { setup, input, expect } = readFileWith(samples, (text) => readTest(text, spec)).content;
    await using dataDir = await mkdtempDisposable(join(tmpdir(), 'signaldb-test-'));
    // The user's settings are left out, because they may name a real object store.
    const argv = [`--data-dir=${dataDir.path}`, '--log-level=error', ...portFlags.map((name) => `--${name}-port=0`)];
    let failed: number | undefined;
    await withLocalServer(loadConfig(signaldbConfig, { env: {}, argv }), async ({ router, runner }, logger) => {
      await runSetup(router.flightPort, setup);
      const run = { spec, tenant: defaultTenant, baseDir: dirname(path), logger };
      const seen = await runOnSamples(runner.host!, run, new Map(Object.entries(input)));
      // Rejected rows fail the test, unless it expects them.
      const letters = spec.steps.find(({ type }) => type === deadLettersType)!.id;
      const checks = Object.entries({ ...(seen.get(letters)!.length > 0 && { [letters]: [] }), ...expect });
      failed = checks.filter(([id, rows]) => !compare(id, rows, seen.get(id)!)).length;
    });
    if (failed !== 0)
      throw new Error(
        failed
          ? `${samples}: the rows of ${failed === 1 ? 'one step' : `${failed} steps`} differ.`
          : 'The test was stopped.',
      );
  },
});

async function runSetup(port: number, statements: readonly string[]): Promise<void> {
  await using flight = disposable(connectFlight(`grpc://127.0.0.1:${port}`));
  for (const [i, sql] of statements.entries())
    await createFlightSqlClient(flight)
      .update(sql)
      .catch((error: { details: string }) => {
        throw new Error(`setup[${i}]: ${error.details}`);
      });
}

/** Rows may come in any order. Only the columns that an expected row names are compared. */
function compare(id: string, expected: JsonRows, actual: JsonRows): boolean {
  const left = [...actual];
  // Rows that name more columns choose first, so that a less exact one can't take their match.
  const missing = expected
    .toSorted((a, b) => Object.keys(b).length - Object.keys(a).length)
    .filter((row) => {
      const at = left.findIndex((found) =>
        Object.entries(row).every(([name, value]) => name in found && isSame(value, found[name])),
      );
      if (at >= 0) left.splice(at, 1);
      return at < 0;
    });
  const isOk = missing.length + left.length === 0;
  print(`${isOk ? 'ok  ' : 'FAIL'} ${id}: ${counted(actual.length, 'row')}`);
  const shown = (row: Row) => JSON.stringify(row, (name, value) => (name === 'payload' ? undefined : value));
  for (const row of missing) print(`  missing:    ${shown(row)}`);
  for (const row of left) print(`  unexpected: ${shown(row)}`);
  return isOk;
}

function isSame(expected: unknown, actual: unknown): boolean {
  if (expected === null || actual === null) return expected === actual;
  if (typeof expected === 'object' && typeof actual === 'object') {
    const entries = Object.entries(expected);
    const isMatched = ([key, value]: [string, unknown]) => key in actual && isSame(value, Reflect.get(actual, key));
    return entries.length === Object.keys(actual).length && entries.every(isMatched);
  }
  if (typeof expected === 'object' || typeof actual === 'object') return false;
  const [a, b] = [String(expected), String(actual)];
  if (a !== b && /^\d{4}-\d\d-\d\dT[\d:.]+Z?$/.test(b)) return timeMs(a) === timeMs(b);
  const isFraction = /^-?\d*\.\d+(e[+-]?\d+)?$/.test(a) || /^-?\d*\.\d+(e[+-]?\d+)?$/.test(b);
  return a === b || (isFraction && Math.abs(Number(a) - Number(b)) <= 1e-9 * Math.abs(Number(b)));
}

/** A time without a zone is in UTC. */
const timeMs = (text: string): number => Date.parse(/(Z|[+-]\d\d:\d\d|^.{10})$/.test(text) ? text : `${text}Z`);
