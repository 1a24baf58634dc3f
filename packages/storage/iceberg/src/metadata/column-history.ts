// What a table's metadata tells about dropped and renamed columns. Caches and side files know columns by name, so they
// depend on this. The name mapping forgets a name that another column takes, and unused schemas are removed.
import { type IcebergSchema, walkFields } from '../schema/schema.ts';
import { joinRanges, retiredIds } from './retired-columns.ts';
import { currentSchema, type TableMetadata } from './table-metadata.ts';

/** The number of commits that have renamed a field, or removed the only schemas that showed it. The catalog sets it. */
const renamesProperty = 'signaldb.renames';

const knownNames = new WeakMap<IcebergSchema, ReadonlyMap<number, string>>();

function namesOf(schema: IcebergSchema): ReadonlyMap<number, string> {
  const names = knownNames.get(schema) ?? new Map([...walkFields(schema)].map(({ id, path }) => [id, path.at(-1)!]));
  knownNames.set(schema, names);
  return names;
}

/** The fields that have another name in one of some schemas, each as its id and its current name. */
function renamedFields(schemas: readonly IcebergSchema[], current: IcebergSchema): string[] {
  const others = schemas.filter((schema) => schema !== current).map(namesOf);
  return [...namesOf(current)]
    .filter(([id, name]) => others.some((names) => (names.get(id) ?? name) !== name))
    .map((field) => field.join(' '));
}

/**
 * The field ids of dropped columns, as ranges such as `7-9`: all ids that were ever assigned and aren't in the current
 * schema. Retired columns are left out. They had no values when they were dropped, so caches and side files stay valid.
 */
function droppedIds(metadata: TableMetadata): string[] {
  const kept = [...namesOf(currentSchema(metadata)).keys(), metadata['last-column-id'] + 1];
  const ranges = joinRanges([...retiredIds(metadata), ...kept.map((id) => [id, id] as const)]);
  return ranges.flatMap(([id], i) => {
    const first = (ranges[i - 1]?.[1] ?? 0) + 1;
    return first < id ? [`${first}-${id - 1}`] : [];
  });
}

/** Strings that change when a field is dropped or renamed. There are none as long as fields were only added or retired. */
export function columnChanges(metadata: TableMetadata): string[] {
  const renames = metadata.properties[renamesProperty];
  const renamed = renames === undefined ? renamedFields(metadata.schemas, currentSchema(metadata)) : [renames];
  return [...droppedIds(metadata), ...renamed];
}

/** A table after a commit, with the property that counts renames. */
export function withRenamesCounted(base: TableMetadata, changed: TableMetadata): TableMetadata {
  const before = base.properties[renamesProperty];
  const isSame =
    changed['current-schema-id'] === base['current-schema-id'] && changed.schemas.length === base.schemas.length;
  const earlier = before === undefined ? base.schemas : [currentSchema(base)];
  const isRenamed = !isSame && renamedFields(earlier, currentSchema(changed)).length > 0;
  const renames = isRenamed ? String((Number(before) || 0) + 1) : before;
  if (renames === undefined || renames === changed.properties[renamesProperty]) return changed;
  return { ...changed, properties: { ...changed.properties, [renamesProperty]: renames } };
}
