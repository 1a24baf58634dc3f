import { type Json, type JsonPath, listOf, objectOf } from '../json.ts';

/** The value at a path, or undefined. */
export const valueAt = (json: unknown, path: JsonPath): unknown =>
  path.reduce((value, key) => (value && Object.hasOwn(value, key) ? (value as Json)[key] : undefined), json);

/** Returns a copy with one value replaced. It adds missing objects on the way. `undefined` removes a member. */
export function withValue(json: unknown, [key, ...rest]: JsonPath, value: unknown): Json {
  if (key === undefined) return value as Json;
  const inner = withValue(valueAt(json, [key]), rest, value);
  if (typeof key === 'number') {
    const list = Array.isArray(json) ? json : [];
    return inner === undefined ? list.toSpliced(key, 1) : list.toSpliced(key, 1, inner);
  }
  const object: Json = { ...objectOf(json), [key]: inner };
  if (inner === undefined) delete object[key];
  return object;
}

/** Returns a copy in which the object at a path has these members too. */
export const withMembers = (json: Json, path: JsonPath, members: Json): Json =>
  withValue(json, path, { ...objectOf(valueAt(json, path)), ...members });

/** Returns a copy in which the list at a path has one more item. */
export const withAppended = (json: Json, path: JsonPath, item: unknown): Json =>
  withValue(json, path, [...listOf(valueAt(json, path)), item]);
