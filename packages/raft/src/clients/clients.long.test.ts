import { afterEach, describe, expect, it } from '@jest/globals';
import { createInprocNetwork, type FlightMessage } from '@signaldb/flight';
import { RaftError } from '../core/raft-error.ts';
import { commandBytesMax } from '../wire/command-codec.ts';
import { createClientService, serveRaftClients } from './client-service.ts';
import { connectRaftClient, type RaftClient, type RaftClientOptions } from './raft-client.ts';

type Propose = (command: Uint8Array) => Promise<string>;

const inproc = createInprocNetwork();
const clients: RaftClient[] = [];
const served: { close(): void }[] = [];
afterEach(async () => {
  for (const client of clients.splice(0)) await client.close();
  for (const member of served.splice(0)) member.close();
});

/** Serves a member, and counts the messages that its clients send. */
function serve(name: string, propose: Propose): { messages: number } {
  const counts = { messages: 0 };
  const { doExchange } = createClientService({ propose }, (text) => Buffer.from(text));
  async function* counted(messages: AsyncIterable<FlightMessage>): AsyncGenerator<FlightMessage> {
    for await (const message of messages) {
      counts.messages++;
      yield message;
    }
  }
  served.push(inproc.serve(name, { doExchange: (messages, context) => doExchange(counted(messages), context) }));
  return counts;
}

function connect(names: readonly string[], options: RaftClientOptions = {}): RaftClient {
  const client = connectRaftClient(
    names.map((name) => `inproc://${name}`),
    { inproc, ...options },
  );
  clients.push(client);
  return client;
}

const send = async (client: RaftClient, text: string) =>
  Buffer.from(await client.propose(Buffer.from(text))).toString();
const echo: Propose = async (command) => `done ${Buffer.from(command).toString()}`;

describe("a client's stream", () => {
  it('answers each command with its own result, in any order', async () => {
    const pending = new Map<string, (result: string) => void>();
    serve('a', (command) => new Promise((resolve) => pending.set(Buffer.from(command).toString(), resolve)));
    const client = connect(['a']);
    const results = ['x', 'y', ''].map((text) => send(client, text));
    while (pending.size < 3) await new Promise(setImmediate);
    for (const text of ['', 'y', 'x']) pending.get(text)!(`result of ${text}`);
    expect(await Promise.all(results)).toEqual(['result of x', 'result of y', 'result of ']);
  });

  it('has a few messages for many commands', async () => {
    const counts = serve('a', echo);
    const client = connect(['a']);
    const texts = Array.from({ length: 1000 }, (_, i) => `${i}`);
    expect(await Promise.all(texts.map((text) => send(client, text)))).toEqual(texts.map((text) => `done ${text}`));
    expect(counts.messages).toBeLessThan(10);
  });

  it('is not read further while too many of its commands are unanswered', async () => {
    const pending: (() => void)[] = [];
    serve('a', () => new Promise((resolve) => pending.push(() => resolve('ok'))));
    const client = connect(['a']);
    const all = Promise.all(Array.from({ length: 30_000 }, () => client.propose(Buffer.alloc(10))));
    while (pending.length < 10_000) await new Promise(setImmediate);
    for (let i = 0; i < 100; i++) await new Promise(setImmediate);
    expect(pending.length).toBe(10_000);
    const answering = setInterval(() => {
      for (const answer of pending.splice(0)) answer();
    });
    expect(await all).toHaveLength(30_000);
    clearInterval(answering);
  });

  it('passes on why a command failed', async () => {
    serve('a', async (command) => {
      if (command.length === 0) throw new RaftError('DISK_FULL', 'the disk is full');
      return 'ok';
    });
    const client = connect(['a']);
    await expect(send(client, '')).rejects.toMatchObject({ code: 'DISK_FULL', message: 'the disk is full' });
    expect(await send(client, 'x')).toBe('ok');
  });

  it("doesn't say that a command failed if only its result can't be encoded", async () => {
    const broken = createClientService({ propose: async () => 1 }, () => {
      throw new Error('no text');
    });
    served.push(inproc.serve('a', broken));
    await expect(send(connect(['a']), 'x')).rejects.toMatchObject({ code: 'TIMEOUT', message: 'no text' });
  });
});

