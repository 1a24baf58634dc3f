import { retry } from '@signaldb/runtime/async';
import { Cache } from '@signaldb/runtime/cache';
import { CatalogError, isCatalogError } from '../catalog-error.ts';
import { stringifyJson } from '../json.ts';
import type { Properties } from '../metadata/table-metadata.ts';
import type { Catalog, LoadTableResult, LoadViewResult } from './catalog.ts';
import { jointLoads, type TableVersions } from './joint-loads.ts';
import { errorOfAnswer, parseBody, parseLoadTableResult } from './rest-json.ts';

interface Sent {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal?: AbortSignal;
}

/** What the client needs of `fetch`. */
type Send = (
  url: string,
  request: Sent,
) => Promise<Pick<Response, 'status' | 'text'> & { readonly headers: Pick<Headers, 'get'> }>;

export interface RestCatalogClientOptions {
  /** The address before `/v1`: `http://flowctl:8181`. Several addresses of one catalog, separated by commas, are tried in turn. */
  readonly uri: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly fetch?: Send;
  /** The time limit of one call. Default 20 s. */
  readonly timeoutMs?: number;
  /** The number of tables whose last metadata are kept, so that only changed tables are sent again. Default: as many as 32 MiB of responses hold. */
  readonly tablesKeptMax?: number;
  /** Whether tables that are loaded at the same moment share one request. Only SignalDB's catalog supports that. */
  readonly joinsLoads?: boolean;
}

/**
 * Creates a client for a catalog with the REST protocol. In addition to the catalog's errors, calls throw
 * ServiceUnavailableException if it can't be reached, and `commitTable` throws CommitStateUnknownException if the
 * answer was lost.
 */
export function createRestCatalogClient(options: RestCatalogClientOptions): Catalog {
  const call = caller(options);
  const namespacePath = (namespace: string) => `namespaces/${encodeURIComponent(namespace)}`;
  const tablePath = (namespace: string, table: string) =>
    `${namespacePath(namespace)}/tables/${encodeURIComponent(table)}`;
  const viewPath = (namespace: string, view: string) => `${namespacePath(namespace)}/views/${encodeURIComponent(view)}`;
  const namesOf = async (path: string): Promise<string[]> => {
    const pages = await allPages<{ identifiers: { name: string }[] }>(path, json);
    return pages.flatMap(({ identifiers }) => identifiers.map(({ name }) => name));
  };
  const identifier = (id: { namespace: string; name: string }) => ({ namespace: [id.namespace], name: id.name });
  const json = async <T>(...args: Parameters<typeof call>) => parseBody((await call(...args)).text) as T;
  const table = async (...args: Parameters<typeof call>): Promise<LoadTableResult> =>
    parseLoadTableResult((await call(...args)).text);
  // Metadata never change, so the same object can be returned again.
  const kept = new Cache<KeptTable>({
    name: 'catalog-responses',
    entriesMax: options.tablesKeptMax ?? Infinity,
    bytesMax: 32 << 20,
  });
  const known = (namespace: string, name: string) => kept.get(tablePath(namespace, name));
  async function loadTable(namespace: string, name: string): Promise<LoadTableResult> {
    const path = tablePath(namespace, name);
    const last = kept.get(path);
    const answer = await call('GET', path, undefined, last?.etag);
    if (answer.status === 304 && last) return last.table;
    const loaded = parseLoadTableResult(answer.text);
    if (answer.etag) kept.set(path, { etag: answer.etag, table: loaded }, answer.text.length);
    return loaded;
  }
  async function versions(namespace: string, names: readonly string[]): Promise<TableVersions | undefined> {
    const query = new URLSearchParams(names.map((name): [string, string] => ['version-of', name]));
    const { text } = await call('GET', `${namespacePath(namespace)}/tables?${query}`);
    return JSON.parse(text).versions;
  }

  return {
    config: async () => json('GET', 'config'),
    async listNamespaces() {
      const pages = await allPages<{ namespaces: string[][] }>('namespaces', json);
      return pages.flatMap(({ namespaces }) => namespaces.map((levels) => levels.join('.')));
    },
    async createNamespace(namespace, properties = {}) {
      const body = { namespace: [namespace], properties };
      return (await json<{ properties?: Properties }>('POST', 'namespaces', body)).properties ?? {};
    },
    async loadNamespace(namespace) {
      return (await json<{ properties?: Properties }>('GET', namespacePath(namespace))).properties ?? {};
    },
    namespaceExists: (namespace) => exists(call('HEAD', namespacePath(namespace))),
    dropNamespace: async (namespace) => void (await call('DELETE', namespacePath(namespace))),
    updateNamespaceProperties: (namespace, update) => json('POST', `${namespacePath(namespace)}/properties`, update),
    listTables: (namespace) => namesOf(`${namespacePath(namespace)}/tables`),
    listViews: (namespace) => namesOf(`${namespacePath(namespace)}/views`),
    loadView: (namespace, view) => json('GET', viewPath(namespace, view)),
    viewExists: (namespace, view) => exists(call('HEAD', viewPath(namespace, view))),
    createView: (namespace, request) => json('POST', `${namespacePath(namespace)}/views`, request),
    commitView: (namespace, view, request) =>
      json<LoadViewResult>('POST', viewPath(namespace, view), request).catch(failCommit),
    dropView: async (namespace, view) => void (await call('DELETE', viewPath(namespace, view))),
    renameView: async (from, to) =>
      void (await call('POST', 'views/rename', { source: identifier(from), destination: identifier(to) })),
    registerView: (namespace, name, location) =>
      json('POST', `${namespacePath(namespace)}/register-view`, { name, 'metadata-location': location }),
    loadTable: options.joinsLoads ? jointLoads({ loadTable, known, versions }) : loadTable,
    lastLoaded: (namespace, name) => known(namespace, name)?.table,
    createTable: (namespace, request) => table('POST', `${namespacePath(namespace)}/tables`, request),
    commitTable: (namespace, name, request) =>
      table('POST', tablePath(namespace, name), { identifier: identifier({ namespace, name }), ...request }).catch(
        failCommit,
      ),
    dropTable: async (namespace, name, drop) =>
      void (await call('DELETE', `${tablePath(namespace, name)}?purgeRequested=${drop?.purge ?? false}`)),
    tableExists: (namespace, name) => exists(call('HEAD', tablePath(namespace, name))),
    renameTable: async (from, to, replaces) =>
      void (await call('POST', 'tables/rename', { source: identifier(from), destination: identifier(to), replaces })),
    registerTable: (namespace, name, location, register) =>
      table('POST', `${namespacePath(namespace)}/register`, { name, 'metadata-location': location, ...register }),
    async commitTransaction(commits) {
      const changes = commits.map(({ identifier: id, ...commit }) => ({ identifier: identifier(id), ...commit }));
      await call('POST', 'transactions/commit', { 'table-changes': changes }).catch(failCommit);
    },
  };
}

