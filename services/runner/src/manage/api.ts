// Answers the requests of users, which routers pass on. The router has checked the user's rights.

import { GrpcError, Status } from '@signaldb/grpc';
import {
  type Batch,
  checkPipeline,
  jsonRows,
  type PipelineSpec,
  problemAt,
  StepError,
  sliceRows,
  unknown,
} from '@signaldb/pipeline';
import type {
  PipelineChange,
  PipelineCheck,
  PipelineProblem,
  PipelineRecord,
  PipelineRequest,
} from '@signaldb/protocol';
import { orAborted, orAfter } from '@signaldb/runtime/async';
import { problemText, YamlFileError } from '@signaldb/runtime/typed-yaml';
import { stepTypes } from '../steps/step-types.ts';
import { changePipeline, newPipelineId, type Place, readSpec, recordOf, specOf, withFile } from './changes.ts';
import { doubleCountProblems, type Start } from './double-counts.ts';
import { type ManagedOptions, progressOf } from './managed-pipeline.ts';
import { permissionProblems } from './own-pipelines.ts';
import { planBackfill } from './plan-backfill.ts';
import { rollupProblems, windowProblems } from './rollup-tables.ts';
import { statusOf } from './status.ts';
import type { Supervisor } from './supervisor.ts';

type ApiOptions = Pick<ManagedOptions, 'host' | 'own' | 'logger'> & { readonly supervisor: Supervisor };

/** How long `tap` waits for a batch. */
const tapMsMax = 10_000;

/** Returns the body of the HTTP answer. @throws GrpcError */
export async function answer(options: ApiOptions, request: PipelineRequest, signal: AbortSignal): Promise<unknown> {
  const { pipelines } = options.host.controlPlane;
  const { tenant, verb } = request;
  switch (verb) {
    case 'list':
      return { pipelines: await Promise.all((await pipelines.list(tenant)).map((record) => status(options, record))) };
    case 'runs':
      return { runs: await pipelines.runs(tenant) };
    case 'file':
      return { yaml: (await find(options, request)).yaml };
    case 'check':
    case 'apply':
      return checkAndApply(options, request, signal);
    case 'tap':
      return tap(options, request, signal);
    case 'backfill':
      return backfill(options, request, signal);
    case 'status':
      return status(options, await find(options, request));
    default: {
      const record = await find(options, request);
      if (verb === 'reset') await checkReset(options, record, signal);
      await changePipeline(options.host, request, (before) => before && changeOf(options, verb, before));
      return verb === 'delete' ? {} : status(options, await find(options, request));
    }
  }
}

function changeOf(
  options: ApiOptions,
  verb: PipelineRequest['verb'],
  before: PipelineRecord,
): PipelineChange['change'] | undefined {
  const running = { state: 'running', error: '' } as const;
  if (verb === 'pause') return before.state === 'running' ? { state: 'paused' } : undefined;
  if (verb === 'resume') return running;
  if (verb === 'reset')
    return {
      ...(before.state !== 'paused' && running),
      id: newPipelineId(),
      checkpoint: '',
      replayThrough: 0,
      backfill: '',
    };
  if (verb === 'replay')
    return { ...(before.state === 'completed' && running), replayThrough: progressOf(before)?.round ?? 0 };
  rejectIfOwn(options, before);
  return null;
}

/** Replaces an earlier backfill, whose finished slices stay. */
async function backfill(options: ApiOptions, request: PipelineRequest, signal: AbortSignal): Promise<unknown> {
  const record = await find(options, request);
  const planned = await planBackfill(options.host, record, request, signal);
  await changePipeline(options.host, request, (before) => {
    if (before?.yaml === record.yaml) return { backfill: JSON.stringify(planned) };
    throw new GrpcError(Status.FAILED_PRECONDITION, `the pipeline "${record.name}" was changed meanwhile. Try again`);
  });
  return status(options, await find(options, request));
}

function rejectIfOwn({ own, host }: ApiOptions, { tenant, name, isFromSettings, baseDir }: PipelineRecord): void {
  const isFile = own.some((one) => one.tenant === tenant && one.name === name);
  if (!isFile && !(isFromSettings && baseDir === '' && host.config.spanMetrics)) return;
  const setting = isFile ? 'runner.files' : 'runner.spanMetrics';
  throw new GrpcError(
    Status.PERMISSION_DENIED,
    `the pipeline "${name}" comes from the setting ${setting}. Pause it, or let an operator change it there`,
  );
}

async function find({ host }: ApiOptions, { tenant, name }: Place): Promise<PipelineRecord> {
  const all = await host.controlPlane.pipelines.list(tenant);
  const found = all.find((record) => record.name === name);
  if (found) return found;
  const known = all.map((record) => record.name);
  throw new GrpcError(
    Status.NOT_FOUND,
    known.length > 0 ? unknown('pipeline', name, known) : `the tenant "${tenant}" has no pipelines`,
  );
}

