import type { Member, Message } from '../core/messages.ts';

export interface PeerHealth {
  readonly endpoint: string;
  readonly isConnected: boolean;
  /** Why it isn't connected, if known. */
  readonly error?: string;
}

/** Counters since the start. */
export interface TransportMetrics {
  readonly messages_sent: number;
  readonly messages_received: number;
  /**
   * Messages that were never sent, because the peer was unreachable or slow for too long. Raft repeats what is needed.
   */
  readonly messages_dropped: number;
  /** Frames that were refused, because they were unreadable or came from unauthenticated senders or another cluster. */
  readonly frames_refused: number;
  readonly bytes_sent: number;
  readonly bytes_received: number;
}

/** The identity of this member. */
export interface OwnIdentity {
  readonly clusterId: string;
  readonly id: string;
}

/** Sends messages between members. It may lose, duplicate, delay and reorder them. */
export interface RaftTransport {
  /** The address at which it listens after `start`, if it is known before. */
  readonly endpoint?: string;
  /** Starts to receive messages. @returns the address for other members */
  start(own: OwnIdentity): Promise<{ readonly endpoint: string }>;
  /** Never waits. If a message can't be sent, it is dropped. */
  sendMessage(message: Message): void;
  /**
   * Sets the handlers for incoming messages, and for peers to which messages may have been lost. Called once, before
   * `start`.
   */
  receiveMessage(handler: (message: Message) => void, onUnreachable?: (peer: string) => void): void;
  /** Sets the handler for members that ask to be added to the cluster. It returns the members. Called once, before `start`. */
  receiveJoin(handler: (member: Member) => Promise<readonly Member[]>): void;
  /** Asks a peer to have `own` added to the cluster. With an empty endpoint, it only asks for the members. @returns the members */
  requestJoin(peer: Member, own: Member): Promise<readonly Member[]>;
  /** Keeps a connection to a peer until `disconnectFromPeer`. Does nothing if there is already one to that endpoint. */
  connectToPeer(id: string, endpoint: string): void;
  disconnectFromPeer(id: string): Promise<void>;
  getHealthStatus(): ReadonlyMap<string, PeerHealth>;
  getMetricsCollector(): { collect(): TransportMetrics };
  /** May be called twice. */
  close(): Promise<void>;
}
