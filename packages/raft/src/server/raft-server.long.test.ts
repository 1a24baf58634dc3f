import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { createInprocNetwork, type InprocNetwork } from '@signaldb/flight';
import { createLogIo, type LogIo } from '@signaldb/wal';
import type { StateMachine } from '../replica/state-machine.ts';
import { createArrowFlightTransport } from '../transport/flight-transport.ts';
import { createRaftServer, type RaftServer } from './raft-server.ts';

/** A list of texts; a command adds one and is answered with their number. */
class Texts implements StateMachine<number> {
  texts: string[] = [];
  apply(command: Uint8Array): number {
    return this.texts.push(Buffer.from(command).toString());
  }
  snapshot(): Uint8Array {
    return Buffer.from(JSON.stringify(this.texts));
  }
  restore(data: Uint8Array): void {
    this.texts = JSON.parse(Buffer.from(data).toString());
  }
}

/** Only ends a test that hangs: elections take long on a busy machine. */
const timeoutMs = 120_000;
jest.setTimeout(2 * timeoutMs);

interface Node {
  readonly server: RaftServer<number>;
  readonly machine: Texts;
}

let dir: string;
let inproc: InprocNetwork;
const nodes = new Map<string, Node>();
/** The members whose disks are full. */
const full = new Set<string>();

function diskOf(id: string): LogIo {
  const io = createLogIo();
  return {
    ...io,
    open: async (path, how) => {
      const file = await io.open(path, how);
      const write: typeof file.write = async (parts, position) => {
        if (full.has(id)) throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
        await file.write(parts, position);
      };
      return { ...file, write };
    },
  };
}

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'raft-'));
  inproc = createInprocNetwork();
});
afterEach(async () => {
  for (const { server } of nodes.values()) await server.close();
  nodes.clear();
  full.clear();
  await rm(dir, { recursive: true, force: true });
});

const endpoints = (ids: readonly string[]) => Object.fromEntries(ids.map((id) => [id, `inproc://${id}`]));

async function start(
  id: string,
  ids: readonly string[],
  isJoining = false,
  name = id,
  others: Readonly<Record<string, string>> = {},
): Promise<Node> {
  const machine = new Texts();
  const server = await createRaftServer({
    config: {
      cluster_id: 'test',
      node_id: id,
      node_endpoints: { ...endpoints(ids), ...(name !== id && { [id]: `inproc://${name}` }), ...others },
      data_dir: join(dir, id),
      election_timeout_ms: 1000,
      request_timeout_ms: timeoutMs,
      snapshot_distance: 20,
      is_joining: isJoining,
    },
    machine,
    transport: createArrowFlightTransport(`inproc://${name}`, { inproc }),
    storage: { fsync: false, io: diskOf(id), pause: () => pause(10) },
    onFatal: (error) => {
      throw error;
    },
  });
  const node = { server, machine };
  nodes.set(id, node);
  return node;
}

const add = ({ server }: Node, text: string) => server.propose(Buffer.from(text));

async function leader(): Promise<Node> {
  await [...nodes.values()][0]!.server.read();
  return [...nodes.values()].find(({ server }) => server.status.role === 'leader')!;
}

