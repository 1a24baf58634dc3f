import { once } from 'node:events';
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import http2 from 'node:http2';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connect as connectClient } from '@signaldb/client';
import { connectFlight, type FlightClient } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { Status } from '@signaldb/grpc';
import { type Cluster, type ServiceName, startCluster } from './cluster.ts';
import { freeClusterPorts } from './ports.ts';
import { runSignaldb } from './signaldb-command.ts';
import { until } from './until.ts';

// All services share one self-signed certificate.
const file = (name: string) => join(import.meta.dirname, '../../packages/grpc/src/testdata', name);
const [cert, key] = [readFileSync(file('localhost.crt')), readFileSync(file('localhost.key'))];
const renewed = { cert: readFileSync(file('renewed.crt')), key: readFileSync(file('renewed.key')) };
const services: readonly ServiceName[] = ['flowctl', 'writer', 'acceptor', 'querier', 'router'];
const auth = { certificates: [{ name: 'localhost', tenants: ['acme'], write: true }] };

type Certificate = Readonly<Record<'ca' | 'cert' | 'key', Buffer>>;

/** The fingerprint of a port's certificate. Rejects if the port refuses the client's certificate. */
async function shownAt(port: number, own: Omit<Certificate, 'ca'>): Promise<string> {
  // With TLS 1.3, the client would learn of a refusal only after the handshake.
  const socket = connectTls({ host: '127.0.0.1', port, ...own, rejectUnauthorized: false, maxVersion: 'TLSv1.2' });
  try {
    await once(socket, 'secureConnect');
    return socket.getPeerCertificate().fingerprint256;
  } finally {
    socket.destroy();
  }
}

async function askHttp1(url: string, headers: Record<string, string>, own: Certificate): Promise<number | undefined> {
  const sent = request(url, { ...own, headers });
  sent.end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  response.resume();
  return response.statusCode;
}

async function askHttp2(
  origin: string,
  path: string,
  headers: Record<string, string>,
  own: Certificate,
): Promise<number | undefined> {
  const session = http2.connect(origin, own);
  try {
    const stream = session.request({ ':path': path, ...headers });
    const [answer] = (await once(stream, 'response')) as [http2.IncomingHttpHeaders];
    return answer[':status'] === undefined ? undefined : Number(answer[':status']);
  } finally {
    session.destroy();
  }
}