const status = ({ host, supervisor }: ApiOptions, record: PipelineRecord) => statusOf(host, supervisor, record);

async function checkAndApply(
  options: ApiOptions,
  request: PipelineRequest,
  signal: AbortSignal,
): Promise<PipelineCheck> {
  const { tenant, yaml, baseDir, verb } = request;
  let spec: PipelineSpec;
  try {
    spec = readSpec({ name: request.name || 'unnamed', yaml });
  } catch (error) {
    if (error instanceof YamlFileError) return { problems: error.problems };
    throw error;
  }
  const { name } = spec;
  const message = `this isn't the name in the address. Send the file to /api/pipelines/${name}`;
  if (verb === 'apply' && name !== request.name)
    return { problems: [{ line: undefined, field: 'metadata.name', message }] };
  const before = await recordOf(options.host, { tenant, name });
  const refused = [
    ...(verb === 'apply' ? permissionProblems(spec, options.host.config) : []),
    ...(await rollupProblems(options.host, { tenant, id: '' }, spec)),
    ...(before ? await windowProblems(options.host, before, spec) : []),
  ];
  if (refused.length === 0) refused.push(...(await doubleCounts(options, { tenant, spec, baseDir, signal }, before)));
  const host = { ...options.host, descriptions: new Map() };
  const problems =
    refused.length > 0 ? refused : await stepProblems({ ...options, host }, spec, request, signal, before);
  if (problems.length > 0 || verb === 'check') return { problems };
  options.supervisor.checked.set(`${tenant}/${name}`, { yaml, descriptions: host.descriptions });
  await changePipeline(options.host, { tenant, name }, (before) => {
    if (before) rejectIfOwn(options, before);
    return withFile(before, { yaml, baseDir, isFromSettings: false });
  });
  return { problems, pipeline: await status(options, await find(options, { tenant, name })) };
}

/** @param before is absent if the pipeline starts without positions */
function doubleCounts(
  { host }: ApiOptions,
  start: Pick<Start, 'tenant' | 'spec' | 'baseDir' | 'signal'>,
  before?: PipelineRecord,
): Promise<PipelineProblem[]> {
  const mayReadFiles = host.config.allow.includes('files');
  return doubleCountProblems(host, {
    ...start,
    mayReadFiles,
    id: before?.id ?? '',
    progress: before && progressOf(before),
  });
}

/** After a reset, the positions are gone. So it is rejected if the pipeline couldn't start again. */
async function checkReset(options: ApiOptions, record: PipelineRecord, signal: AbortSignal): Promise<void> {
  const spec = specOf(record);
  const [problem] = spec ? await doubleCounts(options, { ...record, spec, signal }) : [];
  if (problem) throw new GrpcError(Status.FAILED_PRECONDITION, problemText(problem));
}

async function stepProblems(
  { host, logger }: ApiOptions,
  spec: PipelineSpec,
  { tenant, baseDir }: PipelineRequest,
  signal: AbortSignal,
  before: PipelineRecord | undefined,
): Promise<PipelineProblem[]> {
  try {
    await checkPipeline(
      { spec, types: stepTypes, host, tenant, baseDir, logger, signal },
      before && { spec: specOf(before), saved: progressOf(before) },
    );
    return [];
  } catch (error) {
    if (!(error instanceof StepError)) throw error;
    if (error.cause instanceof GrpcError && error.cause.code === Status.UNAVAILABLE) throw error.cause;
    return [problemAt(error.step, error.reason.replace(/^line \d+, column \d+/, 'in its SQL, $&'))];
  }
}

/** The first rows of the next batch that leaves a step, or that enters a sink. */
async function tap(options: ApiOptions, request: PipelineRequest, signal: AbortSignal): Promise<unknown> {
  const { tenant, name, step, limit } = request;
  const record = await find(options, request);
  const ids = specOf(record)?.steps.map(({ id }) => id) ?? [];
  if (!ids.includes(step)) throw new GrpcError(Status.NOT_FOUND, unknown('step', step, ids));
  if (record.state !== 'running')
    throw new GrpcError(Status.FAILED_PRECONDITION, `the pipeline "${name}" is ${record.state}, so no rows flow`);
  const taps = options.supervisor.pipelines.get(`${tenant}/${name}`)?.monitors.get(step)?.taps;
  const { promise, resolve } = Promise.withResolvers<Batch>();
  taps?.add(resolve);
  try {
    const batch = await orAfter(orAborted(promise, signal), taps ? tapMsMax : 200);
    if (!batch) return { rows: [], batchRows: 0 };
    return {
      rows: jsonRows(sliceRows(batch.rows, 0, limit)),
      batchRows: batch.rows.numRows,
      eventType: batch.eventType,
    };
  } finally {
    taps?.delete(resolve);
  }
}
