import type { Cluster, ServiceName } from '../system/cluster.ts';
import type { ClusterPorts } from '../system/ports.ts';
import { type Balancer, startBalancer } from './clients/balancer.ts';

/** The addresses for clients. There is one for each public protocol, whichever processes are behind it. */
export interface ClientBalancers {
  /** OTLP over gRPC of all acceptors. */
  readonly otlp: Balancer;
  /** The HTTP port of all acceptors. */
  readonly push: Balancer;
  /** Arrow Flight of all routers. */
  readonly flight: Balancer;
  /** The HTTP APIs of all routers. */
  readonly tempo: Balancer;
  /** Breaks every connection of the clients. */
  readonly cut: () => void;
  close(): Promise<void>;
}

export async function openClientBalancers(cluster: Cluster): Promise<ClientBalancers> {
  const balancerOf = (service: ServiceName, port: Exclude<keyof ClusterPorts, 'ops'>) =>
    startBalancer(() =>
      [...cluster.processes.keys()]
        .filter((name) => name === 'signaldb' || name.replace(/-\d+$/, '') === service)
        .map((name) => ({ host: cluster.addressOf(name), port: cluster.portsOf(name)[port] })),
    );
  const otlp = await balancerOf('acceptor', 'otlpGrpc');
  const push = await balancerOf('acceptor', 'otlpHttp');
  const flight = await balancerOf('router', 'routerFlight');
  const tempo = await balancerOf('router', 'routerHttp');
  const all = [otlp, push, flight, tempo];
  return {
    otlp,
    push,
    flight,
    tempo,
    cut() {
      for (const balancer of all) balancer.cut();
    },
    async close() {
      await Promise.all(all.map((balancer) => balancer.close()));
    },
  };
}
