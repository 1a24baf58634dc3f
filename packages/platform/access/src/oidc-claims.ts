// From the claims of a token to tenants and permissions.

import type { Account } from './account.ts';
import type { Mapping } from './oidc-settings.ts';
import { isTenant } from './tenant.ts';

export type Claims = Readonly<Record<string, unknown>>;

/** The permissions of all mappings that match. Undefined if they give no tenant. */
export function permissionsFor(
  claims: Claims,
  mappings: readonly Mapping[],
): Pick<Account, 'tenants' | 'write' | 'writeTenants'> | undefined {
  const matching = mappings.filter((mapping) => matches(claims, mapping));
  const tenants = tenantsOfAll(claims, matching);
  if (tenants !== '*' && tenants.length === 0) return undefined;
  const writing = matching.filter(({ write }) => write);
  const writable = tenantsOfAll(claims, writing);
  if (writable === '*' || (tenants !== '*' && writable.length === tenants.length)) return { tenants, write: true };
  return { tenants, write: false, ...(writable.length > 0 && { writeTenants: writable }) };
}

/** The values that decide the permissions, by path. They stay small also for a user with hundreds of groups. */
export function decidingClaims(claims: Claims, mappings: readonly Mapping[]): Claims {
  const kept = new Map<string, string[]>();
  const keep = (path: string, isWanted: (value: string) => boolean) =>
    kept.set(path, [...new Set([...(kept.get(path) ?? []), ...valuesOf(claims, path).filter(isWanted)])]);
  for (const mapping of mappings.filter((each) => matches(claims, each))) {
    for (const [path, values] of mapping.claims) keep(path, (value) => values.includes(value));
    if (mapping.tenantsClaim) keep(mapping.tenantsClaim, isTenant);
  }
  return Object.fromEntries(kept);
}

/** The name for messages and for the console. No permission depends on it. */
export function nameOf(claims: Claims): string {
  const names = ['preferred_username', 'email', 'upn', 'sub', 'client_id'].map((key) => claims[key]);
  return names.find((name): name is string => typeof name === 'string' && name !== '')?.slice(0, 200) ?? 'unnamed';
}

/** Says why no mapping gives a tenant. */
export function whyUnmapped(claims: Claims, mappings: readonly Mapping[]): string {
  const paths = mappings.flatMap((mapping) => [...mapping.claims.map(([path]) => path), mapping.tenantsClaim ?? []]);
  const missing = [...new Set(paths.flat())].filter((path) => valuesOf(claims, path).length === 0);
  // Entra ID does this for a user with more than 200 groups.
  const omitted = missing.find((path) => valuesOf(claims, '_claim_names').includes(path));
  const reason = 'no entry of oidc.mappings in the authentication file matches';
  if (omitted)
    return `${reason}. The provider has left out the claim "${omitted}", because it has too many values: let it send only those that are assigned to the application`;
  return missing.length > 0 ? `${reason}. The provider sent no value for: ${missing.join(', ')}` : reason;
}

const matches = (claims: Claims, mapping: Mapping): boolean =>
  mapping.claims.every(([path, wanted]) => valuesOf(claims, path).some((value) => wanted.includes(value)));

function tenantsOfAll(claims: Claims, mappings: readonly Mapping[]): readonly string[] | '*' {
  const all = new Set<string>();
  for (const { tenants, tenantsClaim } of mappings) {
    if (tenants === '*') return '*';
    const claimed = tenantsClaim ? valuesOf(claims, tenantsClaim).filter(isTenant) : [];
    for (const tenant of [...tenants, ...claimed]) all.add(tenant);
  }
  return [...all];
}

function valuesOf(claims: Claims, path: string): string[] {
  // At some providers, users can enter any address.
  if (path === 'email' && String(claims.email_verified) === 'false') return [];
  const values = valuesAt(claims, path);
  return path === 'scope' || path === 'scp' ? values.flatMap((scopes) => scopes.split(' ')) : values;
}

/** A dot separates the levels of a path, or is part of a name, as in `https://example.org/groups`. */
function valuesAt(parent: unknown, path: string): string[] {
  if (typeof parent !== 'object' || parent === null) return [];
  return Object.entries(parent).flatMap(([key, value]) => {
    if (key === path) return stringsOf(value);
    return path.startsWith(`${key}.`) ? valuesAt(value, path.slice(key.length + 1)) : [];
  });
}

/** Of an object, the keys count: Zitadel sends roles in this form. */
function stringsOf(value: unknown): string[] {
  if (Array.isArray(value)) return value.filter((item) => typeof item !== 'object').map(String);
  if (value === null || value === undefined) return [];
  return typeof value === 'object' ? Object.keys(value).filter((key) => (value as Claims)[key]) : [String(value)];
}
