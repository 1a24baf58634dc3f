// A server with two tenants that get the same rows and the same maintenance. Only one of them gets roll-ups.
import assert from 'node:assert/strict';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Catalog } from '@signaldb/iceberg';
import { createLocalStore } from '@signaldb/object-store';
import { createLogger } from '@signaldb/runtime';
import type { Signaldb } from '@signaldb/signaldb';
import { startSignaldb, testConfig } from '@signaldb/signaldb/testing/start-signaldb';
import { wantedProperty } from '@signaldb/tables';
import { type MaintenanceStep, maintainTables } from '../../../services/writer/src/index.ts';
import type { StoredData } from '../../../services/writer/src/maintenance/tools.ts';
import { rollUpKinds } from '../../../services/writer/src/side-files/roll-up-kinds.ts';

export const tenants = ['rolled', 'raw'] as const;
export type Tenant = (typeof tenants)[number];
export const tables = ['traces', 'logs', 'metrics_gauge'] as const;
export type Table = (typeof tables)[number];

const accounts = {
  admin: { tenants: '*', write: true },
  team: { tenants, selectors: ['{namespace="shop"}'] },
  pods: { tenants, selectors: ['{k8s_pod_name=~".*-[02468]"}', '{pod=~".*-[02468]"}'] },
};
export type Account = keyof typeof accounts;

const settings = [
  '--acceptor-log-fsync=false',
  '--acceptor-repeat-ms-max=0',
  '--writer-commit-interval-ms=1h',
  '--writer-maintenance-interval-ms=0',
  '--writer-encoder-threads=0',
  '--writer-delete-grace-ms=0',
];

export class Twins implements AsyncDisposable {
  readonly #dir = mkdtempSync(join(tmpdir(), 'signaldb-roll-ups-'));
  readonly #logger = createLogger({ level: process.env.VERBOSE ? 'warn' : 'silent' });
  #flags: readonly string[];
  store = createLocalStore({ dir: join(this.#dir, 'warehouse') });
  #server: Signaldb | undefined;

  constructor(flags: readonly string[]) {
    const file = join(this.#dir, 'accounts.json');
    const tokens = Object.entries(accounts).map(([name, rights]) => ({ name, token: `token-of-${name}`, ...rights }));
    writeFileSync(file, JSON.stringify({ tokens }));
    const places = [`--data-dir=${join(this.#dir, 'data')}`, `--store-url=${join(this.#dir, 'warehouse')}`];
    this.#flags = [...settings, ...places, `--auth-file=${file}`, ...flags];
  }

  get catalog(): Catalog {
    return this.#server!.flowctl.catalog;
  }

  get controlPlane(): Signaldb['flowctl']['controlPlane'] {
    return this.#server!.flowctl.controlPlane;
  }

  /** Starts or restarts the server. That commits all rows, and empties the caches. */
  async start(): Promise<void> {
    await this.#server?.close();
    this.#server = await startSignaldb(this.#flags, { logger: this.#logger });
  }

  /** Restarts the server with its store in another folder. */
  async move(): Promise<void> {
    await this.#server?.close();
    const [before, dir] = [join(this.#dir, 'warehouse'), join(this.#dir, 'moved')];
    renameSync(before, dir);
    this.store = createLocalStore({ dir });
    this.#flags = this.#flags.map((flag) => flag.replace(before, dir));
    await this.start();
  }

  async request(tenant: Tenant, account: Account, path: string, init: RequestInit = {}) {
    const headers = { ...init.headers, authorization: `Bearer token-of-${account}`, 'x-scope-orgid': tenant };
    const response = await fetch(`http://127.0.0.1:${this.#server!.router.httpPort}${path}`, { ...init, headers });
    return { ok: response.ok, text: await response.text() };
  }

  async write(path: string, headers: Record<string, string>, body: string | Uint8Array<ArrayBuffer>): Promise<void> {
    for (const tenant of tenants) {
      const { ok, text } = await this.request(tenant, 'admin', path, { method: 'POST', headers, body });
      assert(ok, text);
    }
  }

  async commit(): Promise<void> {
    // A query's read barrier brings all rows of its table to the writer.
    for (const path of ['/api/search/tags', '/loki/api/v1/labels', '/prometheus/api/v1/labels'])
      await Promise.all(tenants.map((tenant) => this.request(tenant, 'admin', `${path}?start=1000&end=1001`)));
    await this.#server!.writer.flush();
  }

  /** Asks for all kinds of roll-ups in one tenant's tables, and turns them off in the other's. */
  async chooseRollUps(): Promise<void> {
    const names = ['rollUps', ...rollUpKinds.flatMap(({ wantedAs }) => wantedAs ?? [])];
    for (const tenant of tenants) {
      const updates = Object.fromEntries(names.map((name) => [wantedProperty(name), `${tenant === 'rolled'}`]));
      for (const table of tables)
        await this.catalog.commitTable(tenant, table, {
          requirements: [],
          updates: [{ action: 'set-properties', updates }],
        });
    }
  }

  /** What the commands of maintenance work on. Their clock stands still, so that both tenants lose the same rows. */
  storedData(flags: readonly string[] = [], nowMs = Date.now()): StoredData {
    const { catalog, store } = this;
    const { signal } = new AbortController();
    return {
      config: testConfig([...this.#flags, ...flags]).writer,
      catalog,
      store,
      logger: this.#logger,
      signal,
      now: () => nowMs,
    };
  }

  async maintain(steps: readonly MaintenanceStep[], ...flags: string[]): Promise<void> {
    await maintainTables({
      ...this.storedData(flags),
      steps,
      isDryRun: false,
      report: ({ error }) => assert.ifError(error),
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.close();
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
