import { networkInterfaces } from 'node:os';
import type { ConfigLeaf } from './leaves.ts';
import type { Setting } from './source.ts';

/**
 * Without authentication, whoever can reach a port may do everything. So only programs on this machine can reach it.
 */
const loopback = '127.0.0.1';
const everywhere = '0.0.0.0';

/** The settings that decide on which addresses a service listens. */
interface Listening {
  readonly listenHost?: string | undefined;
  readonly auth?: { readonly file?: string | undefined } | undefined;
}

/**
 * The address of every section that has none of its own. `::` stands for all addresses of IPv6 and IPv4. A machine without IPv6 can't
 * listen on it, and gets all of its IPv4 addresses instead.
 */
export function commonHost({ listenHost, auth }: Listening, interfaces = networkInterfaces()): string {
  const host = listenHost ?? (auth?.file ? everywhere : loopback);
  const hasIpv6 = () => Object.values(interfaces).some((list) => list?.some(({ family }) => family === 'IPv6'));
  return host === '::' && !hasIpv6() ? everywhere : host;
}

/** Values for the `host` settings that the operator didn't set. */
export function unsetHosts(leaves: readonly ConfigLeaf[], settings: readonly Setting[]): readonly ConfigLeaf[] {
  const isSet = ({ key }: ConfigLeaf) => settings.findLast(({ path }) => path.join('.') === key)?.value != null;
  return leaves.filter((leaf) => leaf.isHost && !isSet(leaf));
}
