import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '../../system/cluster.ts';
import { until } from '../../system/until.ts';
import type { Database } from './database.ts';
import type { CheckedLedger } from './live-checks.ts';
import type { Repeats } from './repeats.ts';
import { committedRows, idsInFiles } from './table-files.ts';
import { clock, findViolations, type Violation } from './violations.ts';

export interface VerifyOptions {
  readonly cluster: Cluster;
  readonly database: Database;
  readonly tables: readonly CheckedLedger[];
  readonly repeats: Repeats;
  /** The time limit for everything to be ready and committed. */
  readonly settleMsMax: number;
  readonly log: (line: string) => void;
}

/** Compares all data with the ledgers: at once, after everything is committed, and after a restart. */
export async function verify(options: VerifyOptions): Promise<Violation[]> {
  const { cluster, tables } = options;
  const found: Finding[] = [];
  for (const checked of tables) found.push(...(await verifyTable(checked, options)));
  found.push(...(await sampleTraces(options)).map((what) => ({ what, when: 'at the end' })));
  await restartInOrder(cluster, options);
  for (const checked of tables) found.push(...(await compare(checked, 'after a restart', options)));
  const byViolation = Map.groupBy(found, ({ what }) => what);
  return [...byViolation].map(([what, all]) => `${what} (seen ${all.map(({ when }) => when).join(', ')})`);
}

/** A violation and the step that found it. Several steps find most of them. */
interface Finding {
  readonly what: Violation;
  readonly when: string;
}

async function verifyTable(checked: CheckedLedger, options: VerifyOptions): Promise<Finding[]> {
  const { cluster, database, settleMsMax, log } = options;
  const { table, ledger } = checked;
  const found = await compare(checked, 'after the last fault', options);
  // Snapshots count SignalDB's own rows too, and those may still grow.
  const countAll = () => answerOf(() => database.count(table), settleMsMax, log);
  const rows = await countAll();
  const note = (what: string) => found.push({ what: `${table.name}: ${what}`, when: 'at the end' });
  const committed = await until(
    () => committedRows(cluster, table),
    (count) => count >= rows,
    settleMsMax,
  ).catch((error) => {
    note(`not everything was committed: ${error.message}`);
    return -1;
  });
  const counted = await countAll();
  if (committed > counted) note(`${committed} rows are committed, but queries count ${counted}`);
  found.push(...(await compare(checked, 'when all is committed', options)));
  const inFiles = await idsInFiles(cluster, table);
  if (inFiles) {
    const violations = findViolations(ledger, inFiles, options.repeats);
    log(`${clock()} ${table.name}, in the Iceberg table: ${inFiles.size} ids; ${violations.length} violations`);
    found.push(...violations.map((what) => ({ what: `${table.name}: ${what}`, when: 'in the Iceberg table' })));
  }
  return found;
}

async function compare(
  { table, ledger, language }: CheckedLedger,
  when: string,
  { database, repeats, settleMsMax, log }: VerifyOptions,
): Promise<Finding[]> {
  const ask = () => database.countDistinct(table);
  const { rows, distinct } = await answerOf(ask, settleMsMax, log);
  const stored = await database.ids(table);
  const violations = findViolations(ledger, stored, repeats);
  if (language) {
    const shown = await answerOf(language.ids, settleMsMax, log);
    violations.push(...findViolations(ledger, shown).map((what) => `in ${language.name}, ${what}`));
  }
  log(
    `${clock()} ${table.name}, ${when}: ${rows} rows with ${distinct} ids stored; ${ledger.acknowledged} acknowledged; ${violations.length} violations`,
  );
  if (distinct !== stored.size)
    violations.push(`count(DISTINCT ${table.idColumn}) is ${distinct}, but GROUP BY has ${stored.size} ids`);
  return violations.map((what) => ({ what: `${table.name}: ${what}`, when }));
}

/** Repeats a query until there is an answer, and reports why there was none before. */
async function answerOf<T>(ask: () => Promise<T>, settleMsMax: number, log: (line: string) => void): Promise<T> {
  const deadline = performance.now() + settleMsMax;
  for (let last = ''; ; await sleep(100)) {
    try {
      return await ask();
    } catch (error) {
      const { message } = error as Error;
      if (performance.now() > deadline) throw error;
      if (message !== last) log(`${clock()} no response: ${message}`);
      last = message;
    }
  }
}

const tracesLookedAt = 200;

/** Traces by id from the Tempo API, spread over the whole run. */
async function sampleTraces({ database, tables, repeats, log }: VerifyOptions): Promise<Violation[]> {
  const requests = tables.flatMap(({ ledger }) => ledger.requests);
  const acknowledged = requests.filter(({ state, traces }) => state === 'acknowledged' && traces);
  const violations: Violation[] = [];
  const step = Math.max(1, Math.floor(acknowledged.length / tracesLookedAt));
  let count = 0;
  for (let i = 0; i < acknowledged.length; i += step) {
    const request = acknowledged[i]!;
    const { number, traces } = request;
    const [traceId, { spans }] = [...traces!][i % traces!.size]!;
    const found = await database.trace(traceId);
    count++;
    const distinct = new Set(found).size;
    if (distinct === spans && (found.length === spans || repeats.mayBeStoredTwice(request))) continue;
    violations.push(
      `trace ${traceId} has ${distinct} spans in ${found.length} rows, but ${spans} were sent in request ${number}`,
    );
  }
  log(`${clock()} ${count} traces by id: ${violations.length} violations`);
  return violations;
}

async function restartInOrder(cluster: Cluster, { settleMsMax, log }: VerifyOptions): Promise<void> {
  const names = [...cluster.processes.keys()].filter((name) => name !== 's3');
  const times: string[] = [];
  for (const name of names.reverse()) {
    const began = performance.now();
    await cluster.process(name).kill('SIGTERM');
    times.push(`${name} ${((performance.now() - began) / 1000).toFixed(1)} s`);
  }
  for (const name of names.reverse()) cluster.process(name).start();
  const began = performance.now();
  await cluster.ready(settleMsMax);
  const readyAfter = ((performance.now() - began) / 1000).toFixed(1);
  log(`${clock()} stopped in order: ${times.join(', ')}; ready again after ${readyAfter} s`);
}
