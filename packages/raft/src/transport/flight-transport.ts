import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import {
  addFlightService,
  type CallContext,
  type ClientTls,
  type ConnectOptions,
  connectFlight,
  type FlightActionType,
  type FlightMessage,
  type FlightService,
  type InprocNetwork,
  parseLocation,
  secretsEqual,
} from '@signaldb/flight';
import { GrpcError, type GrpcServer, Status } from '@signaldb/grpc';
import { Join, Membership } from '@signaldb/proto/raft/raft';
import type { Member, Message } from '../core/messages.ts';
import { RaftError } from '../core/raft-error.ts';
import { acceptsCompression } from './frame-compression.ts';
import { FrameReader } from './frame-reader.ts';
import { listenAt } from './listen.ts';
import { PeerStream } from './peer-stream.ts';
import type { OwnIdentity, PeerHealth, RaftTransport, TransportMetrics } from './raft-transport.ts';

export interface ArrowFlightTransportOptions {
  /**
   * This member's certificate and the authorities of the others' certificates, PEM. Needed for endpoints `grpc+tls://`.
   */
  readonly tls?: {
    readonly cert: Uint8Array | string;
    readonly key: Uint8Array | string;
    readonly ca?: Uint8Array | string | undefined;
  };
  /** The endpoint of a member that may have moved since it was added. Default: the one with which it was added. */
  readonly endpointOf?: (id: string) => string | undefined;
  /** The host name or IP address in the certificate of a member. Default: the member's id, without a port. */
  readonly certificateName?: (id: string) => string;
  /** A secret that all members know. Without it and without TLS, anyone who can connect to the port can take part. */
  readonly bearer?: string;
  /** A server to use, which the caller opens and closes. By default, the transport creates one. */
  readonly server?: GrpcServer;
  /** Needed for endpoints `inproc://name`. */
  readonly inproc?: InprocNetwork;
  /** The number of bytes that may wait for one peer: in small messages, and in large ones. Default 64 MiB each. */
  readonly waitingBytesMax?: number;
  /** The greatest size of a message, which is usually a snapshot. Default 1 GiB. */
  readonly messageBytesMax?: number;
  /** Compresses frames of 1 KiB and more, for each peer that can read them. Default `none`. */
  readonly compression?: 'none' | 'zstd';
  /** What this member's state machine can apply. The action `raft_features` returns it. */
  readonly features?: readonly string[];
}

/** An action that accepts a single frame, for peers without streams. */
const raftMessageAction = 'raft_message';
/** An action with which a new member asks to be added to the cluster. */
const raftJoinAction = 'raft_join';
/** An action with one result for each of the member's features. */
const raftFeaturesAction = 'raft_features';
/** How long a member waits for the answer. It asks again afterwards. */
const joinMsMax = 10_000;

/**
 * Creates a transport over Arrow Flight. Each peer has one long DoExchange stream. The action `raft_message` is an
 * alternative.
 * @param endpoint the address of this member: `grpc://host:port`, `grpc+tls://host:port` (mutual TLS: the certificate
 * must name the member), or
 * `inproc://name`. Port 0 means any free port. `host:port` alone has TLS if the options have certificates.
 */
export function createArrowFlightTransport(endpoint: string, options: ArrowFlightTransportOptions = {}): RaftTransport {
  const { compression = 'none', tls } = options;
  if (compression !== 'none' && compression !== 'zstd')
    throw new RaftError('INVALID', `the compression "${compression}" is unknown; use "zstd" or "none"`);
  const scheme = endpoint.includes('://') ? '' : `${tls ? 'grpc+tls' : 'grpc'}://`;
  return new ArrowFlightTransport(scheme + endpoint, options);
}

class ArrowFlightTransport implements RaftTransport {
  readonly endpoint: string;
  readonly #options: ArrowFlightTransportOptions;
  readonly #peers = new Map<string, PeerStream>();
  readonly #counts = { sent: 0, received: 0, dropped: 0, refused: 0, bytesSent: 0, bytesReceived: 0 };
  #own: OwnIdentity | undefined;
  #handler: (message: Message) => void = () => {};
  #onUnreachable: (peer: string) => void = () => {};
  #onJoin: (member: Member) => Promise<readonly Member[]> = () =>
    Promise.reject(new RaftError('CLOSED', 'the member is starting'));
  #stopListening: () => Promise<void> = async () => {};
  #isClosed = false;

  constructor(endpoint: string, options: ArrowFlightTransportOptions) {
    this.endpoint = endpoint;
    this.#options = options;
  }

