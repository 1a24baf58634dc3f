// Who may change a dashboard, a folder or an annotation: docs/explore/dashboards.md#owners.
import { editedOwnersOf, findTeam, mayEditAll, mayName, OwnerError, ownerAfterChange } from '@signaldb/access';
import { reject } from '../http/params.ts';
import { type Call, valuesOf } from './call.ts';

interface Owned {
  readonly owner?: string | undefined;
}

/** Whether the caller, if it is an editor, may change an object. */
export function mayChange({ account, tenant }: Call, { owner }: Owned): boolean {
  return !owner || mayEditAll(account, tenant) || editedOwnersOf(account, tenant).includes(owner);
}

/** Responds with 403 if one of the objects belongs to another team. `what` names them in the message. */
export function checkOwners(call: Call, what: string, objects: readonly (Owned | undefined)[]): void {
  const foreign = objects.find((object) => object && !mayChange(call, object));
  if (foreign)
    throw new OwnerError(
      `${what} belongs to ${JSON.stringify(foreign.owner)}, and you are no editor in that team. Ask one, or an operator`,
    );
}

/**
 * Checks a change, and returns its field `owner` for the control plane: undefined if the owner stays, and empty if it is
 * removed. Without the parameter `owner`, a new object gets the owner of its `parent`.
 */
export function changedOwner(call: Call, stored: Owned | undefined, parent?: Owned): string | undefined {
  const [requested] = valuesOf(call.query, 'owner');
  const owner = ownerAfterChange(call.account, call.tenant, stored, requested ?? (stored ? undefined : parent?.owner));
  if (owner === stored?.owner) return undefined;
  if (requested && !findTeam(call.teams, call.tenant, requested))
    reject(`invalid owner: this tenant has no team ${JSON.stringify(requested)}`);
  return owner ?? '';
}

/** The owners that the caller may give to a new object. */
export const listOwners = (call: Call): { owners: string[] } => ({
  owners: call.teams
    .filter((team) => mayName(team, call.tenant) && mayChange(call, { owner: team.name }))
    .map(({ name }) => name)
    .sort(),
});
