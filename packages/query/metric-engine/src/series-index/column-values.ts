// The values that a label can have in a row group without an index, from the few columns that give this label.
import type { RowGroup } from '@signaldb/columns';
import { textOfValue } from '@signaldb/query-kit/label-values';
import { labelNameOf } from '@signaldb/tables/otlp-names';
import { boundLabels } from '../rows/metric.ts';
import { distinctRows } from './distinct-rows.ts';
import { isAttributePath, keyOf, scopeLabel } from './label-sets.ts';

/** The attributes of a resource that also give another label. */
const identifying = new Map([
  ['service.name', 'job'],
  ['service.instance.id', 'instance'],
]);
const computedLabels = ['__name__', scopeLabel, ...Object.values(boundLabels)];

/**
 * The columns that hold a label's values. Undefined if its values may be computed, joined from several columns, or stored
 * with the attributes that have no column.
 */
function pathsOf({ leaves }: RowGroup, label: string): string[] | undefined {
  if (computedLabels.includes(label) || label.startsWith('exported_')) return undefined;
  if (label === 'job' && leaves.has('resource.service.namespace')) return undefined;
  const found: string[] = [];
  for (const scope of ['metric', 'resource'] as const) {
    const paths = [...leaves.keys()].filter((path) => isAttributePath(scope, path));
    if (paths.some((path) => keyOf(scope, path) === undefined)) return undefined;
    const own = paths.filter((path) => {
      const key = keyOf(scope, path)!;
      return key === label || labelNameOf(key) === label || (scope === 'resource' && identifying.get(key) === label);
    });
    if (own.length > 1) return undefined;
    found.push(...own);
  }
  return found;
}

/** All values of a label in some rows, and perhaps others. Undefined if only their index can tell. */
export async function possibleValues(rows: RowGroup, label: string, signal?: AbortSignal) {
  const key = `values of ${label}`;
  const known = rows.known<readonly string[]>(key);
  if (known) return known.value;
  const paths = pathsOf(rows, label);
  const columns = paths && [...(await rows.read(paths, signal)).values()];
  if (!columns || columns.some(({ lists }) => lists.length > 0)) return undefined;
  return rows.derived<readonly string[]>(key, () => {
    const value = columns
      .flatMap((column) =>
        distinctRows([column], rows.rows).firstRows.map((row) => textOfValue(column.values, column.codes[row]!)),
      )
      .filter((text) => text !== '');
    return { value, bytes: value.reduce((sum, text) => sum + 40 + text.length, 256) };
  });
}
