import type { AttributePlace } from '@signaldb/trace-engine';
import { type Field, type Intrinsic, readQuoted, unscopedIntrinsics } from '@signaldb/traceql';

/** A tag in its parts: an attribute with its scope, or a built-in field. */
export type Tag =
  | { readonly kind: 'attribute'; readonly scope: AttributePlace | 'any'; readonly name: string }
  | { readonly kind: 'field'; readonly name: string };

/** The places of attributes, in the order in which their names are listed. */
export const attributePlaces: readonly AttributePlace[] = ['resource', 'span', 'instrumentation', 'event', 'link'];

/** Names of built-in fields without a colon: those of TraceQL, and those of searches by tags. */
const fields: ReadonlyMap<string, Intrinsic> = new Map<string, Intrinsic>([
  ...unscopedIntrinsics,
  ['root.name', 'trace:rootName'],
  ['root.service.name', 'trace:rootService'],
]);

/** Parses a tag as TraceQL spells it. Names may be quoted, and the scope may be missing. */
export function parseTag(text: string): Tag {
  const field = fields.get(text);
  if (field !== undefined) return { kind: 'field', name: field };
  if (/^(span|trace|event|link|instrumentation):/.test(text)) return { kind: 'field', name: text };
  for (const scope of attributePlaces) {
    if (text.startsWith(`${scope}.`)) return { kind: 'attribute', scope, name: unquoted(text.slice(scope.length + 1)) };
  }
  return { kind: 'attribute', scope: 'any', name: unquoted(text.startsWith('.') ? text.slice(1) : text) };
}

/** Removes the quotes of a name. A name that isn't quoted correctly is used as it is. */
const unquoted = (name: string): string => readQuoted(name) ?? name;

/** Built-in fields with texts that people choose from. */
const textFields: readonly Intrinsic[] = [
  'span:name',
  'span:statusMessage',
  'span:id',
  'span:parentID',
  'trace:id',
  'trace:rootName',
  'trace:rootService',
  'instrumentation:name',
  'instrumentation:version',
  'event:name',
  'link:traceID',
  'link:spanID',
];

/** The field of a tag. Undefined if its values aren't listed. */
export function fieldOfTag(text: string): Field | undefined {
  const at = { line: 1, column: 1 };
  const tag = parseTag(text);
  if (tag.kind === 'attribute') return { node: 'attribute', scope: tag.scope, name: tag.name, at };
  const intrinsic = textFields.find((name) => name === tag.name);
  return intrinsic && { node: 'intrinsic', intrinsic, at };
}
