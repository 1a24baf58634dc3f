// The page of one dashboard: it loads the JSON, and has the draft while the user edits it.
import { type Panel as DashboardPanel, type Json, readDashboard } from '@signaldb/dashboards';
import * as edit from '@signaldb/dashboards/edit';
import { useMemo, useState } from 'preact/hooks';
import {
  deleteDashboard,
  getDashboard,
  isConflict,
  newUid,
  type StoredDashboard,
  saveDashboard,
} from '../../client/dashboards.ts';
import { download } from '../../client/download.ts';
import { mayEdit, tenant } from '../../client/http.ts';
import { useAction } from '../../client/use-action.ts';
import { useLoad } from '../../client/use-load.ts';
import { go, linkTo, view } from '../../client/view.ts';
import { Button } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Loaded, Notice } from '../../ui/states.tsx';
import { DashboardView } from '../dashboard/dashboard-view.tsx';
import { dragPanel } from './drag.ts';
import { JsonField, TextField } from './fields.tsx';
import { PanelEditor } from './panel-editor.tsx';

/** The versions of each draft, oldest first, by tenant and uid. They remain while the user looks at other pages. */
const drafts = new Map<string, readonly Json[]>();
const undoStepsMax = 100;

addEventListener('beforeunload', (event) => {
  if ([...drafts.values()].some(({ length }) => length > 1)) event.preventDefault();
});

const emptyPanel = { title: 'New panel', type: 'timeseries', unit: '', language: 'promql', query: '' } as const;

/** JSON with an error isn't in the draft, so saving would lose it. */
function checkTypedJson(): void {
  if (document.querySelector('.panel-editor [aria-invalid=true]'))
    throw new Error('The JSON has an error. Correct it, or close its editor to discard it.');
}

export function StoredDashboardPage() {
  const uid = view.path.split('/')[1] ?? '';
  const load = useLoad(
    async (signal): Promise<StoredDashboard> =>
      uid
        ? getDashboard(uid, signal)
        : { dashboard: edit.newDashboard('New dashboard'), meta: { source: 'api', origin: '', canSave: true } },
    [uid],
    { isTimeless: true },
  );
  return <Loaded load={load}>{(stored) => <Editable uid={uid} stored={stored} />}</Loaded>;
}

