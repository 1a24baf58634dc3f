// From the claims of a token to tenants and permissions.

import { isEmpty, type Permissions, permissionsOfRoles } from '../roles.ts';
import { isTenant } from '../tenant.ts';
import type { Mapping } from './oidc-settings.ts';

export type Claims = Readonly<Record<string, unknown>>;

/** The permissions of all mappings that match. Undefined if they give no tenant. */
export function permissionsFor(claims: Claims, mappings: readonly Mapping[]): Permissions | undefined {
  const bindings = mappings
    .filter((mapping) => matches(claims, mapping))
    .map((mapping) => ({
      role: mapping.role,
      selectors: mapping.selectors,
      owner: mapping.owner,
      tenants: mappedTenants(claims, mapping),
    }))
    .filter(({ tenants }) => !isEmpty(tenants));
  return bindings.length > 0 ? permissionsOfRoles(bindings) : undefined;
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

/**
 * Combines the claims of a sign-in. Later sources take precedence, but an address is unverified if any of them says so,
 * and verified only by a source that names no other address.
 * @param isComplete false if a source couldn't be read. It might have said that the address is unverified
 */
export function mergedClaims(sources: readonly (Claims | undefined)[], isComplete: boolean): Claims {
  const present = sources.filter((source) => source !== undefined);
  const { email_verified: _, ...merged }: Claims = Object.assign({}, ...present);
  if (present.some(deniesAddress)) return { ...merged, email_verified: false };
  const isVerified = present.some(
    (source) =>
      String(source.email ?? merged.email) === String(merged.email) &&
      verifyingClaims.some((name) => /^(?:true|1)$/i.test(String(source[name]))),
  );
  return isVerified || !isComplete ? { ...merged, email_verified: isVerified } : merged;
}

/** The deciding claims for which `others` has no value, and the name. */
export function claimsMissingIn(others: Claims, claims: Claims, mappings: readonly Mapping[]): Claims {
  const deciding = Object.entries(decidingClaims(claims, mappings));
  return {
    preferred_username: nameOf(claims),
    ...Object.fromEntries(deciding.filter(([path]) => valuesAt(others, path).length === 0)),
    ...(deniesAddress(claims) && !deniesAddress(others) && { email_verified: false }),
    // With the address, so that the confirmation doesn't pass for that of another one.
    ...(others.email_verified === undefined &&
      claims.email_verified === true && { email: claims.email, email_verified: true }),
  };
}

/** The name for messages and for the console. No permission depends on it. */
export function nameOf(claims: Claims): string {
  const names = ['preferred_username', 'email', 'upn', 'sub', 'client_id'].map((key) => claims[key]);
  return names.find((name): name is string => typeof name === 'string' && name !== '')?.slice(0, 200) ?? 'unnamed';
}

/** Says why no mapping gives a tenant. */
export function whyUnmapped(claims: Claims, mappings: readonly Mapping[]): string {
  const paths = mappings.flatMap((mapping) => [...mapping.claims.map(([path]) => path), mapping.tenantsClaim ?? []]);
  const named = [...new Set(paths.flat())];
  const missing = named.filter((path) => valuesAt(claims, path).length === 0);
  // Entra ID does this for a user with more than 200 groups.
  const omitted = missing.find((path) => valuesOf(claims, '_claim_names').includes(path));
  const reason = 'no entry of oidc.mappings in the authentication file matches';
  if (omitted)
    return `${reason}. The provider has left out the claim "${omitted}", because it has too many values: let it send only those that are assigned to the application`;
  const sent = named.filter((path) => !missing.includes(path)).map((path) => describeClaim(claims, path));
  return [
    reason,
    ...(sent.length > 0 ? [`The provider sent ${sent.join('; ')}`] : []),
    ...(missing.length > 0 ? [`The provider sent no value for: ${missing.join(', ')}`] : []),
  ].join('. ');
}

const shownValuesMax = 10;

function describeClaim(claims: Claims, path: string): string {
  const values = valuesAt(claims, path);
  const shown = values.slice(0, shownValuesMax).map((value) => JSON.stringify(value.slice(0, 80)));
  const more = values.length > shown.length ? ` and ${values.length - shown.length} more` : '';
  return `${path}: ${shown.join(', ')}${more}${path === 'email' && deniesAddress(claims) ? ', which is not verified' : ''}`;
}

/** `xms_edov` is Entra ID's: whether the owner of the address's domain is verified. */
const verifyingClaims = ['email_verified', 'xms_edov'];

/** At some providers, users can enter any address. */
const deniesAddress = (claims: Claims): boolean =>
  verifyingClaims.some((name) => /^(?:false|0)$/i.test(String(claims[name])));

const matches = (claims: Claims, mapping: Mapping): boolean =>
  mapping.claims.every(([path, wanted]) => valuesOf(claims, path).some((value) => wanted.includes(value)));

function mappedTenants(claims: Claims, { tenants, tenantsClaim }: Mapping): readonly string[] | '*' {
  if (tenants === '*' || !tenantsClaim) return tenants;
  return [...tenants, ...valuesOf(claims, tenantsClaim).filter(isTenant)];
}

function valuesOf(claims: Claims, path: string): string[] {
  if (path === 'email' && deniesAddress(claims)) return [];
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

/** Returns the strings in a claim. For an object it returns the keys, because Zitadel sends roles in this form. */
function stringsOf(value: unknown): string[] {
  if (Array.isArray(value)) return value.filter((item) => typeof item !== 'object').map(String);
  if (value === null || value === undefined) return [];
  return typeof value === 'object' ? Object.keys(value).filter((key) => (value as Claims)[key]) : [String(value)];
}