describe('a client', () => {
  it('fails the commands of a lost member as unknown, and goes on with the next one', async () => {
    serve('a', () => new Promise(() => {}));
    serve('b', echo);
    const client = connect(['a', 'b']);
    const lost = send(client, 'x');
    const outcome = expect(lost).rejects.toMatchObject({ code: 'TIMEOUT' });
    await new Promise(setImmediate);
    served.shift()!.close();
    await outcome;
    expect(await send(client, 'y')).toBe('done y');
  });

  it("goes on with the next member if the first one can't be reached", async () => {
    serve('b', echo);
    const client = connect(['a', 'b']);
    await expect(send(client, 'x')).rejects.toMatchObject({ code: 'TIMEOUT' });
    expect(await send(client, 'y')).toBe('done y');
  });

  it.each([
    { what: 'certificate', location: 'grpc+tls://127.0.0.1:1', options: { tls: { cert: 'none', key: 'none' } } },
    { what: 'secret', location: 'grpc://127.0.0.1:1', options: { bearer: 'two\nlines' } },
  ])('fails the first command, too, if its $what is invalid', async ({ location, options }) => {
    const client = connectRaftClient([location], options);
    clients.push(client);
    for (const text of ['x', 'y']) await expect(send(client, text)).rejects.toMatchObject({ code: 'TIMEOUT' });
  });

  it('rejects commands while too many bytes are unanswered', async () => {
    const pending: ((result: string) => void)[] = [];
    serve('a', () => new Promise((resolve) => pending.push(resolve)));
    const client = connect(['a'], { unansweredBytesMax: 10 });
    const first = send(client, '123456789');
    await expect(send(client, '12')).rejects.toMatchObject({ code: 'OVERLOADED' });
    while (pending.length === 0) await new Promise(setImmediate);
    pending[0]!('ok');
    expect(await first).toBe('ok');
    const second = send(client, 'longer than the limit');
    while (pending.length === 1) await new Promise(setImmediate);
    pending[1]!('ok');
    expect(await second).toBe('ok');
  });

  it('rejects a command that no message can have, and goes on', async () => {
    serve('a', echo);
    const client = connect(['a']);
    await expect(client.propose(Buffer.alloc(commandBytesMax + 1))).rejects.toMatchObject({ code: 'TOO_LARGE' });
    expect(await send(client, 'x')).toBe('done x');
  });

  it('fails what is unanswered when it is closed, and everything after that', async () => {
    serve('a', () => new Promise(() => {}));
    const client = connect(['a']);
    const outcome = expect(send(client, 'x')).rejects.toMatchObject({ code: 'TIMEOUT' });
    await client.close();
    await outcome;
    await expect(send(client, 'y')).rejects.toMatchObject({ code: 'CLOSED' });
  });

  it.each([
    { locations: [], message: 'at least one location' },
    { locations: ['http://a:1'], message: 'http://a:1' },
  ])('rejects the locations $locations', ({ locations, message }) => {
    expect(() => connectRaftClient(locations)).toThrow(message);
  });
});

it('a message that is no list of commands ends its stream', async () => {
  async function* garbage(): AsyncGenerator<FlightMessage> {
    yield { appMetadata: Buffer.from([0x0a, 0x7f]) };
  }
  const answers = createClientService({ propose: echo }).doExchange(garbage(), {} as never);
  await expect(answers[Symbol.asyncIterator]().next()).rejects.toThrow("the commands can't be decoded");
});

it('clients reach a member over the network only with its secret', async () => {
  const encodeResult = (text: string) => Buffer.from(text);
  const listening = await serveRaftClients({ propose: echo }, 'grpc://127.0.0.1:0', { encodeResult, bearer: 'secret' });
  const known = connectRaftClient([listening.endpoint], { bearer: 'secret' });
  const unknown = connectRaftClient([listening.endpoint], { bearer: 'guess' });
  expect(await send(known, 'x')).toBe('done x');
  expect((await known.propose(Buffer.alloc(commandBytesMax))).length).toBe('done '.length + commandBytesMax);
  await expect(send(unknown, 'x')).rejects.toMatchObject({ code: 'INVALID' });
  for (const client of [known, unknown]) await client.close();
  await listening.close();
});
