import { join } from 'node:path';
import { openAccess } from '@signaldb/access';
import { ClusterKey, ownCertificate } from '@signaldb/cluster';
import { createGrpcServer, type GrpcServer } from '@signaldb/grpc';
import { createArrowFlightTransport, createRaftServer, type RaftServer, type RaftTransport } from '@signaldb/raft';
import { createShutdown, type Logger, StartupError, type TlsMaterial } from '@signaldb/runtime';
import { keepMetadataCopies } from '../catalog/metadata-copies.ts';
import type { FlowctlDeps } from '../flowctl.ts';
import { keepFormerFiles } from '../journal/keep-former-files.ts';
import { finishRestore } from '../journal/replace-state.ts';
import { replicaFolder } from '../journal/state-files.ts';
import { flowctlMetrics } from '../metrics.ts';
import type { Outcome } from '../state/command.ts';
import { forgetNodes } from './forget-nodes.ts';
import { openIdentity } from './identity.ts';
import { damagedNode, diskReporter, fullDisk, isDamage } from './node-disk.ts';
import { hostOf, type Nodes, nameOfId } from './nodes.ts';
import { ReplicatedState } from './replicated-state.ts';
import { replicationMetrics } from './replication-metrics.ts';
import { serveAsLeader } from './serve-as-leader.ts';
import { takeOverState } from './take-over-state.ts';

export interface ReplicatedFlowctlDeps extends FlowctlDeps {
  readonly nodes: Nodes;
}

/** This name only distinguishes protocols. Messages of other clusters are refused by the cluster's key. */
const replicationId = 'signaldb control plane';
/** Shorter than the five seconds for which clients wait for an answer. */
const requestMsMax = 4000;

/**
 * Starts one of several nodes of the control plane. They replicate its state with Raft, and the leader serves the cluster. The others pass
 * connections on to it, so that clients can use any node.
 */
