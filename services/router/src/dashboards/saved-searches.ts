// Searches of logs and traces that users have saved under a name: docs/explore/logs.md#save-a-search.
import { ownersOf } from '@signaldb/access';
import { documentLimits } from '@signaldb/protocol';
import { z } from 'zod';
import { reject } from '../http/params.ts';
import { bodyOf, type Call, notFound } from './call.ts';
import { changedOwner, checkOwners } from './owners.ts';

const [kind, version] = ['search', 1];

const content = z.object({
  name: z.string().trim().min(1).max(100),
  signal: z.enum(['logs', 'traces']),
  /** The query string of the console's page. */
  params: z.string(),
});
type SavedSearch = z.output<typeof content> & { readonly uid: string; readonly owner: string | undefined };

/** Sorted by name. A search may quote rows, so an account with selectors doesn't get those of other teams. */
export async function listSearches({ documents, tenant, account }: Call): Promise<{ searches: SavedSearch[] }> {
  const teams = ownersOf(account, tenant);
  const stored = await documents.list({ tenant, kind });
  const searches = stored
    .filter(({ owner }) => !owner || teams.length === 0 || teams.includes(owner))
    .flatMap(({ id, owner, json }) => {
      const { version: own, ...search } = JSON.parse(json);
      return own === version ? [{ ...search, uid: id, owner } as SavedSearch] : [];
    });
  return { searches: searches.sort((a, b) => a.name.localeCompare(b.name)) };
}

async function searchToChange(call: Call) {
  const stored = (await call.documents.list({ tenant: call.tenant, kind })).find(({ id }) => id === call.params.uid);
  checkOwners(call, 'This search', [stored]);
  return stored;
}

/** Creates or replaces a search. */
export async function saveSearch(call: Call): Promise<{ message: string }> {
  const id = call.params.uid!;
  if (!/^[\w-]{1,40}$/.test(id)) reject('invalid uid: use 1 to 40 letters, digits, "-" or "_"');
  const json = JSON.stringify({ version, ...bodyOf(call, content) });
  if (json.length > documentLimits.chars)
    reject(`the search has more than ${documentLimits.chars} characters; shorten it`);
  const stored = await searchToChange(call);
  const owner = changedOwner(call, stored) ?? stored?.owner;
  await call.documents.change({ tenant: call.tenant, kind, id, json, ...(owner && { owner }) });
  return { message: 'Search saved' };
}

/** Responds with 404 if there is no such search. */
export async function removeSearch(call: Call): Promise<{ message: string }> {
  const { json: _, ...header } = (await searchToChange(call)) ?? notFound('Search');
  await call.documents.change(header);
  return { message: 'Search deleted' };
}
