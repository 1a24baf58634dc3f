// Converts rows from SQL to the form of the expected rows: all attributes are together again, whether they have a
// column of their own or not.
import type { KeyValue } from '@signaldb/proto/opentelemetry/proto/common/v1/common';
import { type JsonValue, parseJsonValue, spell, spellAttributes } from '../expected/any-value.ts';
import type { Row } from '../expected/row.ts';
import type { PlainObject, PlainValue } from './arrow-values.ts';

const scopes = ['resource', 'scope', 'span', 'log', 'metric'] as const;

/** The attributes in a list of `{key, value}`. */
function listed(value: PlainValue | undefined): KeyValue[] {
  const entries = (value ?? []) as { key: string; value: string }[];
  return entries.map((entry) => ({ key: entry.key, value: parseJsonValue(JSON.parse(entry.value) as JsonValue) }));
}

/** The value of an attribute column. The type of the column says which type was sent. */
function columnValue(value: PlainValue): KeyValue['value'] {
  if (typeof value === 'string') return { value: { $case: 'stringValue', value } };
  if (typeof value === 'boolean') return { value: { $case: 'boolValue', value } };
  if (typeof value === 'bigint') return { value: { $case: 'intValue', value } };
  if (typeof value === 'number') return { value: { $case: 'doubleValue', value } };
  const values = (value as readonly PlainValue[]).map((element) => columnValue(element)!);
  return { value: { $case: 'arrayValue', value: { values } } };
}

/** @param row of `SELECT *` of a signal table */
export function storedRow(row: PlainObject): Row {
  const found: Record<string, unknown> = {};
  const attributes = new Map<string, KeyValue[]>();
  const add = (scope: string, entries: readonly KeyValue[]) =>
    attributes.set(scope, [...(attributes.get(scope) ?? []), ...entries]);
  for (const [name, value] of Object.entries(row)) {
    if (value === null || name === 'received_time') continue;
    const scope = scopes.find((prefix) => name.startsWith(`${prefix}.`));
    const overflow = scopes.find((prefix) => name === `${prefix}_overflow`);
    if (name === 'service_name') add('resource', [{ key: 'service.name', value: columnValue(value) }]);
    else if (scope) add(scope, [{ key: name.slice(scope.length + 1), value: columnValue(value) }]);
    else if (overflow) add(overflow, listed(value));
    else if (name === 'metadata') found[name] = spellAttributes(listed(value));
    else if (name === 'body_value') found[name] = spell(parseJsonValue(JSON.parse(value as string) as JsonValue));
    else if (['events', 'links', 'exemplars'].includes(name)) found[name] = (value as PlainObject[]).map(storedPart);
    else found[name] = value;
  }
  for (const [scope, entries] of attributes) found[scope] = spellAttributes(entries);
  return found;
}

/** The default values of fields that an event, a link or an exemplar may omit. */
const partDefaults: Readonly<Record<string, unknown>> = {
  name: '',
  trace_state: '',
  flags: 0,
  dropped_attributes_count: 0,
};

function storedPart(part: PlainObject): Row {
  return Object.fromEntries(
    Object.entries(part).map(([name, value]) => {
      if (name === 'attributes') return [name, spellAttributes(listed(value))];
      if (value === null) return [name, partDefaults[name] ?? null];
      return [name, typeof partDefaults[name] === 'number' ? Number(value) : value];
    }),
  );
}
