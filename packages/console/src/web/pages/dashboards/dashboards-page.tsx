import { useState } from 'preact/hooks';
import { type ListedDashboard, listDashboards } from '../../client/dashboards.ts';
import { mayEdit } from '../../client/http.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo, param, select, view } from '../../client/view.ts';
import { hasAllWords } from '../../model/queries.ts';
import { Button, TextInput } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { lazy } from '../../ui/lazy.tsx';
import { Badge, Panel } from '../../ui/panel.tsx';
import { Empty, Loaded } from '../../ui/states.tsx';
import { ImportPanel, useImports } from './import-panel.tsx';

const AddPanel = lazy(async () => (await import('./add-panel.tsx')).AddPanel);

export const DashboardsPage = () => (view.path === 'dashboards/add' ? <AddPanel /> : <DashboardList />);

function DashboardList() {
  const load = useLoad(listDashboards, [], { isTimeless: true });
  const [isImporting, setImporting] = useState(false);
  const imports = useImports(load.retry, () => setImporting(true));
  const found = load.data?.filter(({ title, tags, folderTitle }) =>
    hasAllWords([title, folderTitle, ...tags].join(' '), param('find')),
  );
  // Built-in dashboards come last.
  const folders = [
    ...Map.groupBy(found ?? [], ({ source, folderTitle }) => `${+(source === 'builtin')}${folderTitle}`),
  ];
  return (
    <>
      <div class="toolbar">
        <TextInput
          label="Find a dashboard"
          hint="Title, folder or tag"
          value={param('find')}
          onInput={(find) => select({ find })}
        />
        {mayEdit('dashboards') && (
          <>
            <Button icon="upload" isPressed={isImporting} onClick={() => setImporting(!isImporting)}>
              Import
            </Button>
            <a class="button primary" href={linkTo('d')}>
              <Icon name="plus" /> New
            </a>
          </>
        )}
      </div>
      {isImporting && <ImportPanel imports={imports} />}
      <Loaded load={load}>
        {(all) =>
          folders.length > 0 ? (
            folders.sort(([a], [b]) => a.localeCompare(b)).map(([key, own]) => <Folder key={key} dashboards={own} />)
          ) : (
            <Empty icon="dashboards" title={all.length > 0 ? 'No dashboard matches' : 'No dashboards yet'}>
              {all.length === 0 && mayEdit('dashboards') && <p>Drop Grafana’s JSON files here. They open unchanged.</p>}
            </Empty>
          )
        }
      </Loaded>
    </>
  );
}

const sourceNames = { file: 'file', kubernetes: 'ConfigMap' } as const;

const Folder = ({ dashboards }: { dashboards: readonly ListedDashboard[] }) => (
  <Panel title={dashboards[0]!.folderTitle || 'General'}>
    <div class="dashboard-list">
      {dashboards.map(({ uid, title, tags, source, origin }) => (
        <a key={uid} href={linkTo(`d/${uid}`)}>
          <strong class="clip" title={title}>
            {title}
          </strong>
          <small class="clip muted grow">{tags.join(', ')}</small>
          {(source === 'file' || source === 'kubernetes') && (
            <span title={origin}>
              <Badge>{sourceNames[source]}</Badge>
            </span>
          )}
        </a>
      ))}
    </div>
  </Panel>
);
