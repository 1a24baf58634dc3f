import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { addFlightService, connectFlight } from '@signaldb/flight';
import { createGrpcServer } from '@signaldb/grpc';
import { emptyClusterState, type ServiceEntry } from '@signaldb/protocol';
import { dialTimeoutCode, limitDial, lookupIn, ping } from './dial.ts';

let server: Server;
let port: number;
beforeAll(async () => {
  server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  ({ port } = server.address() as AddressInfo);
});
afterAll(() => void server.close());

describe('limitDial', () => {
  it('ends a socket that is never connected', async () => {
    const socket = connect({ host: 'localhost', port, lookup() {} });
    limitDial(socket, '127.0.0.1', 1);
    expect(await once(socket, 'error')).toMatchObject([{ code: dialTimeoutCode }]);
  });

  it('counts neither the time to resolve a name nor the time in which the server says nothing', async () => {
    const late = () => sleep(20, [{ address: '127.0.0.1', family: 4 }]);
    const socket = connect({ host: 'localhost', port, lookup: (_, __, done) => late().then((all) => done(null, all)) });
    limitDial(socket, 'localhost', 5);
    await once(socket, 'connect');
    await sleep(20);
    expect(socket.destroyed).toBe(false);
    socket.destroy();
  });
});

describe('a service with a registered IP address', () => {
  it('is reached at that of its newest registration, without DNS, until it closes', async () => {
    const flight = createGrpcServer();
    addFlightService(flight, {});
    const location = `grpc://writer.invalid:${(await flight.listen({ host: '127.0.0.1', port: 0 })).port}`;
    const entry = (epoch: number, ip: string) => ({ location, epoch, metadata: { ip } }) as unknown as ServiceEntry;
    const services = [entry(1, '::1'), entry(3, '127.0.0.1'), entry(2, '::1')];
    const client = connectFlight(location, { lookup: lookupIn(() => ({ ...emptyClusterState, services })) });
    await ping(client);
    await flight.close();
    await expect(ping(client)).rejects.toThrow('UNAVAILABLE');
    await client.close();
  });
});
