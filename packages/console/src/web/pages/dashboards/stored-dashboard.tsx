// The page of one dashboard: it loads the JSON, and has the draft while the user edits it.
import { readDashboard } from '@signaldb/dashboards';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { getDashboard, type StoredDashboard } from '../../client/dashboards.ts';
import { download } from '../../client/download.ts';
import { defaultOwner, mayChange, mayEdit, tenant } from '../../client/http.ts';
import { useAction } from '../../client/use-action.ts';
import { useLoad } from '../../client/use-load.ts';
import { go, linkTo, linkWith, param, view } from '../../client/view.ts';
import { Button } from '../../ui/controls.tsx';
import { addRecent, Star } from '../../ui/favourites.tsx';
import { Icon } from '../../ui/icon.tsx';
import { lazy, loadStyles } from '../../ui/lazy.tsx';
import { OwnerBadge } from '../../ui/owner-select.tsx';
import { Loaded, Notice } from '../../ui/states.tsx';
import type { BoardEditor, PanelActions } from '../dashboard/board.ts';
import { DashboardView } from '../dashboard/dashboard-view.tsx';
import type { Draft, Editing, Opened } from '../dashboard-editor/editing.ts';

const MarkerDialog = lazy(async () => (await import('./marker-dialog.tsx')).MarkerDialog);

/** The steps of each changed draft, oldest first, by tenant and uid. They remain while the user looks at other pages. */
const drafts = new Map<string, readonly Draft[]>();
const undoStepsMax = 100;

addEventListener('beforeunload', (event) => {
  // A field adds its text to the draft when it loses the focus.
  (document.activeElement as HTMLElement | null)?.blur();
  if (drafts.size > 0) event.preventDefault();
});

/** It is loaded before the first draft is made. */
let editor: typeof import('../dashboard-editor/index.tsx');

async function loadEditor(): Promise<typeof editor> {
  if (editor) return editor;
  [editor] = await Promise.all([import('../dashboard-editor/index.tsx'), loadStyles('dashboard-editor')]).catch(() => {
    throw new Error('The editor could not be loaded. Reload the page.');
  });
  return editor;
}

/** `home` is set if the dashboard belongs to another tenant than its data. */
type Found = StoredDashboard & { readonly home?: string };

async function find(uid: string, signal: AbortSignal): Promise<Found> {
  if (!uid) {
    const dashboard = (await loadEditor()).newDashboard('New dashboard');
    return { dashboard, meta: { source: 'api', origin: '', canSave: false, folderUid: param('folder') } };
  }
  const home = param('owner');
  return getDashboard(uid, signal).catch(async (error: Error) => {
    if (error.cause !== 404 || !home) throw error;
    const { dashboard, meta } = await getDashboard(uid, signal, home);
    return { dashboard, home, meta: { ...meta, owner: undefined, canSave: false, folderUid: '' } };
  });
}

export function StoredDashboardPage() {
  const uid = view.path.split('/')[1] ?? '';
  const load = useLoad((signal) => find(uid, signal), [uid], { isTimeless: true });
  return <Loaded load={load}>{(found) => <Editable uid={uid} {...found} />}</Loaded>;
}