/** `uid` is empty for a dashboard that isn't saved yet. */
function Editable({ uid, stored: { dashboard, meta } }: { uid: string; stored: StoredDashboard }) {
  const key = `${tenant()}/${uid}`;
  const [saved, setSaved] = useState<Json>(dashboard);
  const [versions, setVersions] = useState(drafts.get(key) ?? (uid ? undefined : [saved]));
  const [opened, setOpened] = useState<number | 'json'>();
  const { error, run, clear } = useAction();
  const json = versions?.at(-1) ?? saved;
  const model = useMemo(() => readDashboard(json), [json]);
  const { title, panels } = model;

  function setDraft(next: readonly Json[] | undefined): void {
    if (next) drafts.set(key, next);
    else drafts.delete(key);
    setVersions(next);
    clear();
  }
  function onChange(next: Json): void {
    readDashboard(next); // JSON that the user has typed may be no dashboard.
    if (JSON.stringify(next) !== JSON.stringify(json))
      setDraft([versions![0]!, ...versions!.slice(1).slice(-undoStepsMax), next]);
  }
  function addPanel(): void {
    const added = edit.withNewPanel(json, emptyPanel);
    onChange(added.json);
    setOpened(added.id);
  }
  function close(): void {
    setDraft(undefined);
    setOpened(undefined);
  }
  async function save(overwrite = false): Promise<void> {
    checkTypedJson();
    // The version is the one on which the draft is based, whatever its JSON says.
    const { version } = await saveDashboard(edit.withIdentity(json, uid, versions![0]!.version), overwrite);
    setSaved(edit.withIdentity(json, uid, version));
    close();
  }
  async function saveAsNew(): Promise<void> {
    checkTypedJson();
    const isRenamed = !uid || title !== readDashboard(versions![0]).title;
    const named = isRenamed ? json : edit.withDashboardTitle(json, `${title} (copy)`);
    const copy = await saveDashboard(edit.withIdentity(named, newUid(), 0));
    close();
    go(`#/d/${copy.uid}?${view.params}`);
  }
  function discard(): void {
    if (versions!.length > 1 && !confirm('Discard your changes?')) return;
    close();
    if (!uid) go(linkTo('dashboards'));
  }
  async function remove(): Promise<void> {
    if (!confirm(`Delete the dashboard “${title}” for good?`)) return;
    await deleteDashboard(uid);
    close();
    go(linkTo('dashboards'));
  }
  const exportFile = () => download(`${title}.json`, new Blob([JSON.stringify(edit.exported(json), null, 2)]));

  const isOwn = uid !== '' && meta.canSave;
  const panel = panels.find(({ id }) => id === opened);
  const tools = ({ id }: DashboardPanel) => (
    <>
      <Button kind="quiet" icon="edit" label="Edit the panel" isPressed={id === opened} onClick={() => setOpened(id)} />
      <span
        class="button quiet moves"
        title="Drag to move"
        onPointerDown={(event) => dragPanel(event, false, json, onChange)}
      >
        <Icon name="move" />
      </span>
      <span class="resizes" title="Drag to resize" onPointerDown={(event) => dragPanel(event, true, json, onChange)} />
    </>
  );
  const toolbar = (
    <>
      {!versions && mayEdit('dashboards') && (
        <Button icon="edit" onClick={() => setDraft([saved])}>
          Edit
        </Button>
      )}
      <Button icon="download" label="Export the JSON" onClick={exportFile} />
    </>
  );
  return (
    <>
      {versions && (
        <div class="stack edit-bar">
          <div class="row wrap">
            <TextField
              name="Title of the dashboard"
              value={title}
              onChange={(text) => onChange(edit.withDashboardTitle(json, text))}
            />
            <Button icon="plus" onClick={addPanel}>
              Add a panel
            </Button>
            <Button isPressed={opened === 'json'} onClick={() => setOpened(opened === 'json' ? undefined : 'json')}>
              JSON
            </Button>
            <Button onClick={() => versions.length > 1 && setDraft(versions.slice(0, -1))}>Undo</Button>
            {isOwn && <Button icon="trash" label="Delete the dashboard" onClick={() => run(remove)} />}
            {isOwn && <Button onClick={() => run(saveAsNew)}>Save a copy</Button>}
            <Button onClick={discard}>Cancel</Button>
            <Button kind="primary" onClick={() => run(isOwn ? save : saveAsNew)}>
              {isOwn || !uid ? 'Save' : 'Save a copy'}
            </Button>
          </div>
          {error && isConflict(error) ? (
            <Notice>
              Somebody has saved this dashboard since you opened it. Save a copy, or{' '}
              <Button onClick={() => run(() => save(true))}>Overwrite their changes</Button>
            </Notice>
          ) : (
            error && <Notice tone="bad">{error.message}</Notice>
          )}
        </div>
      )}
      <div class="edited">
        <div class="stack grow">
          <DashboardView dashboard={model} {...{ uid, toolbar }} {...(versions && { panelTools: tools })} />
        </div>
        {versions && (panel || opened === 'json') && (
          <Panel
            title={panel ? 'Panel' : 'JSON'}
            class="panel-editor"
            actions={<Button kind="quiet" icon="close" label="Close" onClick={() => setOpened(undefined)} />}
          >
            {panel ? (
              <PanelEditor key={panel.id} {...{ json, panel, onChange }} />
            ) : (
              <JsonField name="The dashboard’s JSON" value={json} onApply={onChange} />
            )}
          </Panel>
        )}
      </div>
    </>
  );
}
