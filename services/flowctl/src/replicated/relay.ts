import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

export interface RelayOptions {
  readonly host: string;
  readonly port: number;
  /** Returns where connections go now. Undefined if no node can accept them. */
  readonly target: () => { readonly host: string; readonly port: number } | undefined;
}

/** Forwards connections byte by byte, so that clients can connect to any node of the control plane. */
export interface Relay {
  readonly port: number;
  /** Closes all connections. Clients connect again and reach the new target. */
  reset(): void;
  close(): Promise<void>;
}

/**
 * Limits the number of connections, also if nodes forward a connection in a circle while they disagree about which one
 * serves the cluster.
 */
const connectionsMax = 2000;
const connectMsMax = 2000;

/** Listens on a port until it is closed. @throws if the port is in use */
export async function openRelay({ host, port, target }: RelayOptions): Promise<Relay> {
  const sockets = new Set<Socket>();
  const keep = (socket: Socket) => {
    sockets.add(socket);
    socket.setNoDelay(true).setKeepAlive(true, 30_000);
    socket.on('close', () => sockets.delete(socket));
    return socket;
  };
  const join = (from: Socket, to: Socket) => {
    from.pipe(to);
    from.on('error', () => to.destroy()).on('close', () => to.destroy());
  };
  const server: Server = createServer((client) => {
    const address = target();
    if (!address) return void client.destroy();
    const upstream = connect(address);
    upstream.setTimeout(connectMsMax, () => upstream.destroy());
    upstream.once('connect', () => upstream.setTimeout(0));
    join(keep(client), upstream);
    join(keep(upstream), client);
  });
  server.maxConnections = connectionsMax;
  const reset = () => {
    for (const socket of sockets) socket.destroy();
  };
  await once(server.listen({ host, port }), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    reset,
    async close() {
      const closed = new Promise((resolve) => server.close(resolve));
      reset();
      await closed;
    },
  };
}
