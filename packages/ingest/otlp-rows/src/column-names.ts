// Which column has a field of OTLP. Decoders and encoders both follow this.
import type { FieldSpec } from '@signaldb/otlp';

/** The exceptions, and the names that were computed so far. */
const columns = new Map([
  ['asDouble', 'value'],
  ['asInt', 'value_int'],
  ['filteredAttributes', 'attributes'],
  ['quantileValues', 'quantiles'],
]);

/**
 * A column has the name of its field in snake case, without `_unix_nano`. The fields of a nested message have its
 * name as their prefix, as in `status_code`. Repeated messages are lists of structs.
 */
export function columnNameOf({ name }: FieldSpec): string {
  if (!columns.has(name))
    columns.set(
      name,
      name
        .replace(/UnixNano$/, '')
        .replace(/[A-Z]/g, '_$&')
        .toLowerCase(),
    );
  return columns.get(name)!;
}
