import type { Catalog } from '@signaldb/iceberg';
import type { InFlight } from '@signaldb/runtime/async';
import { Cache } from '@signaldb/runtime/cache';
import { signalTables, wantedProperty, wantedSinceProperty } from '@signaldb/tables';

/** A kind of side file that a tenant's query would have used. */
export interface WantedSideFile {
  readonly tenant: string;
  readonly name: string;
  /** Set for a kind of roll-up, which no table lists among its side files. */
  readonly table?: string;
  /** The time of the file's last row, in Unix milliseconds. */
  readonly sinceMs: number;
}

const hourMs = 3_600_000;
const retryMs = 60_000;
const tenantsMax = 10_000;

/**
 * Returns a function that sets the table properties with which maintenance builds a kind of side file. Queries don't wait
 * for it. After a failure, a later query tries again.
 * @param running counts the commits, so that a stop can wait for them
 */
export function askForSideFiles(
  catalog: Pick<Catalog, 'commitTable'>,
  running: InFlight,
  onError: (error: unknown) => void,
): (wanted: WantedSideFile) => void {
  const asked = new Cache<{ sinceMs: number; commits: Promise<void> }>({ entriesMax: tenantsMax, ageMsMax: retryMs });
  return ({ tenant, name, table: named, sinceMs: exactMs }) => {
    const sinceMs = Math.floor(exactMs / hourMs) * hourMs;
    const earliest = asked.memo(`${tenant}/${name}`, () => ({
      sinceMs: Number.POSITIVE_INFINITY,
      commits: Promise.resolve(),
    }));
    if (earliest.sinceMs <= sinceMs) return;
    earliest.sinceMs = sinceMs;
    const table = named ?? signalTables.find(({ sideFiles }) => name in sideFiles)!.name;
    const updates = { [wantedProperty(name)]: 'true', [wantedSinceProperty(name)]: String(sinceMs) };
    const commit = async (): Promise<void> => {
      // A query misses many files. Of the requests that have waited, only the last one is sent.
      if (earliest.sinceMs !== sinceMs) return;
      await catalog.commitTable(tenant, table, {
        requirements: [],
        updates: [{ action: 'set-properties', updates }],
      });
    };
    const counted = running.enter();
    earliest.commits = earliest.commits.then(commit).catch(onError).finally(counted[Symbol.dispose]);
  };
}
