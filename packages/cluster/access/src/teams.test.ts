import { expect, it } from '@jest/globals';
import { type Account, mayEdit, type RoleBinding } from './account.ts';
import { editedOwnersOf, mayEditAll, ownersOf, shareOf } from './owners.ts';
import { separateTeamsOfOne } from './teams.ts';

const shop: RoleBinding = { role: 'editor', tenants: ['t'], selectors: ['{a="b"}'], owner: 'shop' };

it.each<[string, Partial<Account>, restrictedBy: string, edits: string]>([
  ['a writer', { write: true }, '', 'all'],
  ['a writer of another tenant', { writeTenants: ['u'] }, '', ''],
  ['an editor', { bindings: [{ role: 'editor', tenants: '*' }] }, '', 'all'],
  ['a team’s editor', { bindings: [shop] }, 'shop', 'shop'],
  ['a team’s reader', { bindings: [{ ...shop, role: 'reader' }] }, 'shop', ''],
  ['a member who also reads all rows', { bindings: [shop, { role: 'reader', tenants: '*' }] }, '', 'shop'],
  ['a member who also sends', { bindings: [shop, { role: 'sender', tenants: '*' }] }, 'shop', 'shop'],
  ['a member who edits another tenant', { bindings: [shop, { role: 'editor', tenants: ['u'] }] }, 'shop', 'shop'],
  [
    'a member of another tenant’s team',
    { bindings: [shop, { ...shop, owner: 'bank', tenants: ['u'] }] },
    'shop',
    'shop',
  ],
])('the teams of %s', (_, rights, restrictedBy, edits) => {
  const account: Account = { name: 'ada', tenants: '*', write: false, ...rights };
  expect([ownersOf(account, 't').join(), shareOf(account, 't')]).toEqual([restrictedBy, restrictedBy]);
  expect(mayEditAll(account, 't') ? 'all' : editedOwnersOf(account, 't').join()).toBe(edits);
  expect(mayEdit(account, 't')).toBe(edits !== '');
});

it.each([
  [{ tenants: ['u'] }, false],
  [{ tenants: ['u', 't'] }, true],
  [{ tenants: '*' }, true],
  [{ tenants: [], tenantsClaim: 'tenants' }, true],
] as const)('a namesake with other selectors and %j is another owner: %s', (fields, isSeparate) => {
  const ada = { ...shop, owner: 'account:ada' };
  const teams = separateTeamsOfOne([ada, { ...ada, selectors: ['{a="c"}'], ...fields }]);
  expect(teams.map(({ name }) => name.includes('#'))).toEqual([isSeparate, isSeparate]);
});