interface KeptTable {
  readonly etag: string;
  readonly table: LoadTableResult;
}

interface ClientAnswer {
  readonly status: number;
  readonly text: string;
  readonly etag: string | null;
}

type ClientCall = (method: string, path: string, body?: unknown, knownEtag?: string) => Promise<ClientAnswer>;

function caller(options: RestCatalogClientOptions): ClientCall {
  const { fetch: send = fetch, timeoutMs = 20_000, headers = {} } = options;
  const roots = options.uri.split(',').map((uri) => `${uri.trim().replace(/\/+$/, '')}/v1`);
  let current = 0;

  /** Only reads are sent to the next address at once. Anything else may have taken effect although its answer was lost. */
  async function answerOfAny(path: string, init: Sent): Promise<ClientAnswer> {
    const isRead = init.method === 'GET' || init.method === 'HEAD';
    // A node that has vanished uses up its time. The others need some too.
    const attemptMs = Math.ceil(isRead ? timeoutMs / roots.length : timeoutMs);
    // One address may lead to several nodes, as a Service of Kubernetes does.
    if (isRead && roots.length === 1) {
      const signal = AbortSignal.timeout(Math.ceil(timeoutMs / 4));
      const ask = (signal: AbortSignal) => answer(send, `${roots[0]}${path}`, { ...init, signal });
      return ask(signal).catch((error) =>
        signal.aborted ? ask(AbortSignal.timeout(Math.ceil(0.75 * timeoutMs))) : Promise.reject(error),
      );
    }
    const askCurrent = (asked = current) =>
      answer(send, `${roots[asked]}${path}`, { ...init, signal: AbortSignal.timeout(attemptMs) }).catch((error) => {
        if (current === asked) current = (asked + 1) % roots.length; // Calls that fail together switch once.
        throw error;
      });
    return retry(() => askCurrent(), { when: () => isRead, attemptsMax: roots.length });
  }

  return async (method, path, body, knownEtag) => {
    const result = await answerOfAny(`/${path}`, {
      method,
      headers: {
        ...headers,
        accept: 'application/json',
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...(knownEtag === undefined ? {} : { 'if-none-match': knownEtag }),
      },
      ...(body === undefined ? {} : { body: stringifyJson(body) }),
    });
    const { status } = result;
    if ((status >= 200 && status < 300) || (status === 304 && knownEtag !== undefined)) return result;
    throw errorOfAnswer(status, result.text);
  };
}

async function answer(send: Send, url: string, init: Sent): Promise<ClientAnswer> {
  try {
    const response = await send(url, init);
    return { status: response.status, text: await response.text(), etag: response.headers.get('etag') };
  } catch (cause) {
    const error = cause instanceof Error && cause.cause instanceof Error ? cause.cause : cause;
    // The message is empty if several addresses were tried, as for `localhost`.
    const reason = error instanceof Error ? error.message || (error as NodeJS.ErrnoException).code : error;
    throw new CatalogError('ServiceUnavailableException', `No answer from the catalog at ${url}: ${reason}`, { cause });
  }
}

/** Unless a commit was clearly refused, it may have taken effect. */
function failCommit(error: unknown): never {
  if (!(error instanceof CatalogError) || error.status < 500) throw error;
  throw new CatalogError('CommitStateUnknownException', error.message, { cause: error });
}

async function exists(head: Promise<unknown>): Promise<boolean> {
  try {
    await head;
    return true;
  } catch (error) {
    if (isCatalogError(error) && error.status === 404) return false;
    throw error;
  }
}

const pagesMax = 10_000;

async function allPages<T>(path: string, get: (method: string, path: string) => Promise<unknown>): Promise<T[]> {
  const pages: T[] = [];
  let token: string | null | undefined;
  do {
    const query = token ? `?pageToken=${encodeURIComponent(token)}` : '';
    const page = (await get('GET', path + query)) as T & { 'next-page-token'?: string | null };
    pages.push(page);
    token = page['next-page-token'];
  } while (token && pages.length < pagesMax);
  return pages;
}
