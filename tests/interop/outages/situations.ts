// The bad hours, each as a function that causes a fault and ends it.
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import type { Cluster, ServiceProcess } from '../../system/cluster.ts';

export interface Situation {
  readonly name: string;
  /** Whether senders and queries are cut off meanwhile. Otherwise, pages have to go on. */
  readonly cutsOff?: boolean;
  readonly addsLease?: boolean;
  readonly raisesAlarm?: boolean;
  /**
   * Whether it starts all processes anew. Lanes take turns in that: side by side on two cores, a start takes longer than
   * a page may, and that time would count for a page that is due at a crash.
   */
  readonly restartsAll?: boolean;
  run(): Promise<void>;
}

/** A proxy between the senders and the router. With a name, it hides them as a gateway does. */
export async function startIngress(port: number) {
  const server = createServer((incoming, response) => {
    const reject = () => void (response.headersSent ? response.destroy() : response.writeHead(502).end());
    if (ingress.isDown) return reject();
    const { method, url: path } = incoming;
    const headers = { ...incoming.headers, ...(ingress.name && { 'x-signaldb-sender': ingress.name }) };
    const outgoing = request({ host: '127.0.0.1', port, method, path, headers }, (answer) =>
      answer.on('error', reject).pipe(response.writeHead(answer.statusCode!, answer.headers)),
    );
    incoming.pipe(outgoing.on('error', reject));
  });
  // The default is the workers' interval, so a write could meet a closing connection.
  server.keepAliveTimeout = 600_000;
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ingress = { url, isDown: false, name: '', [Symbol.dispose]: () => void server.close() };
  return ingress;
}

async function down(processes: readonly ServiceProcess[], seconds: number): Promise<void> {
  await Promise.all(processes.map((one) => one.kill()));
  await sleep(seconds * 1000);
  await Promise.all(processes.map((one) => one.restart()));
}

async function frozen(process: ServiceProcess, seconds: number): Promise<void> {
  process.signal('SIGSTOP');
  await sleep(seconds * 1000);
  process.signal('SIGCONT');
}

type Ingress = Awaited<ReturnType<typeof startIngress>>;

/** Runs senders that each deliver more rows than Prometheus. */
async function work({ url }: Ingress, job: string, count: number, seconds: number): Promise<void> {
  const send = async (pod: string) => {
    const samples: [number, number][] = [[Date.now(), 1]];
    const series = Array.from({ length: 100 }, (_, i) => ({ labels: ['__name__', `work_${i}`, 'pod', pod], samples }));
    const { ok, status } = await sendRemoteWrite(url, series, 1, { 'x-signaldb-sender': pod });
    if (!ok) throw new Error(`the write of ${pod} has got the status ${status}`);
  };
  for (let second = 0; second < seconds; second += 5)
    await Promise.all([sleep(5000), ...Array.from({ length: count }, (_, i) => send(`${job}-${i}`))]);
}

/** Ordinary days, in which no page may wait. */
const changesOf = (ingress: Ingress): Situation[] => [
  { name: 'workers end', run: () => work(ingress, 'batch', 4, 30).then(() => sleep(45_000)) },
  { name: 'workers scale down', run: () => work(ingress, 'web', 8, 30).then(() => work(ingress, 'web', 2, 45)) },
  {
    name: 'workers come and go',
    async run() {
      for (const job of ['first', 'second']) await work(ingress, job, 4, 25).then(() => sleep(35_000));
    },
  },
  {
    name: 'workers move behind a gateway',
    async run() {
      await work(ingress, 'node', 6, 30);
      ingress.name = 'gateway';
      await work(ingress, 'node', 5, 45);
    },
  },
];

/** The short form has two situations for each layout. */
export function situationsOf(cluster: Cluster, ingress: Ingress, isShort: boolean): Situation[] {
  const store = cluster.process('minio');
  const all = [...cluster.processes.values()].filter((one) => one !== store);
  const lasting = (seconds: number) => (isShort ? 35 : seconds);
  const downtime = { name: 'downtime', cutsOff: true, restartsAll: !isShort, run: () => down(all, lasting(102)) };
  const noStore = { name: 'the store is down', run: () => down([store], lasting(130)) };
  const noRouter = {
    name: 'the router is down',
    cutsOff: true,
    run: () => down([cluster.process('router')], lasting(84)),
  };
  const noRunner = (name: 'runner' | 'runner-2') => ({
    name: `${name} is lost`,
    addsLease: true,
    run: () => down([cluster.process(name)], lasting(45)),
  });
  const isSingle = all.length === 1;
  if (isShort) return [isSingle ? downtime : noRouter, noStore];
  const hasTwin = (name: string) => /^(acceptor|writer|querier|runner)/.test(name);
  return [
    downtime,
    {
      name: 'a crash loop',
      cutsOff: true,
      restartsAll: true,
      async run() {
        for (let i = 0; i < 4; i++) await down(all, 10).then(() => sleep(12_000));
      },
    },
    noStore,
    { name: 'the store hangs', run: () => frozen(store, 70) },
    ...(isSingle ? [] : [noRouter, noRunner('runner'), noRunner('runner-2')]),
    ...all.map((one) => ({
      name: `${one.name} is frozen`,
      cutsOff: !hasTwin(one.name),
      addsLease: true,
      run: () => frozen(one, 45),
    })),
    {
      name: 'all senders stay away',
      cutsOff: true,
      raisesAlarm: true,
      async run() {
        ingress.isDown = true;
        await sleep(180_000);
        ingress.isDown = false;
      },
    },
    ...changesOf(ingress),
  ];
}
