// Decides by which structured metadata a roll-up groups lines, and lists what it has to leave to the files.
import type { RowGroup } from '@signaldb/columns';
import { readNames } from '../labels/index.ts';
import { overflowPaths } from '../labels/overflow.ts';
import { readPushed, readSourceIf, sourcesOf } from '../labels/sources.ts';
import type { LogGroup } from '../select/log-group.ts';
import type { NameKind } from '../select/log-roll-up.ts';
import { summarizedMetadata } from '../select/log-summary.ts';

/** Each query reads the names. */
const namesMax = 2000;
/** Some senders put ids into names. If more names begin alike, only their beginning is listed. */
const [alikeMax, prefixLength] = [100, 6];
/** The console's filter by namespace and environment tests these names, whether or not streams have them. */
const filteredNames = /^(?:k8s_|service_|deployment_)?(?:namespace|env|environment)(?:_name)?$/;

/** The resources of pushed rows have only stream labels. */
async function resourceMetadataOf(rows: RowGroup): Promise<string[]> {
  const pushed = await readPushed(rows);
  if (pushed === true) return [];
  const paths = overflowPaths('resource').filter((path) => rows.leaves.has(path));
  for (const source of sourcesOf(rows).filter(
    ({ scope, isStreamAttribute }) => scope === 'resource' && !isStreamAttribute,
  ))
    if (!pushed || (await readSourceIf(rows, source, false))?.codes.some((code) => code !== 0)) paths.push(source.path);
  return paths;
}

/** Undefined if there are too many names. */
export async function readRollUpNames(groups: readonly LogGroup[]): Promise<Record<NameKind, string[]> | undefined> {
  const [labels, resource] = [new Set<string>(), new Set<string>()];
  for (const { rows } of groups) {
    for (const name of (await readNames(rows)).stream) labels.add(name);
    for (const path of await resourceMetadataOf(rows)) resource.add(path);
    if (labels.size > namesMax) return undefined;
  }
  const grouped = new Set<string>();
  const byPrefix = new Map<string, Set<string>>();
  for (const { rows } of groups) {
    for (const name of (await readNames(rows)).metadata.filter((own) => !summarizedMetadata.includes(own))) {
      const prefix = name.slice(0, prefixLength);
      const alike = byPrefix.get(prefix) ?? new Set();
      // A few lines that have a stream label's name as metadata would make all queries for that label read the files.
      if (labels.has(name) || filteredNames.test(name)) grouped.add(name);
      else if (alike.size <= alikeMax) byPrefix.set(prefix, alike.add(name));
    }
    if (byPrefix.size > namesMax) return undefined;
  }
  const other = [...byPrefix].flatMap(([prefix, alike]) => (alike.size > alikeMax ? `${prefix}*` : [...alike]));
  return labels.size + other.length > namesMax
    ? undefined
    : { grouped: [...grouped].sort(), other, resource: [...resource] };
}