/** The state of editing. `steps` is undefined while the dashboard is only viewed. */
function useEditing(uid: string, stored: Draft) {
  const key = `${tenant()}/${uid}`;
  const [saved, setSaved] = useState(stored);
  const [steps, setOwnSteps] = useState(drafts.get(key) ?? (uid ? undefined : [saved]));
  const [opened, open] = useState<Opened>();
  const [results, onResults] = useState<Parameters<BoardEditor['onResults']>[0]>();
  const draft = steps?.at(-1) ?? saved;
  const dashboard = useMemo(() => readDashboard(draft.json), [draft.json]);

  function setSteps(next: readonly Draft[] | undefined): void {
    if (next && next.length > 1) drafts.set(key, next);
    else drafts.delete(key);
    if (!next) open(undefined);
    setOwnSteps(next);
  }
  const editing: Editing = {
    ...{ ...draft, uid, dashboard, opened, open },
    fieldNames: (panel) => (results?.id === panel.id ? results.fieldNames(panel) : []),
    onChange(json, place) {
      readDashboard(json); // JSON that the user has typed may be no dashboard.
      const next = { ...draft, ...place, json };
      if (JSON.stringify(next) !== JSON.stringify(draft))
        setSteps([steps![0]!, ...steps!.slice(1).slice(-undoStepsMax), next]);
    },
    onSaved(next) {
      setSaved(next);
      setSteps(undefined);
    },
  };
  const onBoard: BoardEditor | undefined = steps && {
    panelId: opened?.kind === 'panel' ? opened.id : undefined,
    panelTools: (panel) => editor.panelTools(editing, panel),
    rowTools: (section) => editor.rowTools(editing, section),
    onResults,
  };
  return { editing, onBoard, steps, setSteps, start: () => loadEditor().then(() => setSteps([saved])) };
}

/** `uid` is empty for a dashboard that isn't saved yet. */
function Editable({ uid, dashboard: json, meta, home }: Found & { uid: string }) {
  const owner = meta.canSave ? (meta.owner ?? '') : defaultOwner(param('team'));
  const { editing, onBoard, steps, setSteps, start } = useEditing(uid, {
    json,
    folderUid: meta.folderUid ?? '',
    owner,
  });
  const { dashboard } = editing;
  const { error, run } = useAction();
  useEffect(() => void (uid && addRecent(uid)), []);
  async function exportFile(): Promise<void> {
    const file = (await loadEditor()).exported(editing.json);
    download(`${dashboard.title}.json`, new Blob([JSON.stringify(file, null, 2)]));
  }
  const storedOwner = meta.canSave ? editing.owner : meta.owner;
  const [markedMs, mark] = useState<number>();
  const actions: PanelActions = {
    edit: (id) => run(() => start().then(() => editing.open({ kind: 'panel', id }))),
    copy: (panel) =>
      go(
        linkTo('dashboards/add', {
          dashboard: uid,
          home,
          panel,
          title: dashboard.panels.find(({ id }) => id === panel)?.title,
        }),
      ),
    mark: !home && mayChange(storedOwner) ? mark : undefined,
  };
  const toolbar = (
    <>
      {!steps && <OwnerBadge owner={storedOwner} />}
      {home && (
        <span class="muted">
          A dashboard of {home}, with the data of {tenant()}
        </span>
      )}
      {uid && !home && <Star uid={uid} title={dashboard.title} />}
      {!steps && (
        <a
          class="button quiet"
          href={linkWith({ kiosk: 1 })}
          title="Hide the menus, until you press Escape"
          aria-label="Kiosk mode"
        >
          <Icon name="fit" />
        </a>
      )}
      {!steps && mayEdit() && (
        <Button icon="edit" onClick={() => run(start)}>
          Edit
        </Button>
      )}
      <Button icon="download" label="Export the JSON" onClick={() => run(exportFile)} />
    </>
  );
  return (
    <>
      {error && <Notice tone="bad">{error.message}</Notice>}
      {steps && steps[0]!.json.version < Number(json.version) && (
        <Notice>This dashboard has been saved since you began these changes. Cancel shows the new version.</Notice>
      )}
      {steps && <editor.EditBar {...editing} {...{ steps, setSteps }} isOwn={meta.canSave} />}
      {markedMs !== undefined && (
        <MarkerDialog uid={uid} hasOwner={!!storedOwner} timeMs={markedMs} onClose={() => mark(undefined)} />
      )}
      <div class="edited">
        <div class="stack grow">
          <DashboardView
            {...{ dashboard, uid, toolbar }}
            editor={onBoard}
            actions={!steps && mayEdit() ? actions : undefined}
          />
        </div>
        {steps && <editor.Side {...editing} />}
      </div>
    </>
  );
}