describe('a cluster', () => {
  it('of one member answers without anybody else, also after a restart', async () => {
    const one = await start('a', ['a']);
    expect(await add(one, 'x')).toBe(1);
    await one.server.close();
    const again = await start('a', ['a']);
    expect(await add(again, 'y')).toBe(2);
    expect(again.machine.texts).toEqual(['x', 'y']);
  });

  it('rejects a member whose endpoint is invalid, and goes on', async () => {
    const one = await start('a', ['a']);
    await one.server.read();
    for (const endpoint of ['10.0.0.1:7000', 'http://b'])
      await expect(one.server.addMember({ id: 'b', endpoint })).rejects.toMatchObject({
        code: 'INVALID',
        message: expect.stringContaining(endpoint),
      });
    expect(await add(one, 'x')).toBe(1);
    expect(one.server.status.members).toHaveLength(1);
  });

  it('can start in the same directory after an invalid endpoint was corrected', async () => {
    await expect(start('a', ['a', 'b'], false, 'a', { b: '10.0.0.1:7000' })).rejects.toMatchObject({
      code: 'INVALID',
      message: expect.stringMatching(/^node_endpoints: the endpoint of "b" is invalid: .*10\.0\.0\.1:7000/),
    });
    expect(await add(await start('a', ['a']), 'x')).toBe(1);
  });

  it('releases its directory if it can’t start because its address is taken', async () => {
    await start('a', ['a']);
    await expect(start('b', ['b'], false, 'a')).rejects.toThrow('inproc://a');
    expect(await add(await start('b', ['b']), 'x')).toBe(1);
  });

  it('of three takes commands and reads at every member, and goes on without its leader', async () => {
    const ids = ['a', 'b', 'c'];
    for (const id of ids) await start(id, ids);
    for (const id of ids) await add(nodes.get(id)!, `from ${id}`);
    const lost = (await leader()).server.status.id;
    await nodes.get(lost)!.server.close();
    nodes.delete(lost);
    for (let i = 0; i < 50; i++) await add([...nodes.values()][i % 2]!, `${i}`); // more than one snapshot
    const back = await start(lost, ids);
    await back.server.read();
    const { texts } = back.machine;
    expect(texts.slice(0, 3)).toEqual(ids.map((id) => `from ${id}`));
    expect(texts.slice(3)).toEqual(Array.from({ length: 50 }, (_, i) => `${i}`));
  });

  it('grows from one member to three and replaces one', async () => {
    const first = await start('a', ['a']);
    await add(first, 'x');
    for (const id of ['b', 'c', 'd']) {
      const node = await start(id, ['a', 'b', 'c', 'd'], true);
      await (await leader()).server.addMember({ id, endpoint: `inproc://${id}` });
      await node.server.read();
      expect(node.machine.texts).toEqual(['x']);
    }
    await (await leader()).server.removeMember('a');
    await first.server.close();
    nodes.delete('a');
    expect(await add(nodes.get('b')!, 'y')).toBe(2);
    expect(
      nodes
        .get('b')!
        .server.status.members.map(({ id }) => id)
        .sort(),
    ).toEqual(['b', 'c', 'd']);
  });

  it('takes back a member that has lost its disk, under a new id, while it takes commands', async () => {
    const ids = ['a', 'b', 'c'];
    for (const id of ids) await start(id, ids);
    await add(nodes.get('a')!, 'x');
    const lost = nodes.get('b')!;
    await lost.server.close();
    nodes.delete('b');
    await rm(join(dir, 'b'), { recursive: true });
    const next = await start('b2', ['a', 'c'], true, 'b');
    await add(nodes.get('a')!, 'y');
    while (!next.server.status.members.some(({ id, isLearner }) => id === 'b2' && !isLearner))
      await new Promise((resolve) => setTimeout(resolve, 20));
    expect(next.server.status.members.map(({ id }) => id).sort()).toEqual(['a', 'b2', 'c']);
    await nodes.get('c')!.server.close(); // a majority needs the new member now
    nodes.delete('c');
    expect(await add(nodes.get('a')!, 'z')).toBe(3);
    await next.server.read();
    expect(next.machine.texts).toEqual(['x', 'y', 'z']);
  });

  it('rejects commands while the disk of its only member is full', async () => {
    const one = await start('a', ['a']);
    await add(one, 'x');
    full.add('a');
    const waiting = add(one, 'y');
    while (!one.server.status.diskFull) await pause(5);
    await expect(add(one, 'z')).rejects.toMatchObject({
      code: 'DISK_FULL',
      message: expect.stringContaining('ENOSPC'),
    });
    full.clear();
    expect(await waiting).toBe(2);
    while (one.server.status.diskFull) await pause(5);
    expect(await add(one, 'z')).toBe(3);
  });

  it('of three gets another leader when the disk of its leader is full', async () => {
    const ids = ['a', 'b', 'c'];
    for (const id of ids) await start(id, ids);
    await add(nodes.get('a')!, 'x');
    const former = await leader();
    const { id } = former.server.status;
    full.add(id);
    await add(former, 'written by the others');
    while (former.server.status.role === 'leader') await pause(5);
    const other = nodes.get(ids.find((name) => name !== id)!)!;
    for (let i = 0; i < 50; i++) await add(other, `${i}`); // more than one snapshot
    full.clear();
    while (former.server.status.diskFull) await pause(5);
    await former.server.read();
    expect(former.machine.texts).toEqual(other.machine.texts);
  });

  it('of three keeps its leader for reads when its disk is full and another member is unavailable', async () => {
    const ids = ['a', 'b', 'c'];
    for (const id of ids) await start(id, ids);
    await add(nodes.get('a')!, 'x');
    const { server } = await leader();
    const { id, term } = server.status;
    const away = ids.find((name) => name !== id)!;
    await nodes.get(away)!.server.close();
    nodes.delete(away);
    await pause(1500); // The leader has noticed it.
    full.add(id);
    const waiting = server.propose(Buffer.from('y'));
    while (!server.status.diskFull) await pause(5);
    await expect(server.propose(Buffer.from('z'))).rejects.toMatchObject({ code: 'DISK_FULL' });
    await pause(2000);
    await server.read();
    expect(server.status).toMatchObject({ role: 'leader', term });
    full.clear();
    expect(await waiting).toBe(2);
  });

  it('keeps a member that is running when another one asks for its place', async () => {
    const ids = ['a', 'b', 'c'];
    for (const id of ids) await start(id, ids);
    await add(nodes.get('a')!, 'x');
    const transport = createArrowFlightTransport('inproc://elsewhere', { inproc });
    await transport.start({ clusterId: 'test', id: 'thief' });
    const peer = { id: 'a', endpoint: 'inproc://a' };
    await expect(transport.requestJoin(peer, { id: 'thief', endpoint: 'inproc://b' })).rejects.toThrow(
      'the member "b" is running at inproc://b',
    );
    await transport.close();
  });

  it('names what is wrong with its settings', async () => {
    await expect(start('a', ['b'])).rejects.toMatchObject({
      code: 'INVALID',
      message: 'node_endpoints has no "a", which is this member\'s node_id',
    });
  });
});

