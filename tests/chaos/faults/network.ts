import { spawnSync } from 'node:child_process';
import type { ClusterNetwork, ProcessName } from '../../system/cluster.ts';

/** A network in which each process has its own address and cable. */
export interface Network extends ClusterNetwork {
  /** The address at which the processes reach this one. */
  readonly ownAddress: string;
  /** Disconnects a process from all others and from its clients. Its connections stay open, but transfer nothing. */
  isolate(name: ProcessName, isIsolated: boolean): void;
  /** Prevents two processes from reaching each other. All others can still reach both. */
  separate(a: ProcessName, b: ProcessName, areSeparate: boolean): void;
  close(): void;
}

interface Host {
  readonly namespace: string;
  /** The end of its cable at the bridge. */
  readonly cable: string;
  readonly address: string;
}

/** A hardware address that nobody has. */
const nowhere = '02:00:00:00:00:01';

/** Interface names have at most 15 characters. */
const prefix = `sdb${process.pid.toString(36)}`;

/** Creates a bridge, and a network namespace for each process. Needs root rights and `ip`. */
export function createNetwork(): Network {
  const subnet = `10.${200 + (process.pid % 50)}.${Math.floor(process.pid / 50) % 256}`;
  const bridge = `${prefix}b`;
  ip(`link add ${bridge} type bridge`);
  const hosts = new Map<ProcessName, Host>();
  process.once('exit', close);
  ip(`addr add ${subnet}.1/24 dev ${bridge}`);
  ip(`link set ${bridge} up`);

  function hostOf(name: ProcessName): Host {
    const known = hosts.get(name);
    if (known) return known;
    const number = hosts.size + 2;
    const host = { namespace: `${prefix}-${number}`, cable: `${prefix}v${number}`, address: `${subnet}.${number}` };
    hosts.set(name, host);
    const { namespace, cable, address } = host;
    ip(`netns add ${namespace}`);
    ip(`link add ${cable} type veth peer name eth0 netns ${namespace}`);
    ip(`link set ${cable} master ${bridge} up`);
    ip(`-n ${namespace} addr add ${address}/24 dev eth0`);
    ip(`-n ${namespace} link set eth0 up`);
    ip(`-n ${namespace} link set lo up`);
    return host;
  }

  function close(): void {
    process.off('exit', close);
    for (const { namespace } of hosts.values()) ip(`netns del ${namespace}`);
    hosts.clear();
    ip(`link del ${bridge}`);
  }

  return {
    ownAddress: `${subnet}.1`,
    addressOf: (name) => hostOf(name).address,
    launcher: (name) => ['nsenter', `--net=/run/netns/${hostOf(name).namespace}`],
    isolate: (name, isIsolated) => ip(`link set ${hostOf(name).cable} ${isIsolated ? 'down' : 'up'}`),
    separate(a, b, areSeparate) {
      for (const [from, to] of [
        [hostOf(a), hostOf(b)],
        [hostOf(b), hostOf(a)],
      ] as const)
        ip(
          areSeparate
            ? `-n ${from.namespace} neigh replace ${to.address} lladdr ${nowhere} dev eth0 nud permanent`
            : `-n ${from.namespace} neigh del ${to.address} dev eth0`,
        );
    },
    close,
  };
}

/** Why no network can be created. Undefined if it is possible. */
export function networkProblem(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'network namespaces need root on Linux';
  return spawnSync('ip', ['netns', 'list']).status === 0 ? undefined : '"ip netns" (iproute2) does not work here';
}

function ip(command: string): void {
  const { status, stderr, error } = spawnSync('ip', command.split(' '), { encoding: 'utf8' });
  if (status !== 0) throw new Error(`ip ${command}: ${error?.message ?? stderr.trim()}`);
}
