import type { Language } from '@signaldb/dashboards';
import { newDashboard, withNewPanel } from '@signaldb/dashboards/edit';
import { useState } from 'preact/hooks';
import { getDashboard, listDashboards, newUid, saveDashboard } from '../../client/dashboards.ts';
import { useAction } from '../../client/use-action.ts';
import { useLoad } from '../../client/use-load.ts';
import { go, linkTo, param, view } from '../../client/view.ts';
import { languageNames } from '../../model/rule-draft.ts';
import { Button, Form, Select, TextInput } from '../../ui/controls.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Empty, Loaded, Notice } from '../../ui/states.tsx';
import { Field } from '../dashboard-editor/fields.tsx';

const lastKey = 'signaldb.dashboard';

/** Adds the query in the URL to a dashboard that the user chooses. */
export function AddPanel() {
  const load = useLoad(listDashboards, [], { isTimeless: true });
  const [language, query] = [param('language') as Language, param('q')];
  const also = view.params.getAll('also');
  const [title, setTitle] = useState(param('title') || query.replace(/\s+/g, ' ').slice(0, 60));
  const [chosen, setChosen] = useState(localStorage.getItem(lastKey));
  const [name, setName] = useState('');
  const { error, run } = useAction();
  if (!query || !Object.hasOwn(languageNames, language)) return <Empty title="This link has no query" />;
  const editable = load.data?.filter(({ source }) => source === 'api') ?? [];
  const uid = editable.find((dashboard) => dashboard.uid === chosen)?.uid ?? '';

  async function add(): Promise<void> {
    const before = uid
      ? (await getDashboard(uid)).dashboard
      : { ...newDashboard(name.trim() || 'New dashboard'), uid: newUid() };
    const content = { title, language, query, also, type: param('type') || 'timeseries', unit: param('unit') };
    const saved = await saveDashboard(withNewPanel(before, content).json);
    localStorage.setItem(lastKey, saved.uid);
    go(linkTo(`d/${saved.uid}`));
  }

  return (
    <Panel title="Add to dashboard" note={languageNames[language]} class="add-panel">
      <Loaded load={load}>
        {() => (
          <Form class="fields padded" onSubmit={() => run(add)}>
            <pre>{[query, ...also].join('\n\n')}</pre>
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
              <Button kind="primary">Add</Button>
              <Button onClick={() => history.back()}>Cancel</Button>
            </div>
          </Form>
        )}
      </Loaded>
    </Panel>
  );
}
