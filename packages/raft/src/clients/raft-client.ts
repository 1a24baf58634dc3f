import {
  type ConnectOptions,
  connectFlight,
  type FlightClient,
  type FlightMessage,
  parseLocation,
} from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { ClientAnswers } from '@signaldb/proto/raft/raft';
import { RaftError, type RaftErrorCode } from '../core/raft-error.ts';
import { checkSize } from '../wire/command-codec.ts';
import { Parts } from '../wire/parts.ts';

export interface RaftClientOptions extends ConnectOptions {
  /** The size of the commands that may be unanswered. Beyond it, `propose` refuses new ones. Default 64 MiB. */
  readonly unansweredBytesMax?: number;
}

/** Sends commands to a cluster. */
export interface RaftClient {
  /**
   * Replicates a command. @returns the encoded result of the state machine @throws RaftError TIMEOUT if the outcome is unknown, TOO_LARGE,
   * OVERLOADED, DISK_FULL, CLOSED; INVALID if the member doesn't accept this client
   */
  propose(command: Uint8Array): Promise<Uint8Array>;
  /** Closes the connection. Commands without an answer fail, but may still take effect. */
  close(): Promise<void>;
}

/**
 * Creates a client for members that serve `createClientService`. It connects to one of them and sends all commands on one long stream,
 * several at once if there are many. If the stream breaks, its unanswered commands fail with TIMEOUT, and later ones go to the next member.
 * @param locations one or more members, such as `grpc://host:port`. Any member accepts commands, and the leader answers soonest
 * @throws TypeError for an invalid location
 */
export function connectRaftClient(locations: readonly string[], options: RaftClientOptions = {}): RaftClient {
  if (locations.length === 0) throw new RaftError('INVALID', 'there must be at least one location');
  for (const location of locations) parseLocation(location);
  const { unansweredBytesMax = 64 * 2 ** 20, ...connect } = options;
  let attempts = 0;
  let stream: CommandStream | undefined;
  let isClosed = false;

  function open(): CommandStream {
    const location = locations[attempts++ % locations.length]!;
    return new CommandStream(connectFlight(location, { connectTimeoutMs: 2000, keepAliveMs: 5000, ...connect }));
  }

  return {
    async propose(command) {
      if (isClosed) throw new RaftError('CLOSED', 'the client was closed');
      checkSize(command);
      if (!stream || stream.hasEnded) stream = open();
      if (stream.unansweredBytes > 0 && stream.unansweredBytes + command.length > unansweredBytesMax)
        throw new RaftError('OVERLOADED', `${stream.unansweredBytes} bytes of commands are unanswered`);
      return stream.propose(command);
    },
    async close() {
      isClosed = true;
      await stream?.close();
    },
  };
}

/** A member ends a stream with these before it has read a command. */
const refusals: ReadonlySet<number> = new Set([Status.UNAUTHENTICATED, Status.PERMISSION_DENIED, Status.UNIMPLEMENTED]);

/** A message contains about this many bytes of commands at most. */
const messageBytesMax = 2 ** 20;

interface Unanswered {
  readonly bytes: number;
  readonly answered: PromiseWithResolvers<Uint8Array>;
}

/** One stream to one member. */
class CommandStream {
  readonly #client: FlightClient;
  readonly #unanswered = new Map<number, Unanswered>();
  readonly #running: Promise<void>;
  unansweredBytes = 0;
  hasEnded = false;
  #last = 0;
  #unsent: Uint8Array[] = [];
  #wake = Promise.withResolvers<void>();

  constructor(client: FlightClient) {
    this.#client = client;
    this.#running = this.#run();
  }

  propose(command: Uint8Array): Promise<Uint8Array> {
    const answered = Promise.withResolvers<Uint8Array>();
    this.#unanswered.set(++this.#last, { bytes: command.length, answered });
    this.unansweredBytes += command.length;
    this.#unsent.push(command);
    this.#wake.resolve();
    return answered.promise;
  }

  async close(): Promise<void> {
    this.#end('the client was closed');
    await this.#client.close();
    await this.#running;
  }

  async #run(): Promise<void> {
    // An invalid header or certificate makes `doExchange` throw at once. The command that needs the stream has to be here by then.
    await undefined;
    try {
      for await (const { appMetadata } of this.#client.doExchange(this.#messages()))
        if (appMetadata) this.#answer(appMetadata);
      this.#end('the member has ended the stream');
    } catch (error) {
      const isRefused = error instanceof GrpcError && refusals.has(error.code);
      this.#end((error as Error).message, isRefused ? 'INVALID' : 'TIMEOUT');
    }
    await this.#client.close();
  }

  async *#messages(): AsyncGenerator<FlightMessage> {
    while (!this.hasEnded) {
      if (this.#unsent.length > 0) yield { appMetadata: this.#take() };
      else {
        this.#wake = Promise.withResolvers();
        await this.#wake.promise;
      }
    }
  }

  /** Encodes the next commands as `ClientCommands`. */
  #take(): Uint8Array {
    const message = new Parts();
    let count = 0;
    for (const command of this.#unsent) {
      if (count > 0 && message.length + command.length > messageBytesMax) break;
      message.field(1, command);
      count++;
    }
    this.#unsent = this.#unsent.slice(count);
    return message.join();
  }

  #answer(message: Uint8Array): void {
    for (const { number, result, errorCode, errorMessage } of ClientAnswers.decode(message).answers) {
      const command = this.#unanswered.get(Number(number));
      if (!command) continue;
      this.#unanswered.delete(Number(number));
      this.unansweredBytes -= command.bytes;
      if (errorCode === '') command.answered.resolve(result);
      else command.answered.reject(new RaftError(errorCode as RaftErrorCode, errorMessage));
    }
  }

  #end(why: string, code: RaftErrorCode = 'TIMEOUT'): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.#wake.resolve();
    const message =
      code === 'TIMEOUT' ? `the command may still take effect: ${why}` : `the command was rejected: ${why}`;
    for (const { answered } of this.#unanswered.values()) answered.reject(new RaftError(code, message));
    this.#unanswered.clear();
  }
}
