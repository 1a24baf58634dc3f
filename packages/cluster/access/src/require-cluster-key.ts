import { type AuthConfig, StartupError } from '@signaldb/runtime';

/**
 * Checks that the cluster key is configured if authentication is on. Without the key, a service can't authenticate
 * itself to the others. @throws StartupError `CONFIG_INVALID`
 */
export function requireClusterKey({ file, clusterKey }: Pick<AuthConfig, 'file' | 'clusterKey'>): void {
  if (!file || clusterKey !== undefined) return;
  throw new StartupError(
    'CONFIG_INVALID',
    'auth.file is set, but auth.clusterKey isn’t. The services of a cluster need this shared secret to recognise each other. Set SIGNALDB_AUTH_CLUSTER_KEY to the same secret for every service; "openssl rand -base64 32" makes one.',
  );
}
