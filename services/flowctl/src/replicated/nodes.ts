import { hostname } from 'node:os';
import { StartupError } from '@signaldb/runtime';
import type { FlowctlConfig } from '../config.ts';

/** The nodes of the control plane, as `flowctl.nodes` names them. */
export interface Nodes {
  /** The name of this node. */
  readonly own: string;
  /** The addresses at which the nodes receive the replicated log, by name. */
  readonly endpoints: ReadonlyMap<string, string>;
}

const advice = 'Write flowctl.nodes as name=grpc://host:port, separated by commas';

/** @returns undefined if the control plane runs on one node. @throws StartupError */
export function readNodes(
  { nodes, node = hostname() }: Pick<FlowctlConfig, 'nodes' | 'node'>,
  isTls: boolean,
): Nodes | undefined {
  if (nodes === undefined) return undefined;
  const endpoints = new Map<string, string>();
  for (const part of nodes.split(',')) {
    const [name = '', endpoint = '', ...more] = part.trim().split('=');
    if (!isName(name) || !isEndpoint(endpoint) || more.length > 0)
      throw invalid(`"${part.trim()}" names no node. ${advice}`);
    if (endpoint.startsWith('grpc+tls:') !== isTls)
      throw invalid(
        `flowctl.nodes has ${endpoint}. ${isTls ? 'With TLS, endpoints begin with grpc+tls://' : 'It needs TLS: set tls.certFile, tls.keyFile and tls.caFile'}`,
      );
    if (endpoints.has(name)) throw invalid(`flowctl.nodes names "${name}" twice`);
    endpoints.set(name, endpoint);
  }
  if (!endpoints.has(node))
    throw invalid(
      `flowctl.nodes has no "${node}", which is this node. Set flowctl.node to one of: ${[...endpoints.keys()].join(', ')}`,
    );
  return { own: node, endpoints };
}

/** A node that has lost its disk joins under a new id: its name and a number. */
export const nameOfId = (id: string): string => id.split('~')[0]!;

export const hostOf = (endpoint: string): string => new URL(endpoint).hostname.replace(/^\[(.*)\]$/, '$1');

const invalid = (message: string) => new StartupError('CONFIG_INVALID', `${message}.`);

const isName = (text: string) => /^[A-Za-z0-9._-]{1,200}$/.test(text);

function isEndpoint(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, port, hostname: host } = new URL(text);
  return (protocol === 'grpc:' || protocol === 'grpc+tls:') && port !== '' && host !== '';
}
