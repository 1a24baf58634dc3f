import type { BrowserGuard } from '@signaldb/grpc';
import type { AuthConfig } from './config/common.ts';

/**
 * The guard that every HTTP port needs. With authentication, any host is accepted: a page that reaches the port under
 * its own name has no credentials.
 */
export function browserGuardOf({
  file,
  allowedHosts = [],
}: Pick<AuthConfig, 'file' | 'allowedHosts'> = {}): BrowserGuard {
  const setting = 'auth.allowedHosts (--auth-allowed-hosts, SIGNALDB_AUTH_ALLOWED_HOSTS)';
  return file ? {} : { hosts: { allowed: allowedHosts, setting } };
}
