import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { connectFlight, type FlightClient, type FlightMessage, fetchFlight } from '@signaldb/flight';
import { type GrpcError, Status } from '@signaldb/grpc';
import type { Random } from '../../../packages/flight/src/testing/mutate.ts';
import { BatchCounter, numberedBatch } from './numbered-batch.ts';

/** The addresses of the server under stress. */
export interface Stressed {
  readonly port: number;
  /** The port whose connections are closed by age. */
  readonly ageingPort: number;
}

/** Puts the server under stress and describes what was done. Throws if anything didn't go as expected. */
export type Scenario = (server: Stressed, random: Random) => Promise<string>;

const locationOf = (port: number): string => `grpc://127.0.0.1:${port}`;

async function withClient<T>(port: number, work: (client: FlightClient) => Promise<T>): Promise<T> {
  const client = connectFlight(locationOf(port));
  try {
    return await work(client);
  } finally {
    await client.close();
  }
}

function expectEqual(what: string, found: unknown, expected: unknown): void {
  if (found !== expected) throw new Error(`${what}: ${found} instead of ${expected}`);
}

/** Sends and receives more than sockets can hold, in three calls at once. */
async function bulk(client: FlightClient, batches: number, bytes: number): Promise<void> {
  async function* messages(): AsyncGenerator<FlightMessage> {
    for (let i = 0; i < batches; i++) yield { batch: numberedBatch(i, bytes) };
  }
  const receive = async (call: string, answers: AsyncIterable<FlightMessage>) => {
    const counter = new BatchCounter(bytes);
    for await (const { batch } of answers) if (batch) counter.take(batch);
    expectEqual(`batches of ${call}`, counter.count, batches);
  };
  const put = async () => {
    for await (const taken of client.doPut(messages())) expectEqual('batches of DoPut', String(taken), String(batches));
  };
  const ticket = Buffer.from(JSON.stringify({ batches, bytes }));
  await Promise.all([
    receive('DoExchange', client.doExchange(messages())),
    receive('DoGet', client.doGet(ticket)),
    put(),
  ]);
}

/** Many calls that end at the same time, some of them because the client leaves. Each has to be served exactly once. */
async function shortCalls(client: FlightClient, calls: number, together: number): Promise<void> {
  let next = 0;
  let named = 0;
  const kinds = [
    async (i: number) => {
      named++;
      for await (const _ of client.doAction({ type: 'once', body: Buffer.from(String(i)) }));
    },
    async () => void (await client.getSchema({ path: ['any'] })),
    async () => {
      async function* messages(): AsyncGenerator<FlightMessage> {
        yield { batch: numberedBatch(0, 8) };
      }
      for await (const _ of client.doPut(messages())) break;
    },
    async () => {
      for await (const _ of client.doGet(Buffer.from('{"batches":20,"bytes":80000}'))) break;
    },
  ];
  const caller = async () => {
    while (next < calls) {
      const i = next++;
      await kinds[i % kinds.length]!(i);
    }
  };
  await Promise.all(Array.from({ length: together }, caller));
  for await (const answer of client.doAction({ type: 'forget', body: Buffer.alloc(0) })) {
    const times = JSON.parse(String(answer)) as number[];
    expectEqual('calls served', times.length, named);
    expectEqual('calls served more than once', times.filter((count) => count > 1).length, 0);
  }
}

/** A server that accepts connections and handles them as the test says. */
async function listen(onSocket: (socket: Socket) => void): Promise<{ port: number; close(): void }> {
  const sockets = new Set<Socket>();
  const server: Server = createServer((socket) => {
    sockets.add(socket.on('error', () => {}));
    onSocket(socket);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as { port: number }).port,
    close() {
      for (const socket of sockets) socket.destroy();
      server.close();
    },
  };
}

async function expectUnavailable(what: string, call: Promise<unknown>): Promise<void> {
  const code = await call.then(
    () => 'a response',
    (error: GrpcError) => error.code,
  );
  expectEqual(`status of a call to ${what}`, code, Status.UNAVAILABLE);
}

