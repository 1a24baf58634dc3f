// What bystanders and the operator see. It runs in a thread without load, and no probe waits for an earlier one's response.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { encodeRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import { Cluster } from '../fleet/cluster.ts';
import { pauseUntil } from '../kit/clock.ts';
import { Collector, type Write } from '../kit/collector.ts';
import { type Installation, scrape } from '../kit/installation.ts';
import { type Load, podsPerNode } from '../kit/load.ts';
import { panelsOf, query } from '../kit/people.ts';
import { explodingSeries, floodingCollector, lineEncoder, type Storm } from '../kit/storms.ts';
import { memoryOf } from '../process-usage.ts';
import { sum } from '../report.ts';

type Labels = Record<string, string>;

export interface Page {
  readonly atMs: number;
  readonly status: 'firing' | 'resolved';
  readonly labels: Labels;
  readonly annotations: Labels;
}

/** A webhook that keeps all notifications. */
export async function startPager(): Promise<{ url: string; pages: Page[] } & AsyncDisposable> {
  const pages: Page[] = [];
  const server = createServer(async (request, response) => {
    const { alerts } = (await json(request).catch(() => ({ alerts: [] }))) as { alerts: Page[] };
    pages.push(...alerts.map((alert) => ({ ...alert, atMs: Date.now() })));
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return { url, pages, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}

/** A bystander has its own Collector, or shares the first flooding one. */
export type Via = 'own' | 'shared';

export interface Observed {
  readonly probes: Record<Via, Write[]>;
  /** Each fault should cause a page by each way, with its time as the label `since`. */
  readonly faults: { atMs: number }[];
  readonly panels: { atMs: number; ms: number; error: string | undefined }[];
  /** The entries of Usage, as JSON. */
  readonly sources: { atMs: number; text: string }[];
  /** The resident memory of the fullest process, as a share of its budget. */
  readonly memory: { atMs: number; share: number }[];
}

export async function observe(installation: Installation, load: Load, storms: readonly Storm[]): Promise<Observed> {
  const { queryUrl, pids, opsUrls } = installation;
  const seen: Observed = { probes: { own: [], shared: [] }, faults: [], panels: [], sources: [], memory: [] };
  const collectors = {
    own: new Collector(load.url, 'bystander'),
    shared: new Collector(load.url, floodingCollector(0)),
  };
  const budgetOf = async (url: string) => sum((await scrape({ opsUrls: [url] }))('memory_budget_bytes').values());
  const budgets = await Promise.all(opsUrls.map(budgetOf));
  const cluster = new Cluster(podsPerNode * load.nodes);
  const encodeLines = lineEncoder('bystander', 'neighbour');

  async function writeSamples(via: Via, lane: number, atMs: number, hasFault: boolean): Promise<void> {
    const all: Labels[] = [{ __name__: 'storm_probe', namespace: 'bystander', via }];
    if (hasFault) all.push({ __name__: 'storm_fault', namespace: 'bystander', since: String(atMs), via });
    // The metric exists before it explodes.
    if (via === 'shared')
      all.push(...storms.filter(({ fromMs }) => atMs < fromMs).map(({ namespace }) => explodingSeries(namespace)));
    const series = all.map((labels) => ({ labels, samples: [[atMs, 1] as const] }));
    const body = encodeRemoteWrite(series, 1);
    seen.probes[via].push(await collectors[via].send({ signal: 'samples', lane, rows: all.length, body }));
  }
  async function writeLine(lane: number): Promise<void> {
    const body = gzipSync(encodeLines([`check ${lane} has failed`]));
    seen.probes.shared.push(await collectors.shared.send({ signal: 'lines', lane, rows: 1, body }));
  }
  async function showPanel(second: number): Promise<void> {
    // These are the panels of one pod, job, service or namespace.
    const small = Object.entries(panelsOf(cluster, second)).filter(([name]) => name.startsWith('a '));
    const [name, pathOf] = small[second % small.length]!;
    const atMs = Date.now();
    const { error } = await query(queryUrl + pathOf());
    seen.panels.push({ atMs, ms: Date.now() - atMs, error });
    if (error) console.error(`${name}: ${error}`);
  }
  async function readUsage(): Promise<void> {
    const { error, text } = await query(`${queryUrl}/api/usage/sources`);
    if (error) return console.error(`Usage: ${error}`);
    for (const source of JSON.parse(text).sources)
      seen.sources.push({ atMs: Date.now(), text: JSON.stringify(source) });
  }

  const pending: Promise<void>[] = [];
  for (let second = 0; second < load.seconds; second++) {
    const atMs = 1000 * (load.start + second);
    await pauseUntil(atMs);
    const hasFault = second % 3 === 0;
    if (hasFault) seen.faults.push({ atMs });
    pending.push(writeSamples('own', second, atMs, hasFault), writeSamples('shared', second, atMs, hasFault));
    pending.push(writeLine(second), showPanel(second));
    if (second % 3 === 1) pending.push(readUsage());
    seen.memory.push({ atMs, share: Math.max(...pids.map((pid, i) => memoryOf(pid) / budgets[i]!)) });
  }
  await Promise.all(pending);
  return seen;
}
