import type { Account, Team } from '@signaldb/access';

/** Each team has the namespace of its name. The team `abroad` may use only another tenant. */
export const teams: readonly Team[] = ['shop', 'bank', 'abroad'].map((name) => ({
  name,
  selectors: [`{namespace="${name}"}`],
  tenants: name === 'abroad' ? ['other'] : '*',
  isDeclared: true,
}));

/** The `operator`, an `editor` without selectors, or an editor in some teams. `shop bank:reader` only reads in the second. */
export function accountNamed(name: string): Account {
  if (name === 'operator') return { name, tenants: '*', write: true };
  const tenants = ['default'];
  const bindings = name.split(' ').map((membership) => {
    const [owner, role = 'editor'] = membership.split(':') as [string, 'reader'?];
    const team = teams.find((one) => one.name === owner);
    return { role, tenants, selectors: team?.selectors, owner: team?.name } as const;
  });
  return { name, tenants, write: false, bindings };
}