  async start(own: OwnIdentity): Promise<{ readonly endpoint: string }> {
    this.#own = own;
    const { server, inproc } = this.#options;
    const location = parseLocation(this.endpoint);
    if (server) {
      addFlightService(server, this.#service);
      return { endpoint: this.endpoint };
    }
    if (location.transport === 'inproc') {
      if (!inproc) throw new RaftError('INVALID', `the endpoint ${this.endpoint} needs the option "inproc"`);
      const served = inproc.serve(location.name, this.#service);
      this.#stopListening = async () => served.close();
      return { endpoint: this.endpoint };
    }
    const { tls } = this.#options;
    const mutual = tls && { ...(tls as object), requestCert: true, rejectUnauthorized: true };
    const listening = await listenAt(this.endpoint, this.#service, mutual);
    this.#stopListening = listening.close;
    return { endpoint: listening.endpoint };
  }

  readonly #service: Partial<FlightService> = {
    doExchange: (messages, context) => this.#receive(messages, context),
    doAction: ({ type, body }, context) => this.#receiveOne(type, body, context),
    listActions: (context) => this.#listActions(context),
  };

  async *#listActions(context: CallContext): AsyncGenerator<FlightActionType> {
    this.#checkSecret(context);
    yield { type: raftMessageAction, description: 'Delivers Raft messages: a signaldb.raft.Frame' };
    yield { type: raftJoinAction, description: 'Adds a member to the cluster: a signaldb.raft.Join' };
    if (this.#options.features) yield { type: raftFeaturesAction, description: 'Lists what the member can apply' };
  }

  async *#receive(messages: AsyncIterable<FlightMessage>, context: CallContext): AsyncGenerator<FlightMessage> {
    const reader = this.#reader();
    let isAccepted = false;
    let answer = 'ok';
    for await (const { descriptor, appMetadata } of messages) {
      if (descriptor?.path?.[1] === 'zstd') answer = acceptsCompression;
      if (!appMetadata) continue;
      this.#read(reader, appMetadata, context);
      if (!isAccepted) yield { appMetadata: Buffer.from(answer) };
      isAccepted = true;
    }
  }

  async *#receiveOne(type: string, body: Uint8Array, context: CallContext): AsyncGenerator<Uint8Array> {
    if (type === raftJoinAction) yield this.#join(body, context);
    else if (type === raftMessageAction) this.#read(this.#reader(), body, context);
    else if (type === raftFeaturesAction && this.#options.features) {
      this.#checkSecret(context);
      for (const feature of this.#options.features) yield Buffer.from(feature);
    } else {
      this.#checkSecret(context);
      throw new GrpcError(
        Status.UNIMPLEMENTED,
        `unknown action "${type}"; this service has "${raftMessageAction}" and "${raftJoinAction}"`,
      );
    }
  }

  async #join(body: Uint8Array, context: CallContext): Promise<Uint8Array> {
    const { clusterId, member } = decodeJoin(body);
    const own = this.#own!.clusterId;
    if (!member?.id || clusterId !== own) {
      this.#counts.refused++;
      const why = clusterId === own ? 'the id is missing' : `the caller belongs to cluster "${clusterId}"`;
      throw new GrpcError(Status.INVALID_ARGUMENT, why);
    }
    this.#admit(member.id, context);
    try {
      return encodeMembers(await this.#onJoin({ id: member.id, endpoint: member.endpoint }));
    } catch (error) {
      throw error instanceof RaftError ? new GrpcError(Status.UNAVAILABLE, error.message) : error;
    }
  }

  #reader(): FrameReader {
    return new FrameReader(this.#own!, this.#options.messageBytesMax ?? 2 ** 30);
  }

  #read(reader: FrameReader, frame: Uint8Array, context: CallContext): void {
    try {
      const isFirst = reader.from === undefined;
      const messages = reader.read(frame);
      if (isFirst) this.#admit(reader.from!, context);
      this.#counts.bytesReceived += frame.length;
      this.#counts.received += messages.length;
      for (const message of messages) this.#handler(message);
    } catch (error) {
      this.#counts.refused++;
      if (error instanceof RaftError) throw new GrpcError(Status.INVALID_ARGUMENT, error.message);
      throw error;
    }
  }

