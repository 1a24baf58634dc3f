import { useState } from 'preact/hooks';
import { dashboardPath, type ListedDashboard } from '../../client/dashboards.ts';
import { getJson, mayChange, request } from '../../client/http.ts';
import { useAction } from '../../client/use-action.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo } from '../../client/view.ts';
import { formatSecond } from '../../model/format.ts';
import { Button } from '../../ui/controls.tsx';
import { OwnerBadge } from '../../ui/owner-select.tsx';
import { Panel } from '../../ui/panel.tsx';
import { Empty, Loaded, Notice } from '../../ui/states.tsx';

type Deleted = ListedDashboard & { readonly deleted: string };

/** The deleted dashboards, latest first. */
export function Bin() {
  const load = useLoad(
    (signal) => getJson<Deleted[]>('api/dashboards/search', { deleted: 'true', limit: 20_000 }, signal),
    [],
    { isTimeless: true },
  );
  const { error, run } = useAction();
  const [restored, setRestored] = useState<Deleted>();
  async function send(method: 'PATCH' | 'DELETE', dashboard: Deleted): Promise<void> {
    if (method === 'DELETE' && !confirm(`Delete “${dashboard.title}” and all its versions permanently?`)) return;
    await request(`${dashboardPath(dashboard.uid)}/trash`, {}, { method });
    setRestored(method === 'PATCH' ? dashboard : undefined);
    load.retry();
  }
  const row = (dashboard: Deleted) => (
    <div key={dashboard.uid} class="row wrap">
      <strong class="clip">{dashboard.title}</strong>
      <small class="muted grow">
        {dashboard.folderTitle || 'General'}, deleted {formatSecond(Date.parse(dashboard.deleted))}
      </small>
      <OwnerBadge owner={dashboard.owner} />
      {mayChange(dashboard.owner) && (
        <>
          <Button label={`Restore ${dashboard.title}`} onClick={() => run(() => send('PATCH', dashboard))}>
            Restore
          </Button>
          <Button
            kind="quiet"
            icon="trash"
            label={`Delete ${dashboard.title} permanently`}
            onClick={() => run(() => send('DELETE', dashboard))}
          />
        </>
      )}
    </div>
  );
  return (
    <>
      {error && <Notice tone="bad">{error.message}</Notice>}
      {restored && (
        <Notice tone="good">
          <a class="imported" href={linkTo(`d/${restored.uid}`)}>
            {restored.title}
          </a>{' '}
          is restored.
        </Notice>
      )}
      <Panel title="Bin" note="Deleted dashboards stay here for 30 days">
        <Loaded load={load}>
          {(all) =>
            all.length > 0 ? (
              <div class="dashboard-list">{all.toSorted((a, b) => b.deleted.localeCompare(a.deleted)).map(row)}</div>
            ) : (
              <Empty icon="trash" title="The bin is empty" />
            )
          }
        </Loaded>
      </Panel>
    </>
  );
}
