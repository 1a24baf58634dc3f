import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from '@jest/globals';
import { addFlightService, createInprocNetwork } from '@signaldb/flight';
import { createGrpcServer, Status } from '@signaldb/grpc';
import type { ClusterState } from '@signaldb/protocol';
import { connectionFailure } from './connection-failure.ts';
import { createFlightClients, type FlightClients } from './flight-clients.ts';
import { exampleEntry } from './testing/fake-control-plane.ts';

let clients: FlightClients | undefined;
afterEach(() => clients?.close());

function setUp() {
  const inproc = createInprocNetwork();
  const listeners = new Set<(state: ClusterState) => void>();
  const membership = {
    onChange(listener: (state: ClusterState) => void) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
  clients = createFlightClients({ membership, inproc });
  for (const name of ['writer', 'other']) {
    inproc.serve(name, {
      async *listActions() {
        yield { type: name, description: '' };
      },
    });
  }
  const publish = (...locations: string[]) => {
    const services = locations.map((location) => exampleEntry(location, 'writer', { location }));
    for (const listener of listeners) listener({ revision: 1, services, logs: [] });
  };
  return { clients, publish, listeners };
}

async function actionOf(client: ReturnType<FlightClients['get']>): Promise<string | undefined> {
  for await (const { type } of client.listActions()) return type;
  return undefined;
}

describe('createFlightClients', () => {
  it('opens one client a location', async () => {
    const { clients } = setUp();
    const client = clients.get('inproc://writer');
    expect(clients.get('inproc://writer')).toBe(client);
    expect(clients.get('inproc://other')).not.toBe(client);
    expect(await actionOf(client)).toBe('writer');
  });

  it('closes a client when its location leaves the state', async () => {
    const { clients, publish } = setUp();
    publish('inproc://writer', 'inproc://other');
    const [gone, stays] = [clients.get('inproc://writer'), clients.get('inproc://other')];
    publish('inproc://other');
    await expect(actionOf(gone)).rejects.toMatchObject({ name: 'GrpcError' });
    expect(await actionOf(stays)).toBe('other');
    expect(await actionOf(clients.get('inproc://writer'))).toBe('writer');
  });

  it('fails the running and later calls of a service that has left with UNAVAILABLE', async () => {
    const { clients, publish } = setUp();
    const server = createGrpcServer();
    const called = Promise.withResolvers<void>();
    addFlightService(server, {
      async *listActions({ signal }) {
        called.resolve();
        await once(signal, 'abort');
        yield* [];
      },
    });
    const location = `grpc://127.0.0.1:${(await server.listen({ host: '127.0.0.1', port: 0 })).port}`;
    publish(location);
    const client = clients.get(location);
    const running = actionOf(client);
    await called.promise;
    publish();
    await expect(running).rejects.toMatchObject({ code: Status.UNAVAILABLE });
    expect(connectionFailure(await actionOf(client).catch((error) => error))).toBe('no connection');
    await server.close({ graceMs: 0 });
  });

  it('keeps a client of a location that the state didn’t have yet', async () => {
    const { clients, publish } = setUp();
    const early = clients.get('inproc://writer');
    publish('inproc://other');
    publish('inproc://other', 'inproc://writer');
    expect(clients.get('inproc://writer')).toBe(early);
    expect(await actionOf(early)).toBe('writer');
  });

  it('closes all, once, and gives none any more', async () => {
    const { clients, listeners } = setUp();
    const client = clients.get('inproc://writer');
    await Promise.all([clients.close(), clients.close()]);
    await expect(actionOf(client)).rejects.toMatchObject({ name: 'GrpcError' });
    expect(() => clients.get('inproc://writer')).toThrow(/closed/);
    expect(listeners.size).toBe(0);
  });

  it('accepts a certificate without the server’s name only from a runner that has the client’s own', async () => {
    const read = (name: string) => readFileSync(new URL(`../../../grpc/src/testdata/${name}`, import.meta.url));
    const pair = (name: string) => ({ cert: read(`${name}.crt`), key: read(`${name}.key`) });
    const server = createGrpcServer({ tls: pair('localhost') });
    addFlightService(server, {
      async *listActions() {
        yield { type: 'reached', description: '' };
      },
    });
    const location = `grpc+tls://127.0.0.1:${(await server.listen({ host: '127.0.0.1', port: 0 })).port}`;
    async function ask(role: string, own: string) {
      const onChange = (listener: (state: ClusterState) => void) => {
        listener({ revision: 1, services: [exampleEntry('id', role, { location })], logs: [] });
        return () => {};
      };
      clients = createFlightClients({
        membership: { onChange },
        tls: { ...pair(own), ca: read('localhost.crt'), serverName: 'unnamed.test' },
      });
      return actionOf(clients.get(location)).finally(() => clients?.close());
    }
    try {
      expect(await ask('runner', 'localhost')).toBe('reached');
      await expect(ask('runner', 'renewed')).rejects.toThrow("the runner's certificate lacks the name unnamed.test");
      await expect(ask('writer', 'localhost')).rejects.toThrow('altnames');
    } finally {
      await server.close({ graceMs: 0 });
    }
  });

  it('rejects what is no location', () => {
    expect(() => setUp().clients.get('writer:8816')).toThrow(TypeError);
  });
});
