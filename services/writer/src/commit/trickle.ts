// A commit costs four PUTs however few rows it has. So a trickle of spans or log lines waits in memory, where queries read it.
import { logsOfSnapshot, type TableMetadata } from '@signaldb/iceberg';
import { isRemote } from '@signaldb/object-store';
import type { TableWriter } from '../table/table-writer.ts';
import type { WriterContext } from '../writer-context.ts';
import { waitsLong } from './generation-ends.ts';

/** Whether a table's rows may wait for `trickleMsOf`, or until they fill a hot file. */
export const mayTrickle = (context: WriterContext, table: TableWriter): boolean =>
  waitsLong(context, table) &&
  table.parts.every(
    ({ log, state, chunks, firstUncommittedLsn }) =>
      firstUncommittedLsn === undefined || (state === 'open' && !log.isInputOver && chunks.length === 0),
  );

/** The WALs that a table's latest commits have come from. */
const latestLogs = new WeakMap<TableMetadata, readonly string[]>();
const latestCommits = 12;
/** So rows wait no longer than those of metrics. */
const intervalsMax = 5;

/**
 * How long a trickle waits. The writers of a table share one commit in each `config.trickleMs`. In a bucket, a cluster's
 * writers share one in twice that time. The single process doesn't, because its WAL has no copy.
 */
export function trickleMsOf(context: WriterContext, { state }: TableWriter): number {
  const { config, store, hasAcceptor, otherWriterOf } = context;
  if (!state.isOpen) return config.trickleMs;
  const { metadata } = state;
  const logIds = latestLogs.get(metadata) ?? [
    ...new Set(metadata.snapshots.slice(-latestCommits).flatMap(logsOfSnapshot)),
  ];
  latestLogs.set(metadata, logIds);
  const otherWriters = new Set(logIds.flatMap((logId) => otherWriterOf(logId) ?? []));
  const intervalsPerWriter = !hasAcceptor && isRemote(store) ? 2 : 1;
  return Math.min((1 + otherWriters.size) * intervalsPerWriter, intervalsMax) * config.trickleMs;
}
