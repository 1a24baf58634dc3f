// Changes of the pipelines in the control plane's state.

import { randomUUID } from 'node:crypto';
import { GrpcError, Status } from '@signaldb/grpc';
import { loadTable } from '@signaldb/iceberg';
import { type PipelineSpec, readPipeline } from '@signaldb/pipeline';
import type { PipelineChange, PipelineRecord } from '@signaldb/protocol';
import { retry } from '@signaldb/runtime/async';
import { Cache } from '@signaldb/runtime/cache';
import { signalViews } from '@signaldb/tables';
import type { RunnerHost } from '../host.ts';
import { stepTypes } from '../steps/step-types.ts';
import type { TableSourceConfig } from '../steps/table-source.ts';
import { holdProperty, setProperty } from '../tables/properties.ts';

export type Place = Pick<PipelineRecord, 'tenant' | 'name'>;

const attemptsMax = 10;

export const newPipelineId = (): string => randomUUID().replaceAll('-', '').slice(0, 16);

export const recordOf = async ({ controlPlane }: Pick<RunnerHost, 'controlPlane'>, { tenant, name }: Place) =>
  (await controlPlane.pipelines.list(tenant)).find((record) => record.name === name);

/** A check, a start and each request for a status need the file, and parsing it takes longer than the rest. */
const specs = new Cache<PipelineSpec>({ bytesMax: 2 << 20 });
/** About how much memory a parsed file takes for each of its characters. */
const bytesPerChar = 10;

/** The result is shared. @throws YamlFileError */
export function readSpec({ name, yaml }: Pick<PipelineRecord, 'name' | 'yaml'>): PipelineSpec {
  const read = () => readPipeline(yaml, stepTypes, name);
  return specs.memo(`${name}\n${yaml}`, read, () => bytesPerChar * yaml.length);
}

/** Undefined if the file can't be read, for example because a newer version has stored it. */
export function specOf(record: Pick<PipelineRecord, 'name' | 'yaml'>): PipelineSpec | undefined {
  try {
    return readSpec(record);
  } catch {
    return undefined;
  }
}

/**
 * Changes a pipeline, also if its runner does so at the same time. Tables that it doesn't read any more stop keeping
 * snapshots for it.
 * @param changeOf returns null to delete the pipeline, and undefined to leave it as it is
 */
export async function changePipeline(
  { controlPlane, catalog }: RunnerHost,
  { tenant, name }: Place,
  changeOf: (before: PipelineRecord | undefined) => PipelineChange['change'] | undefined,
): Promise<void> {
  async function attempt() {
    const before = await recordOf({ controlPlane }, { tenant, name });
    const change = changeOf(before);
    if (change !== undefined) await controlPlane.pipelines.change({ tenant, name, epoch: before?.epoch ?? 0, change });
    return { before, change };
  }
  const when = (error: unknown) => error instanceof GrpcError && error.code === Status.ABORTED;
  const { before, change } = await retry(attempt, { when, attemptsMax });
  if (change === undefined) return;
  const kept = change === null ? [] : sourcesOf(name, change.yaml ?? before?.yaml);
  for (const { table, hold } of sourcesOf(name, before?.yaml)) {
    if (kept.some((other) => other.table === table && other.hold === hold)) continue;
    const { properties = {} } = (await loadTable(catalog, tenant, table)) ?? {};
    if (hold in properties) await setProperty(catalog, { tenant, table }, hold, undefined);
  }
}

function sourcesOf(name: string, yaml = ''): { readonly hold: string; readonly table: string }[] {
  const sources = specOf({ name, yaml })?.steps.filter(({ role, type }) => role === 'source' && type === 'table') ?? [];
  return sources.flatMap(({ id, config }) => {
    const { table } = config as TableSourceConfig;
    return [...new Set([table, signalViews.get(table) ?? table])].map((one) => ({
      hold: holdProperty(name, id),
      table: one,
    }));
  });
}

/** The change that gives a pipeline a file and lets it run. It keeps its positions. */
export function withFile(
  before: PipelineRecord | undefined,
  file: Pick<PipelineRecord, 'yaml' | 'baseDir' | 'isFromSettings'>,
): PipelineChange['change'] {
  // A backfill was checked for the former file.
  const backfill = before?.backfill && before.yaml !== file.yaml ? { backfill: '' } : {};
  return { ...file, ...backfill, id: before?.id ?? newPipelineId(), state: 'running', error: '' };
}
