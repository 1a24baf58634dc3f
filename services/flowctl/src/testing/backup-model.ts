// A model of backups. A seed chooses writes, damage and commands, and the request at which a command is killed. The names
// of metadata files and the order of parallel requests aren't seeded, so a failure lists the steps.
import assert from 'node:assert/strict';
import { badRequest } from '@signaldb/iceberg';
import { createRandom, type Random } from '@signaldb/iceberg/testing/random';
import type { ObjectStore } from '@signaldb/object-store';
import { type BackupSite, damage, faults, fileWith, keysIn, openBackupSite } from './backup-site.ts';

/** A backup that has reported success. */
interface Promised {
  readonly asOf: string;
  readonly rows: readonly string[];
  readonly attempt: number;
}

const orUndefined = <T>(command: Promise<T>) => command.catch(() => undefined);

class Model {
  readonly steps: string[] = [];
  readonly #site: BackupSite;
  readonly #random: Random;
  /** The table's rows, by the names of their files. */
  readonly #rows = new Map<string, string>();
  /** The backups that have to restore, because nothing of them was damaged. */
  readonly #promised = new Set<Promised>();
  #isDamaged = false;
  #attempts = 0;
  #copies = 0;

  constructor(site: BackupSite, seed: number) {
    this.#site = site;
    this.#random = createRandom(seed);
  }

  async run(steps: number): Promise<void> {
    await this.#write();
    await this.#backUp(false);
    const actions = [
      () => this.#write(),
      () => this.#write(),
      () => this.#backUp(false),
      () => this.#backUp(true),
      () => this.#damageBackup(),
      () => this.#damageTable(),
      () => this.#restoreKilled(),
    ];
    for (let step = 0; step < steps; step++) await this.#random.pick(actions)();
  }

  get #liveRows(): string[] {
    return [...this.#rows.values()].sort();
  }

  /** Adds a file of our own, or one whose name another engine uses again and again. */
  async #write(): Promise<void> {
    const row = String(this.steps.length).padStart(8, '0');
    const name = this.#random.pick([`${row}-0000-0000-0000-000000000000`, 'imported']);
    this.steps.push(`write ${name}`);
    for (const old of this.#rows.keys()) {
      if (old !== name && this.#random.int(4) > 0) continue;
      await this.#site.removeFile('acme', 'orders', old);
      this.#rows.delete(old);
    }
    await this.#site.addFile('acme', 'orders', name, {}, fileWith(row));
    this.#rows.set(name, row);
  }

