// What the routes of the REST protocol have in common.

import type { Catalog, TableIdentifier } from '@signaldb/iceberg';
import { badRequest, CatalogError } from '@signaldb/iceberg';
import { expectArray, expectIdentifier, expectText } from './rest-requests.ts';

/** The request of a route. */
export interface Call {
  readonly catalog: Catalog;
  readonly namespace: string;
  readonly table: string;
  readonly view: string;
  readonly query: URLSearchParams;
  /** The version of the table that the client already has. */
  readonly knownEtag: string | undefined;
  readonly body: () => Record<string, unknown>;
  /** The names of all routes. */
  readonly endpoints: readonly string[];
}

export interface Answer {
  readonly status?: number;
  readonly json?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

export type Route = (call: Call) => Promise<Answer>;

export const noContent: Answer = { status: 204 };

/** Separates the levels of a namespace in paths. */
const levelSeparator = '\x1f';

/**
 * Throws if a namespace has several levels.
 * @param inside what is looked for in it. Clients that ask for the metadata table `traces.files` first look for a table `files` in a
 * namespace, and go on only if it's the table that is missing
 */
export function singleLevel(namespace: string, inside?: 'Table' | 'View'): string {
  if (!namespace.includes(levelSeparator)) return namespace;
  const shown = namespace.replaceAll(levelSeparator, '.');
  const missing = inside === undefined ? `Namespace does not exist: ${shown}` : `${inside} does not exist in ${shown}`;
  throw new CatalogError(`NoSuch${inside ?? 'Namespace'}Exception`, `${missing} (namespaces have one level)`);
}

export function namespaceOf(levels: unknown): string {
  const [name, ...more] = expectArray(levels).map(expectText);
  if (name !== undefined && more.length === 0) return name;
  throw badRequest('A namespace has exactly one level');
}

export function identifierOf(value: unknown): TableIdentifier {
  const { namespace, name } = expectIdentifier(value);
  return { namespace: singleLevel(namespace.join(levelSeparator)), name };
}

/**
 * One page of sorted names: up to `pageSize` names after `pageToken`. Clients that send no token, not even an empty one,
 * don't expect pages.
 */
export function page(all: readonly string[], query: URLSearchParams): { names: readonly string[]; next: object } {
  const size = Number((query.has('pageToken') && query.get('pageSize')) || Number.POSITIVE_INFINITY);
  const after = query.get('pageToken') ?? '';
  const rest = all.filter((name) => name > after).sort();
  const names = size >= 1 ? rest.slice(0, size) : rest;
  return { names, next: names.length < rest.length ? { 'next-page-token': names.at(-1) } : {} };
}

/** A page of tables or views. */
export function identifiers(namespace: string, all: readonly string[], query: URLSearchParams): Answer {
  const { names, next } = page(all, query);
  return { json: { identifiers: names.map((name) => ({ namespace: [namespace], name })), ...next } };
}
