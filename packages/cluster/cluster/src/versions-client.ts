import { connectFlight, type FlightClient } from '@signaldb/flight';
import { callAction, currentVersions, type Versions, type VersionsRequest } from '@signaldb/protocol';
import type { ChannelOptions } from './control-plane-channel.ts';
import { limitDial } from './dial.ts';
import { clientStreamPool, clusterHeaders } from './pooled-streams.ts';

/** Calls `currentVersions`. Every query does, so it uses pooled streams, which the control plane's other calls don't. */
export class VersionsClient {
  readonly #options: Omit<ChannelOptions, 'address'>;
  #client: FlightClient | undefined;

  constructor(options: Omit<ChannelOptions, 'address'>) {
    this.#options = options;
  }

  /** Asks one node. After a failure it connects again, because the address may lead to another pod by then. */
  async ask(location: string, request: VersionsRequest): Promise<Versions | undefined> {
    const { tls, clusterKey, timeoutMs } = this.#options;
    if (this.#client?.location !== location) this.close();
    this.#client ??= connectFlight(location, {
      lanes: clientStreamPool('querier', clusterKey),
      onSocket: limitDial,
      ...(tls && { tls }),
    });
    const client = this.#client;
    try {
      const options = { timeoutMs, metadata: clusterHeaders(clusterKey) };
      return (await callAction(client, currentVersions, request, options))[0];
    } catch (error) {
      if (client === this.#client) this.close();
      throw error;
    }
  }

  /** Closes the connection, and cancels its calls. */
  close(): void {
    this.#client?.close().catch(() => {});
    this.#client = undefined;
  }
}
