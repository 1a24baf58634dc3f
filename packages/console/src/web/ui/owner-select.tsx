import { getJson, mayEdit, mayEditAll, session } from '../client/http.ts';
import { useLoad } from '../client/use-load.ts';
import { Select } from './controls.tsx';

/** Names the owner of an object, if it has one. */
export const OwnerBadge = ({ owner }: { owner: string | undefined }) =>
  owner ? (
    <span class="badge owner clip" title={`Owner: ${owner}`}>
      {owner}
    </span>
  ) : null;

/** The owners among which the user can choose, with '' for none. Only an editor without selectors changes a stored one. */
export function useOwners(isStored = false): string[] {
  const mayChoose = session?.authentication && (isStored ? mayEditAll() : mayEdit());
  const { data = [] } = useLoad(
    async (signal) => (mayChoose ? (await getJson<{ owners: string[] }>('api/owners', {}, signal)).owners : []),
    [mayChoose],
    { isTimeless: true },
  );
  return mayEditAll() ? ['', ...data] : data;
}

interface Choice {
  /** Empty for no owner. A new object begins with `defaultOwner()`. */
  readonly value: string;
  readonly label?: string;
  onChange(owner: string): void;
}

/** A menu of these owners. If there is no choice, it only names the owner. */
export function OwnerMenu({ owners, label = 'Owner', value, onChange }: Choice & { owners: readonly string[] }) {
  if (owners.every((owner) => owner === value)) return <OwnerBadge owner={value} />;
  const options = owners.map((owner) => [owner, owner ? `Owner: ${owner}` : 'No owner'] as const);
  return <Select {...{ label, value, options, onChange }} />;
}

/** Chooses the owner of one object. Pass the value to `request` as its option `owner`. */
export const OwnerSelect = ({ isStored, ...choice }: Choice & { isStored?: boolean }) => (
  <OwnerMenu owners={useOwners(isStored)} {...choice} />
);
