import { parseLocation } from '@signaldb/flight';
import { RaftError } from '../core/raft-error.ts';

/** The settings of a member. */
export interface RaftConfig {
  /** The same for all members. Messages from other clusters are refused. */
  readonly cluster_id: string;
  /**
   * The id of this member. A member that has lost its disk needs a new id, because it has forgotten its votes, and has to join again with
   * `is_joining`.
   */
  readonly node_id: string;
  /** The first members with their endpoints. Later, the replicated membership applies. */
  readonly node_endpoints: Readonly<Record<string, string>>;
  /**
   * Whether this member joins a running cluster. It asks the other members of `node_endpoints` to add it until it has a vote, and replaces
   * a lost member that had the same endpoint. Default false.
   */
  readonly is_joining?: boolean;
  /** The folder of this member. */
  readonly data_dir: string;
  /** A member without a leader for this time, or up to twice as long, starts an election. Default 1000. */
  readonly election_timeout_ms?: number;
  /** Default: a tenth of the election time-out. */
  readonly heartbeat_interval_ms?: number;
  /** How long commands and reads wait for a majority. Default 30,000. */
  readonly request_timeout_ms?: number;
  /** The number of entries after which a snapshot is taken and the log is trimmed. Default 10,000. */
  readonly snapshot_distance?: number;
  /** Whether a member first asks if it could win an election. Default true. */
  readonly enable_pre_vote?: boolean;
  /**
   * Answers reads without asking the followers. Use it only if the speeds of the clocks differ by less than a quarter.
   * Default false.
   */
  readonly enable_lease_reads?: boolean;
  /** Requires TLS endpoints. The certificates are options of the transport. Default false. */
  readonly enable_ssl?: boolean;
}

/** The settings of a member, with a list of `host:port` as the first members. Each entry is also its member's id. */
export interface ListedRaftConfig extends Omit<RaftConfig, 'node_id' | 'node_endpoints'> {
  /** This member's entry of the list. Default: the entry with the host and port of its transport. */
  readonly node_id?: string;
  readonly node_endpoints: readonly string[];
}

/**
 * Converts a list of members to ids with endpoints.
 * @throws RaftError INVALID if this member isn't in the list, or an entry is there twice
 */
export function withMemberIds(config: RaftConfig | ListedRaftConfig, ownEndpoint = ''): RaftConfig {
  const { node_endpoints: list, enable_ssl } = config;
  if (!Array.isArray(list)) return config as RaftConfig;
  const idOf = (entry: string) => entry.replace(/^[a-z+]+:\/\//, '');
  const scheme = enable_ssl ? 'grpc+tls' : 'grpc';
  const node_endpoints = Object.fromEntries(
    list.map((entry: string) => [idOf(entry), entry.includes('://') ? entry : `${scheme}://${entry}`]),
  );
  if (Object.keys(node_endpoints).length < list.length)
    throw new RaftError('INVALID', `node_endpoints lists a member twice: ${list.join(', ')}`);
  const node_id = idOf(config.node_id ?? ownEndpoint);
  if (!Object.hasOwn(node_endpoints, node_id))
    throw new RaftError(
      'INVALID',
      `node_endpoints has no "${node_id}". Set node_id to this member's entry of the list`,
    );
  return { ...config, node_id, node_endpoints };
}

/** @throws RaftError INVALID for invalid settings */
export function checkConfig({ cluster_id, node_id, node_endpoints, enable_ssl }: RaftConfig): void {
  if (cluster_id === '') throw new RaftError('INVALID', 'cluster_id is empty');
  if (!Object.hasOwn(node_endpoints, node_id))
    throw new RaftError('INVALID', `node_endpoints has no "${node_id}", which is this member's node_id`);
  for (const [id, endpoint] of Object.entries(node_endpoints)) checkEndpoint(id, endpoint);
  const plain = Object.entries(node_endpoints).find(([, endpoint]) => !endpoint.startsWith('grpc+tls://'));
  if (enable_ssl && plain)
    throw new RaftError(
      'INVALID',
      `enable_ssl is set, but the endpoint of "${plain[0]}" is ${plain[1]}, not grpc+tls://…`,
    );
}

function checkEndpoint(id: string, endpoint: string): void {
  try {
    parseLocation(endpoint);
  } catch (cause) {
    throw new RaftError(
      'INVALID',
      `node_endpoints: the endpoint of "${id}" is invalid: ${(cause as Error).message}`,
      cause,
    );
  }
}
