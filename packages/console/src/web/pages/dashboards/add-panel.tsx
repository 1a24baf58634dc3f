import { type Json, type Language, readDashboard } from '@signaldb/dashboards';
import { newDashboard, withCopiedPanel, withNewPanel } from '@signaldb/dashboards/edit';
import { useState } from 'preact/hooks';
import { getDashboard, listDashboards, newUid, saveDashboard } from '../../client/dashboards.ts';
import { defaultOwner, mayChange } from '../../client/http.ts';
import { useAction } from '../../client/use-action.ts';
import { useLoad } from '../../client/use-load.ts';
import { go, linkTo, param, view } from '../../client/view.ts';
import { languageNames } from '../../model/alerts/rule-draft.ts';
import { Button, Form, Select, TextInput } from '../../ui/controls.tsx';
import { OwnerSelect } from '../../ui/owner-select.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Empty, Loaded, Notice } from '../../ui/states.tsx';
import { Field } from '../dashboard-editor/fields.tsx';

const lastKey = 'signaldb.dashboard';

async function withNamedPanel(json: Json, title: string): Promise<Json> {
  const { dashboard } = await getDashboard(param('dashboard'), undefined, param('home') || undefined);
  const { panels, variables } = readDashboard(dashboard);
  const panel = panels.find(({ id }) => String(id) === param('panel'));
  if (!panel) throw new Error('The panel has been removed from its dashboard.');
  return withCopiedPanel(json, { ...panel, title }, variables);
}

/** Adds the query in the URL, or a copy of the panel that it names, to a dashboard that the user chooses. */
export function AddPanel() {
  const load = useLoad(listDashboards, [], { isTimeless: true });
  const [language, query] = [param('language') as Language, param('q')];
  const also = view.params.getAll('also');
  const [title, setTitle] = useState(param('title') || query.replace(/\s+/g, ' ').slice(0, 60));
  const [chosen, setChosen] = useState(localStorage.getItem(lastKey));
  const [name, setName] = useState('');
  const { error, run } = useAction();
  const [owner, setOwner] = useState(defaultOwner());
  const isCopy = param('dashboard') !== '';
  if (!isCopy && !(query && Object.hasOwn(languageNames, language))) return <Empty title="This link has no query" />;
  const editable = load.data?.filter((one) => one.source === 'api' && mayChange(one.owner)) ?? [];
  const uid = editable.find((dashboard) => dashboard.uid === chosen)?.uid ?? '';

  async function add(): Promise<void> {
    const before = uid
      ? (await getDashboard(uid)).dashboard
      : { ...newDashboard(name.trim() || 'New dashboard'), uid: newUid() };
    const content = { title, language, query, also, type: param('type') || 'timeseries', unit: param('unit') };
    const after = isCopy ? await withNamedPanel(before, title) : withNewPanel(before, content).json;
    const saved = await saveDashboard(after, { owner: uid ? undefined : owner });
    localStorage.setItem(lastKey, saved.uid);
    go(linkTo(`d/${saved.uid}`));
  }

  return (
    <Panel title="Add to dashboard" note={languageNames[language]} class="add-panel">
      <Loaded load={load}>
        {() => (
          <Form class="fields padded" onSubmit={() => run(add)}>
            {isCopy ? (
              <p class="muted">The panel is copied with the variables that it needs.</p>
            ) : (
              <pre>{[query, ...also].join('\n\n')}</pre>
            )}
            <Field name="Title of the panel">
              <TextInput label="Title of the panel" value={title} onInput={setTitle} />
            </Field>
            <Field name="Dashboard">
              <Select
                label="Dashboard"
                value={uid}
                options={[
                  ['', 'A new dashboard'],
                  ...editable.map(
                    (one) => [one.uid, [one.folderTitle, one.title].filter(Boolean).join(' / ')] as const,
                  ),
                ]}
                onChange={setChosen}
              />
            </Field>
            {!uid && (
              <Field name="Title of the dashboard">
                <TextInput label="Title of the dashboard" hint="New dashboard" value={name} onInput={setName} />
              </Field>
            )}
            {error && <Notice tone="bad">{error.message}</Notice>}
            <div class="row">
              {!uid && <OwnerSelect value={owner} onChange={setOwner} />}
              <Button kind="primary">Add</Button>
              <Button onClick={() => history.back()}>Cancel</Button>
            </div>
          </Form>
        )}
      </Loaded>
    </Panel>
  );
}