export async function createReplicatedFlowctl(deps: ReplicatedFlowctlDeps): Promise<{ close(): Promise<void> }> {
  const { config, nodes, dataDir, store, metrics, readiness, tls, fail = () => {} } = deps;
  const { restoreCommand = 'flowctl restore', access = openAccess(new ClusterKey()) } = deps;
  const logger = deps.logger.child({ component: 'flowctl' });
  const opened = createShutdown({ logger });
  try {
    await finishRestore(dataDir);
    const identity = await openIdentity({ dir: dataDir, name: nodes.own, store, logger });
    const { id } = identity;
    const endpoint = nodes.endpoints.get(nodes.own)!;
    const others = [...nodes.endpoints].filter(([name]) => name !== nodes.own);
    const state = new ReplicatedState(logger);
    const listener = createListener(logger, tls);
    opened.add('replication', { close: () => listener.close({ graceMs: 0 }) }); // Streams from other nodes never end by themselves.
    const transport = createArrowFlightTransport(endpoint, {
      server: listener,
      // A leader of 0.7 stores no first dashboard or document while a node lacks these.
      features: ['dashboards', 'dashboard-library', 'dashboard-owners', 'documents'],
      endpointOf: (member) => nodes.endpoints.get(nameOfId(member)),
      certificateName: (member) => hostOf(nodes.endpoints.get(nameOfId(member)) ?? endpoint),
      ...ownCertificate(tls),
      ...(access.clusterKey.configured && { bearer: access.clusterKey.derive('replication').toString('base64url') }),
    });
    let onStatus = () => {};
    const reportDisk = diskReporter(dataDir, logger);
    const server: RaftServer<Outcome> = await createRaftServer({
      config: {
        cluster_id: replicationId,
        node_id: id,
        node_endpoints: { ...(identity.start !== 'alone' && Object.fromEntries(others)), [id]: endpoint },
        is_joining: identity.start === 'joining',
        data_dir: join(dataDir, replicaFolder),
        election_timeout_ms: config.electionTimeoutMs,
        request_timeout_ms: requestMsMax,
        snapshot_distance: config.snapshotEveryCommands,
        enable_ssl: tls !== undefined,
      },
      machine: state,
      transport,
      onFatal: fail,
      onStatus: (status) => {
        reportDisk(status);
        onStatus();
      },
      onJoinRefused: (peer, error) =>
        logger.warn({ peer: peer.id, reason: error.message }, 'waiting to join the control plane'),
      onRemoved: () => void beginAnew(),
    }).catch((error) => {
      throw isDamage(error) ? damagedNode(error, dataDir, restoreCommand) : error;
    });
    let leaving: Promise<void> | undefined;
    function beginAnew(): Promise<void> {
      leaving ??= leave().catch(fail);
      return leaving;
    }
    async function leave(): Promise<void> {
      await server.close();
      const kept = await keepFormerFiles(dataDir, Date.now());
      const message = `The other nodes have removed this one while it was unavailable, or one of them was restored. Start this node again: it joins them and gets the state from them. Its former copy of the state is in ${kept}`;
      fail(new Error(message));
    }
    /** The nodes that weren't restored have a majority of the former ones, so they may elect one of them. */
    async function failUnlessRemoved(error: unknown): Promise<void> {
      const isOutdated = error instanceof StartupError && error.code === 'STORE_MISMATCH';
      if (isOutdated && (await server.isRemoved())) await beginAnew();
      else if (!leaving) fail(error);
    }
    opened.add('replicated state', server);
    // Closing waits for a running move of the files and prevents a later one, because the restarted node may use them.
    opened.add('leaving', { close: () => (leaving ??= Promise.resolve()) });
    const listen = () => listener.listen({ host: config.host, port: Number(new URL(endpoint).port) });
    // The others join when the state is there. Before that, one of them could lead without it.
    const isOnly = server.status.members.length === 1;
    if (!isOnly) await listen();
    if (identity.start === 'alone')
      await takeOverState({ dir: dataDir, server, state, logger, restoreCommand, ...config });
    if (isOnly) await listen();
    logger.info({ node: id, start: identity.start, endpoint }, 'this node replicates the state of the control plane');

    const replica = {
      get state() {
        return state.flow;
      },
      onChange: state.onChange.bind(state),
    };
    const { store: catalogStore } = opened.add('copies of metadata', await keepMetadataCopies(deps, replica));
    const leading = { fail: (error: unknown) => void failUnlessRemoved(error), id, nodes, server, state };
    const services = opened.add('services', await serveAsLeader({ ...deps, logger, access, catalogStore, ...leading }));
    onStatus = services.check;
    services.check();
    opened.add('lost nodes', forgetNodes({ server, transport, nodes, logger, forgetAfterMs: config.forgetAfterMs }));
    flowctlMetrics(metrics, replica);
    replicationMetrics(metrics, server);
    readiness.add('flowctl.nodes', () => {
      const { leader, members, diskFull } = server.status;
      if (diskFull) return fullDisk(dataDir);
      if (leader === undefined)
        return `no connection to a majority of the nodes in flowctl.nodes${connectionErrors(transport)}`;
      if (!members.some((member) => member.id === id && !member.isLearner)) return 'joining the other nodes';
      return services.isSettled ? undefined : 'taking over the control plane';
    });
    return { close: () => opened.run() };
  } catch (error) {
    await opened.run();
    throw error;
  }
}

/** The errors in parentheses, or an empty text. */
function connectionErrors(transport: RaftTransport): string {
  const errors = [...transport.getHealthStatus()].flatMap(([id, { error }]) =>
    error ? [`${nameOfId(id)}: ${error}`] : [],
  );
  return errors.length > 0 ? ` (${errors.join('; ')})` : '';
}

/** With TLS, other nodes must present a certificate, even if clients don't have to. */
function createListener(logger: Logger, tls: TlsMaterial | undefined): GrpcServer {
  if (!tls) return createGrpcServer({ logger });
  const { onChange } = tls;
  const material = {
    get cert() {
      return tls.cert;
    },
    get key() {
      return tls.key;
    },
    get ca() {
      return tls.ca ?? tls.trusted;
    },
    requestCert: true,
    rejectUnauthorized: true,
    ...(onChange && { onChange: (listener: () => void) => onChange.call(tls, listener) }),
  };
  return createGrpcServer({ logger, tls: material });
}
