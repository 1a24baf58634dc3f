import { createHook } from 'node:async_hooks';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { UserEntry } from './access-file.ts';
import { Accounts } from './accounts.ts';
import { hashOfNothing, hashPassword, isPasswordHash, verifyPassword } from './password-hash.ts';
import { cheapHash } from './testing/cheap-hash.ts';

let hashes = 0;
const counter = createHook({
  init: (_, type) => {
    if (type === 'SCRYPTREQUEST') hashes++;
  },
});
beforeAll(() => void counter.enable());
afterAll(() => void counter.disable());

const rights = { tenants: ['acme'], write: false };

it('checks one hash for every wrong answer, so that the time does not tell who is there', async () => {
  const accounts = new Accounts();
  const passwordHash = cheapHash('right');
  accounts.replace({
    users: new Map([
      ['ada', { name: 'ada', ...rights, passwordHash }],
      ['bob', { name: 'bob', ...rights, password: 'right' }],
    ]),
    tokens: new Map(),
    certificates: new Map(),
  });
  for (const name of ['nobody', 'ada', 'bob', 'nobody']) {
    hashes = 0;
    expect(await accounts.password(name, 'wrong')).toBeUndefined();
    expect([name, hashes]).toEqual([name, 1]);
  }
  expect(await accounts.password('ada', 'right')).toMatchObject({ name: 'ada' });
  expect(await accounts.password('bob', 'right')).toMatchObject({ name: 'bob' });
});

it('accepts a right password while the file is replaced, unless that password was changed', async () => {
  const file = (passwordHash: string, write: boolean) => ({
    users: new Map([['ada', { name: 'ada', tenants: ['acme'], write, passwordHash }]]),
    tokens: new Map(),
    certificates: new Map(),
  });
  let accounts = new Accounts();
  const [passwordHash, otherHash] = [cheapHash('right'), cheapHash('other')];
  accounts.replace(file(passwordHash, false));
  const first = accounts.password('ada', 'right');
  accounts.replace(file(passwordHash, true));
  expect(await first).toEqual({ name: 'ada', tenants: ['acme'], write: true });
  accounts = new Accounts();
  accounts.replace(file(passwordHash, false));
  const second = accounts.password('ada', 'right');
  accounts.replace(file(otherHash, false));
  expect(await second).toBeUndefined();
});

it('checks a right password only once, also if other parts of the file change', async () => {
  const ada = { name: 'ada', ...rights, passwordHash: cheapHash('right') };
  const file = (...users: UserEntry[]) => ({
    users: new Map(users.map((user) => [user.name, user])),
    tokens: new Map(),
    certificates: new Map(),
  });
  const accounts = new Accounts();
  accounts.replace(file(ada));
  await accounts.password('ada', 'right');
  accounts.replace(file(ada, { name: 'bob', ...rights, password: 'other' }));
  hashes = 0;
  expect(await accounts.password('ada', 'right')).toMatchObject({ name: 'ada' });
  expect(hashes).toBe(0);
  accounts.replace(file({ ...ada, passwordHash: cheapHash('new') }));
  expect(await accounts.password('ada', 'right')).toBeUndefined();
});

it('has a hash for users that are not there, as dear as those of the file', async () => {
  for (const like of [undefined, 'scrypt:15:4:2:AAAAAAAAAAAAAAAAAAAAAA:AAAAAAAAAAAAAAAAAAAAAA']) {
    expect(isPasswordHash(hashOfNothing(like))).toBe(true);
    expect(await verifyPassword('', hashOfNothing(like))).toBe(false);
  }
  expect(hashOfNothing('scrypt:15:4:2:AAAAAAAAAAAAAAAAAAAAAA:AAAAAAAAAAAAAAAAAAAAAA')).toMatch(/^scrypt:15:4:2:/);
});

it('verifies a password against its hash at the usual cost', async () => {
  expect(await verifyPassword('right', await hashPassword('right'))).toBe(true);
});
