// The entries of an authentication file in one form, for the audit, the metrics and `signaldb auth-check`.
import type { AccessFile } from './access-file.ts';
import type { RoleBinding } from './account.ts';

/** An account, a mapping of the OpenID provider, or a team. It has no secret. */
export interface FileEntry {
  readonly kind: 'user' | 'token' | 'certificate' | 'mapping' | 'team';
  /** A mapping is named by its claims. Tokens may share a name. */
  readonly name: string;
  readonly role: string | undefined;
  readonly tenants: readonly string[] | '*';
  readonly owners: readonly string[];
  /** Empty if it may read all rows. */
  readonly selectors: readonly string[];
  readonly expires: Date | undefined;
}

const restrictionOf = (bindings: readonly RoleBinding[]): Pick<FileEntry, 'owners' | 'selectors'> => ({
  owners: bindings.flatMap(({ owner }) => owner ?? []),
  selectors: [...new Set(bindings.flatMap(({ selectors }) => selectors ?? []))],
});

/** Lists the teams, and then all other entries. */
export function entriesOf({ users, tokens, certificates, oidc, teams = [] }: AccessFile): FileEntry[] {
  const entries: FileEntry[] = [];
  for (const { name, tenants, selectors } of teams.filter(({ isDeclared }) => isDeclared))
    entries.push({ kind: 'team', name, role: undefined, tenants, owners: [name], selectors, expires: undefined });
  const sections = { user: users, token: tokens, certificate: certificates };
  for (const kind of ['user', 'token', 'certificate'] as const)
    for (const { name, tenants, write, sendTenants, bindings = [], tokenExpiresMs } of sections[kind].values()) {
      const role = bindings[0]?.role ?? (sendTenants ? 'sender' : write ? 'writer' : 'reader');
      const expires = tokenExpiresMs === undefined ? undefined : new Date(tokenExpiresMs);
      entries.push({ kind, name, role, tenants: sendTenants ?? tenants, ...restrictionOf(bindings), expires });
    }
  // A mapping with several teams was read as one for each.
  const mappings = Map.groupBy(oidc?.mappings ?? [], (one) =>
    JSON.stringify([one.claims, one.tenantsClaim, one.role, one.tenants, !one.selectors]),
  );
  for (const bindings of mappings.values()) {
    const { claims, tenantsClaim, role, tenants } = bindings[0]!;
    const conditions = claims.map(([path, values]) => `${path}=${values.join('|')}`);
    const name = [...conditions, ...(tenantsClaim ? [`tenantsClaim=${tenantsClaim}`] : [])].join();
    entries.push({ kind: 'mapping', name, role, tenants, ...restrictionOf(bindings), expires: undefined });
  }
  return entries;
}

/** When accounts expire, in Unix seconds. Of tokens with one name, the next to expire counts, or else the last. */
export function expiriesOf(file: AccessFile, nowMs: number): [{ kind: string; account: string }, number][] {
  const expiring = entriesOf(file).filter(({ expires }) => expires);
  return Array.from(Map.groupBy(expiring, ({ kind, name }) => `${kind} ${name}`).values(), (namesakes) => {
    const timesMs = namesakes.map(({ expires }) => Number(expires)).sort((a, b) => a - b);
    const { kind, name } = namesakes[0]!;
    return [{ kind, account: name }, (timesMs.find((ms) => ms > nowMs) ?? timesMs.at(-1)!) / 1000];
  });
}