  /** The stores and the catalog of a process that is killed after some changes. It gets no response to the last one. */
  #dying() {
    let left = 1 + this.#random.int(this.#random.pick([8, 30]));
    this.steps.push(`kill the next command after ${left} changes`);
    const mortal = <T extends object>(target: T): T =>
      new Proxy(target, {
        get(_, name: string) {
          const call = target[name as keyof T] as (...args: unknown[]) => unknown;
          if (!/^(put|delete|commit|register|create|rename)/.test(name)) return call;
          return async (...args: unknown[]) => {
            const result = left-- > 0 && (await call(...args));
            if (left <= 0) throw badRequest('killed'); // No commit is retried after this error.
            return result;
          };
        },
      });
    return { store: mortal(this.#site.store), backup: mortal(this.#site.place), catalog: mortal(this.#site.catalog) };
  }

  async #backUp(isKilled: boolean): Promise<void> {
    const keep = this.#random.pick([1, 2, 3, undefined]);
    const attempt = ++this.#attempts;
    const running = this.#site.backup({ tenant: 'acme', keep, ...(isKilled && this.#dying()) });
    this.steps.push(`back up, and keep ${keep}`);
    const said = await (isKilled || this.#isDamaged ? orUndefined(running) : running);
    if (said) this.#promised.add({ asOf: /as of (\S+Z)/.exec(said)![1]!, rows: this.#liveRows, attempt });
    for (const backup of this.#promised) {
      if (await this.#restores(backup)) continue;
      assert(backup.attempt <= attempt - (keep ?? Infinity), `the backup of attempt ${backup.attempt} doesn't restore`);
      this.#promised.delete(backup);
    }
  }

  /** Whether a restore reports success. If it does, it must have the exact rows. */
  async #restores({ asOf, rows }: Promised): Promise<boolean> {
    const into = `copy${++this.#copies}`;
    const said = await orUndefined(this.#site.restore({ asOf, into }));
    if (!said?.includes(`as of ${asOf}`)) return false;
    assert.deepEqual(await this.#site.files(into, 'orders'), rows);
    return true;
  }

  async #damage(store: ObjectStore, pattern: RegExp): Promise<void> {
    const [key, fault] = [this.#random.pick(await keysIn(store, pattern)), this.#random.pick(faults)];
    const share = this.#random.int(1000) / 1000;
    if (key === undefined) return;
    this.steps.push(`${store.uri(key)} is ${fault} at ${share}`);
    await damage(store, key, fault, share);
  }

  async #damageBackup(): Promise<void> {
    await this.#damage(this.#site.place, this.#random.pick([/parquet$/, /avro$/, /json/, /^[^a]/]));
    for (const backup of this.#promised) {
      if (await this.#restores(backup)) continue;
      const said = await orUndefined(this.#site.verifyBackup(backup));
      assert(!said?.includes(backup.asOf), "a verified backup doesn't restore");
      this.#promised.delete(backup);
    }
    await this.#backUp(false);
  }

  /** A backup runs before the operator notices the damage, and repairs the table or gives it up. */
  async #damageTable(): Promise<void> {
    const site = this.#site;
    const folder = site.store.keyOf((await site.catalog.loadTable('acme', 'orders')).metadata.location);
    const file = this.#random.pick([`${this.#random.pick([...this.#rows.keys()])}.parquet`, 'avro']);
    const isBackedUp = this.#random.int(3) > 0;
    if (isBackedUp) await this.#backUp(false);
    await this.#damage(site.store, new RegExp(`^${folder}/.*${file}$`));
    this.#isDamaged = true;
    if (await orUndefined(site.verify({ tenant: 'acme' })))
      assert.deepEqual(await site.files('acme', 'orders'), this.#liveRows);
    await this.#backUp(this.#random.int(3) === 0);
    this.#isDamaged = false;
    await orUndefined(site.repair({ tenant: 'acme', ...this.#dying() }));
    this.steps.push('repair');
    const repairing = site.repair({ tenant: 'acme' });
    if (await (isBackedUp ? repairing : orUndefined(repairing)))
      return assert.deepEqual(await site.files('acme', 'orders'), this.#liveRows);
    await site.catalog.dropTable('acme', 'orders');
    this.#rows.clear();
    await this.#write();
  }

  /** What a killed restore has copied is damaged, and the command runs again. It may have to replace another table. */
  async #restoreKilled(): Promise<void> {
    const site = this.#site;
    const backup = this.#random.pick([...this.#promised]);
    const replace = this.#random.int(2) === 0;
    if (!backup) return;
    const options = { asOf: backup.asOf, into: `copy${++this.#copies}`, replace };
    if (replace) await site.addFile(options.into, 'orders', 'live');
    await orUndefined(site.restore({ ...options, ...this.#dying() }));
    this.steps.push(`restore ${JSON.stringify(options)}`);
    await this.#damage(site.store, new RegExp(`^${options.into}/.*\\d\\.parquet$`));
    await site.restore(options);
    const tables = await site.catalog.listTables(options.into);
    const found = await Promise.all(tables.map((table) => site.files(options.into, table)));
    assert.deepEqual(found, replace ? [backup.rows, ['live']] : [backup.rows]);
  }
}

/** Throws an Error with all steps if a command breaks its promise. */
export async function runBackupModel(seed: number, steps: number): Promise<void> {
  const site = await openBackupSite();
  const model = new Model(site, seed);
  try {
    await model.run(steps);
  } catch (cause) {
    throw new Error(`SEED=${seed}: ${(cause as Error).message}, after:\n${model.steps.join('\n')}`, { cause });
  } finally {
    await site.close();
  }
}
