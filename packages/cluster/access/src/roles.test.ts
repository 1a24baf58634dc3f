import type { X509Certificate } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { parseAccessFile } from './access-file.ts';
import { type Account, mayEdit, selectorsOf } from './account.ts';
import { Accounts } from './accounts.ts';
import { follow, grant } from './grant.ts';
import { permissionsFor } from './oidc/oidc-claims.ts';
import { mayEditAll } from './owners.ts';
import { checkWrite, tenantOf } from './tenant.ts';

function load(accounts: Accounts, rights: object): Accounts {
  const entry = { name: 'agent', tenants: ['a'], ...rights };
  const file = {
    users: [{ ...entry, password: 'secret' }],
    tokens: [{ ...entry, token: 'a long token' }],
    certificates: [entry],
  };
  accounts.replace(parseAccessFile(JSON.stringify(file), 'auth.json'));
  return accounts;
}

function write(account: Account | undefined, tenant?: string): string {
  checkWrite(account!);
  return tenantOf(account!, tenant);
}

const send = (account: Account | undefined, tenant?: string): string =>
  write(follow(account, undefined, 'send'), tenant);

it.each<[string, (accounts: Accounts) => Promise<Account | undefined>]>([
  ['user', (accounts) => accounts.password('agent', 'secret')],
  ['token', async (accounts) => accounts.token('a long token')],
  ['certificate', async (accounts) => accounts.certificate({ subject: 'CN=agent' } as X509Certificate)],
])('applies the role of a %s', async (_, find) => {
  const sender = await find(load(new Accounts(), { role: 'sender' }));
  expect(send(sender)).toBe('a');
  expect(() => send(sender, 'b')).toThrow('may not use');
  expect(() => follow(sender, undefined)).toThrow('can only send');
  const reader = await find(load(new Accounts(), { role: 'reader' }));
  expect(tenantOf(follow(reader, undefined)!, undefined)).toBe('a');
  expect(() => send(reader)).toThrow('can only read');
});

it('continues an upload whose writer becomes a sender, and ends it for a reader', () => {
  const accounts = load(new Accounts(), { write: true });
  const checks: (() => void)[] = [];
  write(follow(accounts.token('a long token'), { recheck: (check) => checks.push(check) }, 'send'));
  load(accounts, { role: 'sender' });
  expect(checks[0]).not.toThrow();
  load(accounts, { role: 'reader' });
  expect(checks[0]).toThrow('has lost permission to write');
});

it('keeps the roles of a provider’s token apart by tenant', () => {
  const mappings = [
    { claims: { groups: 'sends' }, tenants: ['s'], role: 'sender' },
    { claims: { groups: 'sends-all' }, tenants: '*', role: 'sender' },
    { claims: { groups: 'reads' }, tenants: ['r'], role: 'reader' },
    { claims: { groups: 'writes' }, tenants: ['w'], write: true },
  ];
  const { oidc } = parseAccessFile(
    JSON.stringify({ oidc: { issuer: 'http://localhost', audience: 'x', mappings } }),
    'auth.json',
  );
  const member = (...groups: string[]): Account =>
    grant(() => ({ name: 'ada', ...permissionsFor({ groups }, oidc!.mappings)! }))!;
  const mixed = member('sends', 'reads', 'writes');
  expect([send(mixed, 's'), send(mixed, 'w')]).toEqual(['s', 'w']);
  expect(() => send(mixed, 'r')).toThrow('can only read');
  expect(() => tenantOf(follow(mixed, undefined)!, 's')).toThrow('may not use');
  expect(() => write(follow(mixed, undefined), 's')).toThrow('may not use');
  expect(send(member('sends-all', 'reads'), 'r')).toBe('r');
  expect(() => write(follow(member('sends-all', 'reads'), undefined), 'r')).toThrow('can only read');
  expect(() => follow(member('sends-all'), undefined)).toThrow('can only send');
});

it('gives restricted tenants only to endpoints that filter, and unites the selectors of groups', () => {
  const mappings = [
    { claims: { groups: 'shop' }, tenants: ['default'], role: 'editor', selectors: ['{namespace="shop"}'] },
    { claims: { groups: 'nodes' }, tenants: '*', selectors: '{__name__=~"node_.*", job="node"}' },
    { claims: { groups: 'own' }, tenants: ['own'], role: 'editor' },
    { claims: { groups: 'all' }, tenants: ['default'] },
    { claims: { groups: 'sends' }, tenants: '*', role: 'sender' },
  ];
  const file = JSON.stringify({ oidc: { issuer: 'http://localhost', audience: 'x', mappings } });
  const { oidc } = parseAccessFile(file, 'auth.json');
  const member = (...groups: string[]): Account =>
    grant(() => ({ name: 'ada', ...permissionsFor({ groups }, oidc!.mappings)! }))!;
  expect(() => follow(member('shop', 'sends'), undefined)).toThrow('has selectors');
  expect(() => send(member('shop'))).toThrow('can only read');
  const mixed = member('shop', 'nodes', 'own', 'sends');
  expect(['default', 'x', 'own'].map((tenant) => selectorsOf(mixed, tenant)?.length)).toEqual([2, 1, undefined]);
  expect(tenantOf(follow(mixed, undefined, 'filtered')!, undefined)).toBe('default');
  expect(() => tenantOf(follow(mixed, undefined)!, undefined)).toThrow('has selectors');
  expect(tenantOf(follow(mixed, undefined)!, 'own')).toBe('own');
  expect(['default', 'x', 'own'].map((tenant) => mayEdit(mixed, tenant))).toEqual([true, false, true]);
  expect(['default', 'x', 'own'].map((tenant) => mayEditAll(mixed, tenant))).toEqual([false, false, true]);
  expect(selectorsOf(member('shop', 'all'), 'default')).toBeUndefined();
  expect(mayEditAll(member('shop', 'all'), 'default')).toBe(false);
});

it('ends an open call whose account gets selectors', () => {
  const accounts = load(new Accounts(), {});
  const checks: (() => void)[] = [];
  tenantOf(follow(accounts.token('a long token'), { recheck: (check) => checks.push(check) }, 'filtered')!, 'a');
  load(accounts, { selectors: ['{a="b"}'] });
  expect(checks[0]).toThrow('have changed');
});

it('rejects a token from its expiry on, also in an open call', () => {
  const fileWith = (expires: string) =>
    parseAccessFile(
      `tokens:\n  - name: ci\n    token: a long token\n    tenants: a\n    expires: ${expires}`,
      'a.yaml',
    );
  for (const invalid of ['', '30d', '2030-02-30', '2030-01-31T12:00', '1900000000'])
    expect(() => fileWith(invalid)).toThrow('a.yaml:5: tokens.0.expires must be a date');
  let nowMs = Date.UTC(2030, 0, 31) - 1;
  const accounts = new Accounts(() => nowMs);
  accounts.replace(fileWith('2030-01-31'));
  const checks: (() => void)[] = [];
  follow(accounts.token('a long token'), { recheck: (check) => checks.push(check) });
  nowMs++;
  expect(checks[0]).toThrow('expired at 2030-01-31T00:00:00');
  expect(() => accounts.token('a long token')).toThrow('expired');
});
