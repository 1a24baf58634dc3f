// The commands that take a pipeline from its first file to its start.
import { writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { flag, print, textTable } from '@signaldb/operations';
import { deadLettersType, deliveryOf, permissionsOf, unknown } from '@signaldb/pipeline';
import type { PipelineCheck, PipelineStatus } from '@signaldb/protocol';
import { presets, stepTypes } from '@signaldb/runner';
import { callerDir, defineCommand, defineConfig, programCall, z } from '@signaldb/runtime';
import { pause } from '@signaldb/runtime/async';
import { type ApiConfig, apiConfig, callApi, pathOf } from '../api-client.ts';
import { signaldbConfig } from '../config.ts';
import { UnreachableError } from '../endpoint.ts';
import { runLocally } from './local-server.ts';
import { readPipelineFile, reject, warn } from './pipeline-file.ts';
import { pipelineText } from './status-text.ts';

const defaultFile = 'pipeline.yaml';
const presetNames = [...presets.keys()];
const shows = ['tls.caFile', 'dataDir'];

const init = defineCommand({
  name: 'init',
  parameters: ['[preset]'],
  description: `writes a pipeline's file from a preset: ${presetNames.join(', ')}`,
  config: defineConfig({
    preset: z.string().default(presetNames[0]!).describe('The same as the parameter'),
    output: z.string().min(1).default(defaultFile).describe('The file to write'),
  }),
  shows: [],
  async run({ config, parameters: [name = config.preset] }) {
    const preset = presets.get(name);
    if (!preset) throw new Error(unknown('preset', name, presetNames));
    try {
      writeFileSync(resolve(callerDir(), config.output), preset.yaml, { flag: 'wx' });
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      throw new Error(
        `${config.output} ${code === 'EEXIST' ? 'exists' : `can't be written (${code})`}. Name another file with --output.`,
      );
    }
    print(
      `Wrote ${config.output}. Start it with:\n  ${programCall('signaldb')} run ${config.output}\nIts rows go to the table ${preset.table}.`,
    );
  },
});

const validate = defineCommand({
  name: 'validate',
  parameters: ['[file]'],
  description: 'checks a pipeline’s file, and prints its delivery guarantees',
  config: defineConfig({ ...apiConfig.shape, offline: flag('Do not ask a server to check queries and schemas') }),
  shows,
  async run({ config, parameters: [file = defaultFile] }) {
    const { text, content: spec } = readPipelineFile(file);
    warn(file, spec);
    const checked = config.offline
      ? undefined
      : await callApi<PipelineCheck>(config, 'POST', `/api/pipeline-check?name=${spec.name}`, text).catch(
          (error: unknown) => {
            if (!(error instanceof UnreachableError) || config.url !== undefined) throw error;
          },
        );
    if (checked?.problems.length) reject(file, checked.problems);
    const rows = spec.steps
      .filter(({ type, line }) => type !== deadLettersType || line > 0)
      .map((step) => [
        step.id,
        `${step.type} ${step.role}`,
        step.inputs.join(', ') || '-',
        deliveryOf(step, spec, stepTypes) ?? '',
        permissionsOf(step, stepTypes).join(', '),
      ]);
    print(textTable(['STEP', 'TYPE', 'INPUTS', 'DELIVERY', 'NEEDS'], rows));
    print(
      `${file} is valid.${checked ? '' : ' Its queries and schemas were not checked, which takes a running SignalDB.'}`,
    );
  },
});

const run = defineCommand({
  name: 'run',
  parameters: ['[file]'],
  description: 'starts a pipeline in a running SignalDB, or replaces the one of its name',
  config: defineConfig({
    ...signaldbConfig.shape,
    ...apiConfig.shape,
    local: flag('Start SignalDB in this process, and run the pipeline with all permissions until it completes'),
    wait: flag('Return when the pipeline has completed, or has read all rows that are committed'),
  }),
  shows,
  async run({ config, parameters: [file = defaultFile] }) {
    const { path, text, content: spec } = readPipelineFile(file);
    warn(file, spec);
    if (config.local)
      return runLocally(config, path, (reached) =>
        follow(
          { ...config, ...reached },
          spec.name,
          (found) => found.state === 'completed' || (config.wait && isCaughtUp(found)),
          false,
        ),
      );
    const address = pathOf(spec.name, `?base_dir=${encodeURIComponent(dirname(path))}`);
    const { problems } = await callApi<PipelineCheck>(config, 'PUT', address, text).catch((error: Error) => {
      throw error instanceof UnreachableError
        ? new Error(`${error.message} With --local, this command starts one.`)
        : error;
    });
    if (problems.length > 0) reject(file, problems);
    // A short wait lets the next command find the first rows.
    const untilMs = config.wait ? Number.POSITIVE_INFINITY : performance.now() + firstRowsMsMax;
    const isDone = (found: PipelineStatus) =>
      found.state === 'completed' || isCaughtUp(found) || (found.state === 'running' && performance.now() > untilMs);
    await follow(config, spec.name, isDone, true);
  },
});

const firstRowsMsMax = 10_000;
const failingMsMax = 15_000;

const isCaughtUp = ({ state, lagSeconds }: PipelineStatus): boolean => state === 'running' && lagSeconds === 0;

/** Waits for a pipeline, and prints it. @throws Error if it fails */
async function follow(
  config: ApiConfig,
  name: string,
  isDone: (status: PipelineStatus) => boolean,
  mayGiveUp: boolean,
): Promise<void> {
  for (let wellAt = performance.now(); ; await pause(200)) {
    const status = await callApi<PipelineStatus>(config, 'GET', pathOf(name));
    if (status.state !== 'retrying') wellAt = performance.now();
    const isStuck = mayGiveUp && performance.now() - wellAt > failingMsMax;
    const hasEnded = status.state === 'failed' || status.state === 'paused';
    if (!isDone(status) && !hasEnded && !isStuck) continue;
    print(pipelineText(status));
    if (isStuck) throw new Error(`The pipeline "${name}" keeps failing. It tries again until you pause or delete it.`);
    if (hasEnded) throw new Error(`The pipeline "${name}" ${status.state === 'failed' ? 'has failed' : 'is paused'}.`);
    return;
  }
}

export const fileCommands = [init, validate, run];
