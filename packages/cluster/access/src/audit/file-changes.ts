// The audit records of changes to the authentication file. The file doesn't say who has edited it.
import { hash } from 'node:crypto';
import type { AccessFile } from '../access-file.ts';
import { entriesOf } from '../file-entries.ts';
import type { AuditLog } from './audit-log.ts';

interface Version {
  permissions: string;
  /** Only compared, and never recorded. */
  secrets: string;
}

function versionsOf(file: AccessFile): Map<string, Version> {
  const versions = new Map<string, Version>();
  for (const [target, entries] of Map.groupBy(entriesOf(file), ({ kind, name }) => `${kind} ${name}`)) {
    const texts = entries.map(({ role, tenants, expires, owners, selectors }) =>
      JSON.stringify({ role, tenants, expires, ...(selectors.length > 0 && { teams: owners, selectors }) }),
    );
    versions.set(target, { permissions: texts.join(' '), secrets: '' });
  }
  for (const { name, sha256 } of file.tokens.values()) versions.get(`token ${name}`)!.secrets += sha256;
  for (const user of file.users.values())
    versions.get(`user ${user.name}`)!.secrets += user.passwordHash ?? user.password;
  if (file.oidc) {
    const { issuer, audiences, clientId, clientSecret = '' } = file.oidc;
    versions.set('oidc', { permissions: JSON.stringify({ issuer, audiences, clientId }), secrets: clientSecret });
  }
  return versions;
}

/**
 * Records each entry that was added, changed or removed, and a digest of all permissions. At a start, the digest alone
 * shows whether the file was edited meanwhile.
 */
export function recordFileChanges(
  audit: Pick<AuditLog, 'record'>,
  earlier: AccessFile | undefined,
  file: AccessFile,
): void {
  const common = { event: 'permissions', account: '', outcome: 'done' } as const;
  const [before, after] = [versionsOf(earlier ?? file), versionsOf(file)];
  for (const target of new Set([...after.keys(), ...before.keys()])) {
    const [old, now] = [before.get(target), after.get(target)];
    const details = { ...common, target, permissions: now?.permissions };
    if (old && now && old.secrets !== now.secrets) audit.record({ ...details, action: 'new_secret' });
    const action = old && now ? 'change' : now ? 'add' : 'remove';
    if (old?.permissions !== now?.permissions) audit.record({ ...details, action, before: old?.permissions });
  }
  const all = Array.from(after, ([target, { permissions }]) => `${target} ${permissions}`);
  audit.record({
    ...common,
    action: 'load',
    entries: after.size,
    digest: hash('sha256', all.sort().join('\n')).slice(0, 16),
  });
}
