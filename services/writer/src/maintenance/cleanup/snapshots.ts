import {
  expireSnapshots,
  expiringSnapshots,
  findTable,
  listFiles,
  loadTable,
  type SnapshotLimits,
  type TableMetadata,
} from '@signaldb/iceberg';
import { isRemote } from '@signaldb/object-store';
import { readerPropertyPrefix } from '@signaldb/protocol';
import { rationsCommits, type WriterConfig } from '../../config.ts';
import type { MaintainedTable } from '../../table/maintained-table.ts';
import { commitTo } from '../../table/maintained-table.ts';
import type { MaintenanceContext } from '../../writer-context.ts';
import { expectManifests } from './missing-manifests.ts';

/** The greatest number of snapshots that a table keeps, even if its own properties ask for more. */
const snapshotsOfPropertiesMax = 1000;

/**
 * A signal's table keeps only its current snapshot for good, because a quiet one would never free its expired files. In
 * a user's table, an earlier snapshot may be the only way back from a wrong change.
 */
const defaultSnapshotsMin = { signal: 1, user: 10 };

type ExpiringTable = Pick<MaintainedTable['state'], 'metadata' | 'signal'>;

/**
 * The limits of the configuration, or those in Iceberg's table properties `history.expire.*`. All snapshots are part of the
 * metadata file that each commit writes, so their number is always limited. Their times don't limit it: after a commit from
 * a machine whose clock is ahead, all snapshots have the same time for a while.
 */
function snapshotLimits({ metadata, signal }: ExpiringTable, config: WriterConfig, nowMs: number): SnapshotLimits {
  const { properties } = metadata;
  const { snapshotsMin = defaultSnapshotsMin[signal ? 'signal' : 'user'] } = config;
  const held = heldSnapshots(metadata, config.snapshotsHeldMax);
  const ownCount = countOf(properties['history.expire.min-snapshots-to-keep']);
  const ownAgeMs = countOf(properties['history.expire.max-snapshot-age-ms']);
  const wanted = ownAgeMs === undefined ? (ownCount ?? 0) : snapshotsOfPropertiesMax;
  const ageMsMax = ownAgeMs ?? config.snapshotAgeMsMax;
  return {
    olderThanMs: nowMs - ageMsMax,
    // What another engine has staged isn't part of the table yet, like files that it has written and not committed.
    stagedOlderThanMs: nowMs - Math.max(ageMsMax, config.orphanAgeMsMin),
    retainLast: Math.max(ownCount ?? snapshotsMin, held),
    countMax: Math.max(config.snapshotsMax, snapshotsMin, Math.min(wanted, snapshotsOfPropertiesMax), held),
    nowMs,
  };
}

/** How many of the newest snapshots the readers of a table still need. A reader that needs too many holds none. */
function heldSnapshots({ properties, 'last-sequence-number': last }: TableMetadata, heldMax: number): number {
  const needs = Object.entries(properties).flatMap(([name, first]) =>
    name.startsWith(readerPropertyPrefix) ? [last - Number(first) + 1] : [],
  );
  return Math.max(0, ...needs.filter((count) => count <= heldMax));
}

const countOf = (value: string | undefined): number | undefined =>
  value !== undefined && /^\d{1,15}$/.test(value) && Number(value) > 0 ? Number(value) : undefined;

/** The number of snapshots that would expire now. */
export const countExpiring = (table: ExpiringTable, config: WriterConfig, nowMs: number): number =>
  expiringSnapshots(table.metadata, snapshotLimits(table, config, nowMs)).length;

/** How long the oldest snapshot waits to expire together with later ones. Otherwise each commit would cause a second one. */
export const expiryDelayMs = ({ config, store }: MaintenanceContext, { state }: MaintainedTable): number =>
  state.signal && rationsCommits(config) && isRemote(store) ? Math.min(config.snapshotAgeMsMax / 4, 900_000) : 0;

/**
 * Removes old snapshots. The files that only they need are deleted later. Throws MissingManifestsError if data files have
 * to stay.
 */
export async function expireOldSnapshots(context: MaintenanceContext, table: MaintainedTable): Promise<void> {
  const { config, logger, now, deletions } = context;
  const { tenant, name, state } = table;
  const limitsOf = (metadata: TableMetadata): SnapshotLimits =>
    snapshotLimits({ metadata, signal: state.signal }, config, now());
  const { filesToDelete, missing, expired } = await commitTo(context, table, (target) =>
    expireSnapshots({ ...target, ...limitsOf(state.metadata), limitsOf }),
  );
  const place = { tenant, name, uuid: state.metadata['table-uuid'] };
  deletions.add(filesToDelete, (uris) => listedAgain(context, place, uris));
  logger.debug({ tenant, table: name, expired: expired.length, files: filesToDelete.length }, 'snapshots expired');
  expectManifests(table, missing);
}

/** Engines put a UUID into the names of the files that they write. Users who import files may use a name again. */
const mayBeAddedAgain = (uri: string): boolean =>
  uri.endsWith('.parquet') && !/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}[^/]*$/.test(uri);

async function listedAgain(
  { catalog, reader }: MaintenanceContext,
  { tenant, name, uuid }: { readonly tenant: string; readonly name: string; readonly uuid: string },
  uris: readonly string[],
): Promise<Set<string>> {
  if (!uris.some(mayBeAddedAgain)) return new Set();
  const named = await loadTable(catalog, tenant, name);
  const metadata = named?.['table-uuid'] === uuid ? named : (await findTable(catalog, tenant, uuid))?.table.metadata;
  return new Set(metadata && (await listFiles(metadata, reader, [])).data.map(({ file }) => file['file-path']));
}
