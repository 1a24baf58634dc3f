import type { TableMetadata } from '@signaldb/iceberg';
import { overlaps, type TimeRange } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { TableFile } from '../files/table-file.ts';

interface Plans {
  readonly metadata: TableMetadata;
  readonly byHours: Cache<readonly TableFile[]>;
}

const hourNs = 3_600_000_000_000n;
const tablesMax = 64;
const [bytesPerTableMax, fileBytes] = [1 << 20, 256];
/** A table that is no longer queried would otherwise keep the manifests of an old snapshot in memory. */
const keptMsMax = 300_000;

const hourOf = (ns: bigint): bigint => ns - (((ns % hourNs) + hourNs) % hourNs);

/**
 * The committed files of signals' tables, by whole hours. Finding them in the manifests takes longer than a small query
 * does, and dashboards and rules ask for the same hours again and again. A commit makes a table's lists obsolete.
 */
export class PlannedFiles {
  readonly #tables = new Cache<Plans>({ entriesMax: tablesMax, ageMsMax: keptMsMax });

  /** @param plan lists the files of a range in this version of the table */
  async get(
    metadata: TableMetadata,
    times: TimeRange,
    plan: (hours: TimeRange) => Promise<readonly TableFile[]>,
  ): Promise<TableFile[]> {
    const min = times.min === undefined ? undefined : hourOf(times.min);
    const max = times.max === undefined ? undefined : hourOf(times.max) + hourNs - 1n;
    const { byHours } = this.#plansOf(metadata);
    const key = `${min} ${max}`;
    const files = await byHours.load(
      key,
      () => plan({ min, max }),
      ({ length }) => fileBytes * (length + 16),
    );
    return files.filter((file) => overlaps(file.times, times));
  }

  #plansOf(metadata: TableMetadata): Plans {
    const known = this.#tables.get(metadata['table-uuid']);
    if (known?.metadata === metadata) return known;
    const byHours = new Cache<readonly TableFile[]>({ name: 'file-lists', bytesMax: bytesPerTableMax });
    return this.#tables.set(metadata['table-uuid'], { metadata, byHours });
  }
}
