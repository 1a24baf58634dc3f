import type { RowGroup } from '@signaldb/columns';
import { levelLabel } from '@signaldb/loki-streams';
import { readOverflow } from './overflow.ts';
import { clashSuffix } from './read-label.ts';
import { readPushed, scopes, sourcesOf } from './sources.ts';

/** The names that rows of a group may have, sorted. Some of them may belong to no row. */
export interface LabelNames {
  readonly stream: string[];
  readonly metadata: string[];
}

export async function readNames(rows: RowGroup, signal?: AbortSignal): Promise<LabelNames> {
  const pushed = await readPushed(rows, signal);
  const [stream, metadata] = [new Set(['service_name']), new Set([levelLabel])];
  const add = (name: string, scope: string, isStreamAttribute: boolean) => {
    if (isStreamAttribute || (scope === 'resource' && pushed !== false)) stream.add(name);
    if (!isStreamAttribute && (scope !== 'resource' || pushed !== true)) metadata.add(name);
  };
  for (const { name, scope, isStreamAttribute } of sourcesOf(rows)) add(name, scope, isStreamAttribute);
  for (const scope of scopes) {
    const overflow = await readOverflow(rows, scope, signal);
    for (const { name, isStreamAttribute } of overflow?.labels ?? []) add(name, scope, isStreamAttribute);
  }
  for (const name of [...metadata]) if (stream.has(name)) metadata.add(name + clashSuffix);
  return { stream: [...stream].sort(), metadata: [...metadata].sort() };
}
