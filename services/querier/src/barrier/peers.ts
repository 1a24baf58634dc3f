import {
  type ControlPlane,
  type FlightClients,
  type JoinedService,
  type Membership,
  WriterCopies,
} from '@signaldb/cluster';
import type { FlightClient } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import { emptyClusterState } from '@signaldb/protocol';
import { orAfter } from '@signaldb/runtime/async';
import type { KnownState } from './ask-logs.ts';

/** If the control plane takes longer than this, a query continues with the last known state. */
const stateWaitMsMax = 1000;

/**
 * The other services of the cluster. Empty until this querier has joined the cluster, which happens when it accepts
 * queries.
 */
export class Peers {
  /** What the writers have of the object store. */
  readonly copies = new WriterCopies(() =>
    (this.#membership?.services('writer') ?? []).map(({ location }) => this.get(location)),
  );
  #membership: Membership | undefined;
  #clients: FlightClients | undefined;
  #controlPlane: Pick<ControlPlane, 'currentState'> | undefined;

  join(
    { membership, clients }: Pick<JoinedService, 'membership' | 'clients'>,
    controlPlane: Pick<ControlPlane, 'currentState'>,
  ): void {
    this.#membership = membership;
    this.#clients = clients;
    this.#controlPlane = controlPlane;
  }

  /**
   * The current state of the cluster, read from the control plane. The watched state may be older and lack an acceptor
   * that already accepts writes. If the control plane can't be reached, the last known state is returned. While it is
   * down, no acceptor can start to accept writes. If only this querier is cut off, the acceptors say whether the cluster
   * has changed.
   */
  async currentState(): Promise<KnownState> {
    const membership = this.#membership;
    // A router may know of this querier before the querier has received its first state.
    if (membership?.state.revision === 0) await orAfter(membership.ready, stateWaitMsMax);
    const known = membership?.state ?? emptyClusterState;
    if (!membership?.registered || known.revision === 0) return { state: known, isCurrent: false };
    const current = this.#controlPlane!.currentState(known).catch(() => undefined);
    const state = await orAfter(current, stateWaitMsMax);
    // A newer state may have been received in the meantime.
    return state ? { state, isCurrent: true } : { state: membership.state, isCurrent: false };
  }

  /** The client for a location. */
  get(location: string): FlightClient {
    if (this.#clients === undefined)
      throw new GrpcError(Status.UNAVAILABLE, 'this querier has not joined the cluster yet');
    return this.#clients.get(location);
  }
}