/** If a server never answers, the client gives up and tries the next location. */
async function neverSpeaks({ port }: Stressed): Promise<void> {
  const silent = await listen(() => {});
  // A server that is only busy has more time.
  const dial = (location: string) =>
    connectFlight(location, location === locationOf(silent.port) ? { connectTimeoutMs: 300 } : {});
  const client = dial(locationOf(silent.port));
  try {
    await expectUnavailable('a silent server', client.getSchema({ path: ['any'] }));
    const ticket = Buffer.from('{"batches":3,"bytes":800}');
    const endpoints = [{ ticket, locations: [locationOf(silent.port), locationOf(port)] }];
    const counter = new BatchCounter(800);
    const info = { endpoints, totalRecords: -1, totalBytes: -1, ordered: false };
    for await (const { batch } of fetchFlight(client, info, { connect: dial })) if (batch) counter.take(batch);
    expectEqual('batches from the second location', counter.count, 3);
  } finally {
    await client.close();
    silent.close();
  }
}

/** If a connection stops transferring data without being closed, its calls end. */
async function fallsSilent({ port }: Stressed): Promise<void> {
  const ends: Socket[] = [];
  const wire = await listen((near) => {
    const far = connect(port, '127.0.0.1').on('error', () => {});
    near.pipe(far).pipe(near);
    ends.push(near, far);
  });
  const client = connectFlight(locationOf(wire.port), { keepAliveMs: 2000 });
  try {
    const answers = client.doGet(Buffer.from('{"batches":2000,"bytes":80000}'))[Symbol.asyncIterator]();
    await answers.next();
    for (const end of ends) end.unpipe().pause();
    const rest = (async () => {
      while (!(await answers.next()).done);
    })();
    await expectUnavailable('a server that fell silent', rest);
  } finally {
    await client.close();
    for (const end of ends) end.destroy();
    wire.close();
  }
}

/** Clients that connect or begin a call and then send nothing don't delay others. */
async function besideSilentClients({ port }: Stressed): Promise<void> {
  const silent = Array.from({ length: 50 }, () => connect(port, '127.0.0.1').on('error', () => {}));
  const unread = connectFlight(locationOf(port));
  const calls = Array.from({ length: 20 }, () =>
    unread.doGet(Buffer.from('{"batches":500,"bytes":80000}'))[Symbol.asyncIterator](),
  );
  try {
    await Promise.all(calls.map((call) => call.next()));
    await withClient(port, (client) => shortCalls(client, 200, 10));
  } finally {
    for (const socket of silent) socket.destroy();
    await unread.close();
  }
}

/** The scenarios, which run one after another in each round. */
export const scenarios: Readonly<Record<string, Scenario>> = {
  async 'bulk both ways'({ port }, random) {
    const [batches, bytes] = [60 + random(60), 8 * (1000 + random(50_000))];
    await withClient(port, (client) => bulk(client, batches, bytes));
    return `${batches} batches of ${bytes} bytes by DoExchange, DoGet and DoPut at once`;
  },
  async 'short calls'({ port }, random) {
    const [calls, together] = [2000 + random(2000), 1 + random(100)];
    await withClient(port, (client) => shortCalls(client, calls, together));
    return `${calls} calls, ${together} at once`;
  },
  async 'GOAWAY under load'({ ageingPort }, random) {
    const [calls, together, batches] = [1000 + random(1000), 1 + random(50), 20 + random(40)];
    await Promise.all([
      withClient(ageingPort, (client) => shortCalls(client, calls, together)),
      withClient(ageingPort, (client) => bulk(client, batches, 200_000)),
    ]);
    return `${calls} calls, ${together} at once, beside ${batches} batches each way`;
  },
  async 'silent peers'(server) {
    await neverSpeaks(server);
    await fallsSilent(server);
    await besideSilentClients(server);
    return 'a server that never speaks, one that falls silent, 50 silent clients and 20 unread calls';
  },
};
