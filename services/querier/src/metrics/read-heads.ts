// The metrics in the writers' memory.
import { isMainThread } from 'node:worker_threads';
import type { HeadRequest, MetricStore } from '@signaldb/metric-engine';
import { decodeHeadParts, type HeadPart, type HeadTable, readHead } from '@signaldb/metric-engine/head';
import { headAction, restrictedHeadAction } from '@signaldb/protocol';
import type { FileOrigins } from '../files/fetch-file.ts';
import { fromWriter } from '../files/from-writer.ts';
import type { TenantTables } from '../row-groups/scan-tables.ts';

/** Finds listed generations in the writer of the single process. Throws NOT_FOUND if one is gone. */
export type LocalHead = (tenant: string, generations: readonly string[]) => readonly HeadTable[];

export interface HeadOrigins {
  readonly origins: Pick<FileOrigins, 'clients'>;
  /** Only on the main thread of the single process. */
  readonly localHead?: LocalHead | undefined;
}

type HeadReader = Pick<MetricStore, 'head'>;
type Pacing = Pick<MetricStore, 'slice'> & { readonly signal: AbortSignal };

const timeoutMs = 60_000;

const finite = (timeMs: number): number | undefined => (Number.isFinite(timeMs) ? timeMs : undefined);

/** Reads the generations among the listed files. Its functions fail if one is gone (`isFileGone`). */
export function headReader(
  { origins, localHead }: HeadOrigins,
  { tenant, tables }: TenantTables,
  pacing: Pacing,
): HeadReader {
  const byWriter = new Map<string, Set<string>>();
  for (const { files } of tables.values())
    for (const { generation } of files) {
      if (generation && !byWriter.has(generation.location)) byWriter.set(generation.location, new Set());
      if (generation) byWriter.get(generation.location)!.add(generation.name);
    }
  if (byWriter.size === 0) return {};
  if (localHead)
    return localReader(
      localHead(
        tenant,
        [...byWriter.values()].flatMap((names) => [...names]),
      ),
      pacing,
    );
  return {
    async head(request) {
      const answers = Array.from(byWriter, ([location, names]) =>
        askWriter(
          origins.clients.get(location),
          { tenant, generations: [...names], rule: pacing.slice.rule },
          request,
          pacing.signal,
        ),
      );
      return decodeHeadParts((await Promise.all(answers)).flat());
    },
  };
}

function localReader(tables: readonly HeadTable[], { slice }: Pacing): HeadReader {
  return {
    async head(request) {
      const parts: HeadPart[] = [];
      for (const part of readHead(tables, request)) {
        if (part) parts.push(part);
        await slice.pause();
      }
      return decodeHeadParts(parts);
    },
  };
}

async function askWriter(
  client: ReturnType<FileOrigins['clients']['get']>,
  listed: { readonly tenant: string; readonly generations: readonly string[]; readonly rule: string | undefined },
  { matchers, startMs, endMs, resourceLabels, policy, ...rest }: HeadRequest,
  signal: AbortSignal,
): Promise<Uint8Array[]> {
  const body = headAction.request.encode({
    ...{ ...rest, ...listed, startMs: finite(startMs), endMs: finite(endMs) },
    matchers: matchers.map(({ name, operator, value }) => [name, operator, value] as const),
    selectors: policy?.texts,
    resourceLabels: resourceLabels && [...resourceLabels],
  });
  const { type } = policy ? restrictedHeadAction : headAction;
  // A signal can't be sent to another thread.
  const parts = client.doAction({ type, body }, { timeoutMs, ...(isMainThread && { signal }) });
  const received: Uint8Array[] = [];
  for await (const part of fromWriter(parts, signal)) received.push(part);
  return received;
}
