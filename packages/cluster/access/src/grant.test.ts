import { expect, it } from '@jest/globals';
import { parseAccessFile } from './access-file.ts';
import type { Account } from './account.ts';
import { Accounts } from './accounts.ts';
import { follow } from './grant.ts';
import { checkTenant, checkWrite } from './tenant.ts';

const ada = { name: 'ada', password: 'secret', tenants: ['a', 'b'], write: true };

/** Opens a call, changes the user in the file, and returns the check of the call. */
async function open(use: (account: Account) => void, change: object) {
  const accounts = new Accounts();
  const read = (user: object) => accounts.replace(parseAccessFile(JSON.stringify({ users: [user] }), 'auth.json'));
  read(ada);
  const checks: (() => void)[] = [];
  // The line end is that of a client's password file.
  const account = follow(await accounts.password('ada', 'secret\n'), { recheck: (check) => checks.push(check) })!;
  use(account);
  read({ ...ada, ...change });
  return { account, check: checks[0]! };
}

const reads = (account: Account) => checkTenant(account, 'a');
const writes = (account: Account) => {
  reads(account);
  checkWrite(account);
};

it.each([
  ['can only send', reads, { write: false, role: 'sender' }],
  ['was removed', reads, { name: 'bob' }],
  ['its secret was changed', reads, { password: 'other' }],
  ['has lost the tenant "a"', reads, { tenants: ['b'] }],
  ['has lost permission to write', writes, { write: false }],
  ['has lost the tenant "b"', () => {}, { tenants: ['a'] }],
])('an open call ends: %s', async (reason, use, change) => {
  expect((await open(use, change)).check).toThrow(reason);
});

it('an open call goes on if other permissions are lost, and can no longer begin to use them', async () => {
  const { account, check } = await open(reads, { tenants: ['a'], write: false });
  check();
  expect(() => checkTenant(account, 'b')).toThrow('may not use');
  expect(() => checkWrite(account)).toThrow('can only read');
});