describe('five services with TLS among themselves, whose clients show certificates', () => {
  let dir: string;
  let cluster: Cluster;
  let tls: string[];
  const clients: FlightClient[] = [];
  const replace = (name: string, ...content: Buffer[]) => {
    writeFileSync(join(dir, `${name}.new`), Buffer.concat(content));
    renameSync(join(dir, `${name}.new`), join(dir, name));
  };
  const connect = (tls: object) => {
    const client = connectFlight(`grpc+tls://127.0.0.1:${cluster.ports.routerFlight}`, { tls });
    clients.push(client);
    return createFlightSqlClient(client);
  };
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-system-'));
    const ports = await freeClusterPorts();
    replace('own.crt', cert);
    replace('own.key', key);
    replace('ca.crt', cert);
    tls = [
      ['--tls-cert-file', join(dir, 'own.crt')],
      ['--tls-key-file', join(dir, 'own.key')],
      ['--tls-client-ca-file', join(dir, 'ca.crt')],
      ['--tls-ca-file', join(dir, 'ca.crt')],
    ].flat();
    const controlPlane = [
      ['--control-plane-address', `grpc+tls://127.0.0.1:${ports.flowctlGrpc}`],
      ['--control-plane-catalog-uri', `https://127.0.0.1:${ports.flowctlHttp}`],
    ].flat();
    const flags = Object.fromEntries(
      services.map((service) => [service, service === 'flowctl' ? tls : [...tls, ...controlPlane]]),
    );
    cluster = await startCluster({ dir, ports, isPatient: true, auth, flags });
    await cluster.ready();
  });
  afterAll(async () => {
    for (const client of clients) await client.close();
    await cluster?.stop();
    rmSync(dir, { recursive: true, force: true });
  });

  it('write and read', async () => {
    const sql = connect({ ca: cert, cert, key });
    await sql.update('CREATE TABLE t (n BIGINT)');
    expect(await sql.update('INSERT INTO t VALUES (1), (2)')).toBe(2);
    const sum = async () => {
      for await (const batch of await sql.query('SELECT sum(n)::BIGINT AS s FROM t'))
        return batch.getChildAt(0)?.get(0);
    };
    expect(await until(sum, (found) => found !== null)).toBe(3n);
  });

  it('reuse open streams for the calls of queries', async () => {
    const sql = connect({ ca: cert, cert, key });
    async function servicesWithLanes(): Promise<ServiceName[]> {
      for await (const _ of await sql.query('SELECT count(*) FROM t'));
      const metricsOf = async (service: ServiceName) =>
        (await fetch(`http://127.0.0.1:${cluster.ports.ops[service]}/metrics`)).text();
      const texts = await Promise.all(services.map(metricsOf));
      return services.filter((_, i) => /^signaldb_lane_requests_total\{.*\} [1-9]/m.test(texts[i]!));
    }
    expect(await until(servicesWithLanes, ({ length }) => length >= 4)).toEqual([
      'flowctl',
      'writer',
      'acceptor',
      'querier',
    ]);
  });

  it('write and read through the client library', async () => {
    await using db = connectClient(`grpc+tls://127.0.0.1:${cluster.ports.routerFlight}`, {
      tls: { ca: cert, cert, key },
    });
    await using stream = db.writeStream('t');
    await (await stream.write([{ n: 100 }])).reached();
    expect(await db.query('SELECT n FROM t WHERE n > ?', [50]).toArray()).toEqual([{ n: 100n }]);
  });

  it.each(['http/1.1', 'h2'])('know who asks over %s by the certificate', async (protocol) => {
    const origin = `https://127.0.0.1:${cluster.ports.routerHttp}`;
    const own = { ca: cert, cert, key };
    const ask = (path: string, headers: Record<string, string> = {}) =>
      protocol === 'h2' ? askHttp2(origin, path, headers, own) : askHttp1(origin + path, headers, own);
    expect(await ask('/api/search')).toBe(200);
    expect(await ask('/api/search', { 'x-scope-orgid': 'other' })).toBe(403);
  });

  it('take a write on the router’s port for the tenant of the certificate', async () => {
    const origin = `https://127.0.0.1:${cluster.ports.routerHttp}`;
    const session = http2.connect(origin, { ca: cert, cert, key });
    const push = async (headers = {}) => {
      const stream = session.request({
        ':method': 'POST',
        ':path': '/loki/api/v1/push',
        'content-type': 'application/json',
        ...headers,
      });
      stream.end(JSON.stringify({ streams: [{ stream: { a: 'b' }, values: [[`${Date.now()}`, 'over TLS']] }] }));
      return (await once(stream, 'response'))[0][':status'];
    };
    const statuses = [await push(), await push({ 'x-scope-orgid': 'other' })];
    session.destroy();
    expect(statuses).toEqual([204, 403]);
    expect(await runSignaldb('sql', 'SELECT body FROM acme.logs', '--url', origin, ...tls)).toContain('over TLS');
  });

  it('answer commands that have the same settings', async () => {
    const flightUrl = `grpc+tls://127.0.0.1:${cluster.ports.routerFlight}`;
    await expect(runSignaldb('erase', 'acme', 't', 'n = 2', '--flight-url', flightUrl, ...tls)).rejects.toMatchObject({
      stderr: expect.stringContaining('This erases 1 rows of acme.t for good. Nothing was changed.'),
    });
  });

  it('don’t talk to who shows no certificate', async () => {
    await expect(connect({ ca: cert }).query('SELECT 1')).rejects.toMatchObject({ code: Status.UNAVAILABLE });
  });

  it('take renewed certificates without a restart, as servers and as clients', async () => {
    const { ops: _, ...ports } = cluster.ports;
    const unused = ['minio', 'flowctlNodes']; // Nobody listens there in this cluster.
    const listening = Object.entries(ports).filter(([name]) => !unused.includes(name));
    const shown = (own: Omit<Certificate, 'ca'>) =>
      Promise.all(listening.map(([, port]) => shownAt(port, own).catch(() => 'refused')));
    const [before] = await shown({ cert, key });
    replace('ca.crt', cert, renewed.cert);
    replace('own.key', renewed.key);
    replace('own.crt', renewed.cert);
    await until(
      () => shown(renewed),
      (all) => new Set(all).size === 1 && all[0] !== 'refused' && all[0] !== before,
    );

    replace('ca.crt', renewed.cert);
    await until(
      () => shown({ cert, key }),
      (all) => all.every((each) => each === 'refused'),
    );
    // Existing connections stay open. These services restart, so that all others have to connect to them again.
    for (const name of ['flowctl', 'writer', 'querier'] as const) {
      await cluster.process(name).kill('SIGTERM');
      cluster.process(name).start();
    }
    await cluster.ready();
    const sql = connect({ ca: renewed.cert, ...renewed });
    expect(await sql.update('INSERT INTO t VALUES (3)')).toBe(1);
    expect(await sql.query('SELECT n FROM t')).toBeDefined();
  });
});
