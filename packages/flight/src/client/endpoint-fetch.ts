import { GrpcError, Status } from '@signaldb/grpc';
import { asGrpcError, cancelled } from '../call-failure.ts';
import type { CallOptions, FlightClient } from '../client.ts';
import type { FlightEndpoint } from '../flight-info.ts';
import type { FlightMessage } from '../flight-message.ts';
import { failedBy } from '../stream/ended-by.ts';
import { messageBytes } from '../stream/message-bytes.ts';
import type { KeptEndpoint } from './kept-endpoint.ts';

export interface EndpointFetchOptions {
  /** The location of the service that returned the endpoint. */
  readonly homeLocation: string;
  /** Throws if the location is invalid or can't be reached from here. */
  readonly clientAt: (location: string) => FlightClient;
  /** Returns the options for a call that starts now. */
  readonly callOptions: () => CallOptions;
  /** The number of bytes that may wait here, in addition to one message. */
  readonly bufferBytesMax: number;
  /** Aborting it ends the fetch. */
  readonly signal: AbortSignal;
  /** Called when a message is available or the fetch has ended; with the error if it failed. */
  readonly onChange: (failure?: { readonly error: unknown }) => void;
}

/** Fetches one endpoint. Reads ahead up to a limit, after which flow control slows the server. */
export class EndpointFetch {
  readonly #options: EndpointFetchOptions;
  readonly #items: { readonly message: FlightMessage; readonly bytes: number }[] = [];
  #bytes = 0;
  #room: PromiseWithResolvers<void> | undefined;
  #over = false;

  constructor(kept: KeptEndpoint, options: EndpointFetchOptions) {
    this.#options = options;
    this.#run(kept).then(
      () => {
        this.#over = true;
        options.onChange();
      },
      (error) => options.onChange({ error }),
    );
  }

  /** Whether all messages were taken. */
  get over(): boolean {
    return this.#over && this.#items.length === 0;
  }

  take(): FlightMessage | undefined {
    const item = this.#items.shift();
    if (!item) return undefined;
    this.#bytes -= item.bytes;
    if (this.#bytes <= this.#options.bufferBytesMax) this.#room?.resolve();
    return item.message;
  }

  /** Tries the locations in order until one of them answers, and then reads from that one. */
  async #run(kept: KeptEndpoint): Promise<void> {
    const endpoint = await kept.take();
    const locations = endpoint.locations.length > 0 ? endpoint.locations : [this.#options.homeLocation];
    const failures: { location: string; error: GrpcError }[] = [];
    for (const location of locations) {
      try {
        await this.#readFrom(location, endpoint);
        return;
      } catch (thrown) {
        const error =
          thrown instanceof TypeError ? new GrpcError(Status.UNAVAILABLE, thrown.message) : asGrpcError(thrown);
        if (this.#began || this.#options.signal.aborted || error.code === Status.DEADLINE_EXCEEDED) throw error;
        failures.push({ location, error });
      }
    }
    throw failures.length === 1 ? failures[0]!.error : noLocation(failures);
  }

  #began = false;

  async #readFrom(location: string, { ticket }: FlightEndpoint): Promise<void> {
    const { clientAt, callOptions, signal } = this.#options;
    if (signal.aborted) throw cancelled();
    for await (const message of clientAt(location).doGet(ticket, { ...callOptions(), signal })) {
      this.#began = true;
      const bytes = messageBytes(message);
      this.#items.push({ message, bytes });
      this.#bytes += bytes;
      this.#options.onChange();
      while (this.#bytes > this.#options.bufferBytesMax) {
        this.#room = Promise.withResolvers();
        await failedBy(signal, this.#room.promise);
        this.#room = undefined;
      }
    }
  }
}

function noLocation(failures: readonly { location: string; error: GrpcError }[]): GrpcError {
  const all = failures.map(({ location, error }) => `${location}: ${error.message}`).join('; ');
  const { code, metadata } = failures.at(-1)!.error;
  return new GrpcError(code, `none of the endpoint's locations could be fetched (${all})`, metadata);
}