describe('certificates', () => {
  const read = (name: string) => readFile(join(import.meta.dirname, '..', 'testing', 'tls', name), 'utf8');

  it('are bound to the member', async () => {
    const ca = (await read('a.crt')) + (await read('b.crt'));
    const certificateOf = async (id: string) => ({ cert: await read(`${id}.crt`), key: await read(`${id}.key`), ca });
    const received: string[] = [];
    const a = createArrowFlightTransport('grpc+tls://127.0.0.1:0', { tls: await certificateOf('a') });
    a.receiveMessage(({ from }) => received.push(from));
    const { endpoint } = await a.start({ clusterId: 'test', id: 'a' });
    const connect = async (id: string, certificate: string, clusterId = 'test') => {
      const transport = createArrowFlightTransport('inproc://unused', {
        tls: await certificateOf(certificate),
        inproc,
      });
      await transport.start({ clusterId, id });
      transport.connectToPeer('a', endpoint);
      const health = () => transport.getHealthStatus().get('a')!;
      // On a busy machine, the first attempts to connect may take too long. Only the answer of the other member counts.
      const isRefused = () => /certificate is not for|belongs to cluster/.test(health().error ?? '');
      while (!health().isConnected && !isRefused()) await new Promise((resolve) => setTimeout(resolve, 5));
      const found = health();
      if (found.isConnected) {
        transport.sendMessage({ from: id, to: 'a', term: 1, body: { type: 'timeoutNow' } });
        while (received.length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
      }
      await transport.close();
      return found;
    };
    try {
      expect(await connect('b', 'b')).toMatchObject({ isConnected: true });
      expect(received).toEqual(['b']);
      expect((await connect('c', 'b')).error).toMatch('the certificate is not for the member "c"');
      expect((await connect('b', 'b', 'other')).error).toMatch('the sender belongs to cluster "other"');
      expect(a.getMetricsCollector().collect()).toMatchObject({ messages_received: 1, frames_refused: 2 });
    } finally {
      await a.close();
    }
  });
});