  #checkSecret({ metadata }: CallContext): void {
    const { bearer } = this.#options;
    const token = String(metadata.get('authorization') ?? '').replace(/^Bearer /i, '');
    if (bearer !== undefined && !secretsEqual(token, bearer))
      throw new GrpcError(Status.UNAUTHENTICATED, 'the caller does not know the secret of the cluster');
  }

  /** @throws GrpcError if the caller isn't the member that it claims to be */
  #admit(from: string, context: CallContext): void {
    this.#checkSecret(context);
    if (this.#options.tls && !isFor(context.peerCertificate, this.#certificateName(from)))
      throw new GrpcError(Status.PERMISSION_DENIED, `the certificate is not for the member "${from}"`);
  }

  receiveMessage(handler: (message: Message) => void, onUnreachable: (peer: string) => void = () => {}): void {
    this.#handler = handler;
    this.#onUnreachable = onUnreachable;
  }

  receiveJoin(handler: (member: Member) => Promise<readonly Member[]>): void {
    this.#onJoin = handler;
  }

  async requestJoin(peer: Member, own: Member): Promise<readonly Member[]> {
    const client = connectFlight(peer.endpoint, this.#clientOptions(peer.id));
    try {
      const body = Join.encode({ clusterId: this.#own!.clusterId, member: { ...own, isLearner: false } }).finish();
      const answers = client.doAction({ type: raftJoinAction, body }, { timeoutMs: joinMsMax });
      for await (const answer of answers) return Membership.decode(answer).members;
      throw new RaftError('INVALID', `"${peer.id}" answered without the members of its cluster`);
    } finally {
      await client.close();
    }
  }

  sendMessage(message: Message): void {
    const peer = this.#peers.get(message.to);
    if (peer) peer.send(message);
    else this.#counts.dropped++;
  }

  connectToPeer(id: string, addedAs: string): void {
    const endpoint = this.#options.endpointOf?.(id) ?? addedAs;
    const known = this.#peers.get(id);
    if (known?.health.endpoint === endpoint || this.#isClosed) return;
    void known?.close();
    const peer = new PeerStream({
      own: this.#own!,
      id,
      endpoint,
      client: connectFlight(endpoint, this.#clientOptions(id)),
      waitingBytesMax: this.#options.waitingBytesMax ?? 64 * 2 ** 20,
      wantsCompression: this.#options.compression === 'zstd',
      onSent: (messages, bytes) => {
        this.#counts.sent += messages;
        this.#counts.bytesSent += bytes;
      },
      onDropped: (messages) => {
        this.#counts.dropped += messages;
      },
      onBroken: () => this.#onUnreachable(id),
    });
    this.#peers.set(id, peer);
  }

  #certificateName(id: string): string {
    return (
      this.#options.certificateName?.(id) ??
      id.replace(/^\[?(.+?)\]?:\d+$/, (whole, host) => (isIP(whole) ? whole : host))
    );
  }

  #clientOptions(peer: string): ConnectOptions {
    const { tls, bearer, inproc } = this.#options;
    return {
      connectTimeoutMs: 2000,
      keepAliveMs: 5000,
      ...(tls && { tls: clientTls(tls, this.#certificateName(peer)) }),
      ...(bearer !== undefined && { bearer }),
      ...(inproc && { inproc }),
    };
  }

  async disconnectFromPeer(id: string): Promise<void> {
    const peer = this.#peers.get(id);
    this.#peers.delete(id);
    await peer?.close();
  }

  getHealthStatus(): ReadonlyMap<string, PeerHealth> {
    return new Map([...this.#peers].map(([id, peer]) => [id, peer.health]));
  }

  getMetricsCollector(): { collect(): TransportMetrics } {
    return {
      collect: () => ({
        messages_sent: this.#counts.sent,
        messages_received: this.#counts.received,
        messages_dropped: this.#counts.dropped,
        frames_refused: this.#counts.refused,
        bytes_sent: this.#counts.bytesSent,
        bytes_received: this.#counts.bytesReceived,
      }),
    };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#peers.keys()].map((id) => this.disconnectFromPeer(id)));
    await this.#stopListening();
  }
}

/** The certificates are read for each connection, because they may be renewed. */
function clientTls(tls: NonNullable<ArrowFlightTransportOptions['tls']>, serverName: string): ClientTls {
  return {
    get ca() {
      return tls.ca;
    },
    get cert() {
      return tls.cert;
    },
    get key() {
      return tls.key;
    },
    serverName,
  };
}

function isFor(certificate: X509Certificate | undefined, name: string): boolean {
  return (isIP(name) ? certificate?.checkIP(name) : certificate?.checkHost(name, { subject: 'always' })) !== undefined;
}

const encodeMembers = (members: readonly Member[]): Uint8Array =>
  Membership.encode({ members: members.map((member) => ({ isLearner: false, ...member })) }).finish();

function decodeJoin(body: Uint8Array): Join {
  try {
    return Join.decode(body);
  } catch (error) {
    throw new GrpcError(Status.INVALID_ARGUMENT, `the request can't be decoded: ${(error as Error).message}`);
  }
}
