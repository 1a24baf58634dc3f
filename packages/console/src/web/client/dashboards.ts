import { getJson, request, tenant } from './http.ts';

export type DashboardJson = Readonly<Record<string, unknown>>;

interface Place {
  readonly source: 'api' | 'file' | 'kubernetes' | 'builtin';
  /** The path of the file, or the ConfigMap. */
  readonly origin: string;
}

export interface ListedDashboard extends Place {
  readonly uid: string;
  readonly title: string;
  readonly tags: readonly string[];
  readonly folderTitle: string;
  readonly folderUid?: string;
}

export interface StoredDashboard {
  /** With `uid` and `version`, in both schemas. */
  readonly dashboard: DashboardJson;
  readonly meta: Place & { readonly canSave: boolean; readonly folderUid?: string };
}

export interface Saved {
  readonly uid: string;
  readonly version: number;
}

/** The route of a dashboard. */
export const dashboardPath = (uid: string): string => `api/dashboards/uid/${encodeURIComponent(uid)}`;

export const listDashboards = (signal?: AbortSignal): Promise<ListedDashboard[]> =>
  getJson('api/dashboards', {}, signal);

/** `owner` is the tenant that has it, if that isn't the current one. */
export const getDashboard = async (uid: string, signal?: AbortSignal, owner = tenant()): Promise<StoredDashboard> =>
  (await request(dashboardPath(uid), {}, { signal, headers: { 'x-scope-orgid': encodeURIComponent(owner) } })).json();

export interface Folder {
  readonly uid: string;
  readonly title: string;
  /** With the titles of its parents. */
  readonly path: string;
  /** 0 if only files name it. */
  readonly version: number;
}

/** All folders, in the order of their paths. */
export async function listFolders(signal?: AbortSignal): Promise<Folder[]> {
  const all = await getJson<(Omit<Folder, 'path'> & { parentUid?: string })[]>(
    'api/dashboards/search',
    { type: 'dash-folder', limit: 5000 },
    signal,
  );
  const below = (parent: string | undefined, prefix: string): Folder[] =>
    all
      .filter(({ parentUid }) => parentUid === parent)
      .flatMap((one) => [{ ...one, path: prefix + one.title }, ...below(one.uid, `${prefix}${one.title} / `)]);
  return below(undefined, '');
}

/** Rejects if the stored dashboard has another version than this one. */
export const saveDashboard = async (
  dashboard: DashboardJson,
  options: { overwrite?: boolean; folderUid?: string; message?: string } = {},
): Promise<Saved> =>
  (await request('api/dashboards/db', {}, { body: JSON.stringify({ dashboard, ...options }) })).json();

/** Sends a file as it is, so that an error names a line of it. */
export const importDashboard = async (body: string | Blob, overwrite = false, folderUid?: string): Promise<Saved> =>
  (await request('api/dashboards', { overwrite: String(overwrite), folderUid }, { body })).json();

export const deleteDashboard = async (uid: string): Promise<unknown> =>
  request(dashboardPath(uid), {}, { method: 'DELETE' });

/** Whether saving has failed because it would replace another version. */
export const isConflict = (error: unknown): boolean => (error as Error).cause === 412;

/** `crypto.randomUUID` exists only on localhost and over HTTPS. */
export const newUid = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(7)), (byte) => byte.toString(16).padStart(2, '0')).join('');
