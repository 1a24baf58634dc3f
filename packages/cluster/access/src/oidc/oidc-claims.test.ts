import { expect, it } from '@jest/globals';
import { parseAccessFile } from '../access-file.ts';
import { decidingClaims, permissionsFor, whyUnmapped } from './oidc-claims.ts';

const parse = (lines: string) => parseAccessFile(`oidc:\n${lines.replace(/^/gm, '  ')}`, 'auth.yaml').oidc!;
const start = 'issuer: https://id.example.org\nclientId: signaldb\n';
const mappingsOf = (...entries: string[]) => parse(`${start}mappings: [${entries.join(', ')}]`).mappings;

it.each([
  ['groups: dev', { groups: ['ops', 'dev'] }, true],
  ['groups: dev', { groups: 'dev' }, true],
  ['groups: dev', { groups: ['Dev', 'developers', 'a dev'] }, false],
  ['groups: dev', { groups: null }, false],
  ['groups: [dev, ops]', { groups: ['ops'] }, true],
  ['groups: "cn=dev,dc=example"', { groups: ['cn=dev,dc=example'] }, true],
  ['groups: "cn=dev,dc=example"', { groups: ['dc=example'] }, false],
  ['groups: 007', { groups: ['007'] }, true],
  ['realm_access.roles: dev', { realm_access: { roles: ['dev'] } }, true],
  ['realm_access.roles: dev', { roles: ['dev'] }, false],
  ['resource_access.my.app.roles: dev', { resource_access: { 'my.app': { roles: ['dev'] } } }, true],
  ['"https://example.org/groups": dev', { 'https://example.org/groups': ['dev'] }, true],
  ['roles: dev', { roles: { dev: { 1: 'example.org' } } }, true],
  ['roles: dev', { roles: { dev: false } }, false],
  ['scope: ingest', { scope: 'read ingest' }, true],
  ['hd: example.org, email_verified: true', { hd: 'example.org', email_verified: true }, true],
  ['hd: example.org, email_verified: true', { hd: 'example.org' }, false],
  ['email: ada@example.org', { email: 'ada@example.org', email_verified: true }, true],
  ['email: ada@example.org', { email: 'ada@example.org', email_verified: false }, false],
  ['email: ada@example.org', { email: 'ada@example.org', xms_edov: false }, false],
  ['email: ada@example.org', { email: 'ada@example.org', xms_edov: '0' }, false],
  ['constructor.name: Object', {}, false],
])('{ %s } and the claims %j: %s', (conditions, claims, isMatch) => {
  const mappings = mappingsOf(`{ claims: { ${conditions} }, tenants: shop }`);
  const expected = isMatch ? { tenants: ['shop'], write: false } : undefined;
  expect(permissionsFor(claims, mappings)).toEqual(expected);
  expect(permissionsFor(decidingClaims(claims, mappings), mappings)).toEqual(expected);
});

const mappings = mappingsOf(
  '{ claims: { groups: shop }, tenants: shop, write: true }',
  '{ claims: { groups: billing }, tenants: billing }',
  '{ claims: { groups: audit }, tenants: "*" }',
  '{ claims: { groups: admin }, tenants: "*", write: true }',
  '{ tenantsClaim: teams }',
);

it.each([
  [{ groups: ['shop'] }, { tenants: ['shop'], write: true }],
  [{ groups: ['shop', 'billing'] }, { tenants: ['shop', 'billing'], write: false, writeTenants: ['shop'] }],
  [{ groups: ['shop', 'audit'] }, { tenants: '*', write: false, writeTenants: ['shop'] }],
  [{ groups: ['billing', 'admin'] }, { tenants: '*', write: true }],
  [{ teams: ['a', '*', '../b', 'c|d'] }, { tenants: ['a'], write: false }],
  [{ teams: '*' }, undefined],
])('the claims %j give %j', (claims, permissions) => {
  expect(permissionsFor(claims, mappings)).toEqual(permissions);
  expect(permissionsFor(decidingClaims(claims, mappings), mappings)).toEqual(permissions);
});

it('keeps only the groups that matter', () => {
  const groups = [...Array.from({ length: 500 }, (_, i) => `group-${i}`), 'shop'];
  expect(decidingClaims({ groups, phone: '1' }, mappings)).toEqual({ groups: ['shop'], teams: [] });
});

it.each([
  [{ groups: ['/shop'] }, /sent groups: "\/shop"\. The provider sent no value for: teams$/],
  [{ groups: Array.from({ length: 500 }, (_, i) => i) }, /"8", "9" and 490 more\./],
  [{ _claim_names: { groups: 'src1' } }, /left out the claim "groups", because it has too many values/],
])('says why %j gives no tenant', (claims, reason) => {
  expect(whyUnmapped(claims, mappings)).toMatch(reason);
});

it.each([
  ['issuer: http://id.example.org', /:2: oidc.issuer must be .* https/],
  ['issuer: http://127.0.0.1.example.org', /:2: oidc.issuer must be .* https/],
  ['issuer: https://id.example.org/.well-known/openid-configuration', /:2: oidc.issuer must be the claim "iss"/],
  ['issuer: https://id.example.org', /oidc.audience is missing/],
  [start, /oidc.mappings is missing/],
  [`${start}clientID: a`, /:4: unknown key "oidc.clientID". Did you mean "clientId"/],
  [`${start}clientSecret: a\nclientSecretFile: b`, /:5: .* exclude each other/],
  [`${start}mappings: [{ tenants: shop }]`, /:4: oidc.mappings.0.claims must name the claims/],
  [`${start}mappings: [{ claims: {}, tenants: shop }]`, /oidc.mappings.0.claims must name the claims/],
  [`${start}mappings: [{ claims: { groups: [] }, tenants: shop }]`, /claims.groups must be a value or a list/],
  [`${start}mappings: [{ claims: { a: { b: c } }, tenants: shop }]`, /nested claim with dots/],
  [`${start}mappings: [{ claims: { groups: a } }]`, /oidc.mappings.0.tenants is missing/],
])('rejects the settings %j', (lines, message) => {
  expect(() => parse(lines)).toThrow(message);
});
