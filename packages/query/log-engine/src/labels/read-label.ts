// The labels of a group's rows, by the names that queries use.

import type { RowGroup } from '@signaldb/columns';
import { levelLabel } from '@signaldb/loki-streams';
import { cached } from './cached.ts';
import { distinct, firstOf, hasZero, type LabelColumn, where } from './label-column.ts';
import { readLevels } from './level.ts';
import { readOverflow } from './overflow.ts';
import { readPushed, scopes, sourcesOf } from './sources.ts';
import { readSentMetadata, readStreamLabel } from './stored-labels.ts';

/** Metadata with the name of one of its row's stream labels gets this suffix. */
export const clashSuffix = '_extracted';

type Found = Promise<LabelColumn | undefined>;

/** The values of a stream label or, in rows without it, of structured metadata. Undefined if no row can have it. */
export async function readLabel(rows: RowGroup, name: string, signal?: AbortSignal): Found {
  const stream = await readStreamLabel(rows, name, signal);
  if (stream && !hasZero(stream.codes)) return stream;
  return firstOf([stream, await readRenamed(rows, name, signal), await readOwn(rows, name, signal)]);
}

/** The values of structured metadata alone. Undefined if no row can have it. */
export async function readMetadata(rows: RowGroup, name: string, signal?: AbortSignal): Found {
  const all = firstOf([await readRenamed(rows, name, signal), await readOwn(rows, name, signal)]);
  const stream = all && (await readStreamLabel(rows, name, signal));
  return stream ? where(all, (row) => stream.codes[row] === 0) : all;
}

/** As `readLabel`, but equal texts have equal codes. The result is cached. */
export function distinctLabel(rows: RowGroup, name: string, signal?: AbortSignal): Found {
  return cached<LabelColumn | undefined>(rows, `distinct label ${name}`, async () => {
    const column = await readLabel(rows, name, signal);
    return column ? distinct(column) : { value: undefined, bytes: 64 };
  });
}

function readOwn(rows: RowGroup, name: string, signal?: AbortSignal): Found {
  return name === levelLabel ? readLevels(rows, signal) : readSentMetadata(rows, name, signal);
}

async function readRenamed(rows: RowGroup, name: string, signal?: AbortSignal): Found {
  if (!name.endsWith(clashSuffix)) return undefined;
  const sentName = name.slice(0, -clashSuffix.length);
  const stream = await readStreamLabel(rows, sentName, signal);
  const metadata = stream && (await readOwn(rows, sentName, signal));
  return metadata && where(metadata, (row) => stream.codes[row] !== 0);
}

/** The names that rows of a group may have, sorted. Some of them may belong to no row. */
export async function readNames(
  rows: RowGroup,
  signal?: AbortSignal,
): Promise<Record<'stream' | 'metadata', string[]>> {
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
