// The editor of dashboards. It is loaded when a user first needs it.
import type { Panel as DashboardPanel, Section } from '@signaldb/dashboards';
import * as edit from '@signaldb/dashboards/edit';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { Button } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { Panel } from '../../ui/panel.tsx';
import { dragPanel } from './drag.ts';
import type { Editing } from './editing.ts';
import { JsonField } from './fields.tsx';
import { PanelEditor } from './panel-editor.tsx';
import { RowEditor, Settings } from './settings.tsx';
import { Variables } from './variables.tsx';
import { Versions } from './versions.tsx';

export { exported, newDashboard } from '@signaldb/dashboards/edit';
export { EditBar } from './edit-bar.tsx';

/** The buttons and handles on a panel. */
export const panelTools = ({ json, opened, open, onChange }: Editing, { id }: DashboardPanel) => (
  <>
    <Button
      kind="quiet"
      icon="edit"
      label="Edit the panel"
      isPressed={opened?.kind === 'panel' && opened.id === id}
      onClick={() => open({ kind: 'panel', id })}
    />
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

/** The button beside the title of a row or tab that has panels, and no further rows. */
export function rowTools({ json, open }: Editing, { path, title, layout }: Section) {
  const indexOf = () => edit.rowsOf(json).findIndex(({ section }) => String(section?.path) === String(path));
  return (
    layout.kind === 'grid' && (
      <Button
        kind="quiet"
        icon="edit"
        label={`Edit the row ${title}`}
        onClick={() => open({ kind: 'row', id: indexOf() })}
      />
    )
  );
}

const titles = {
  panel: 'Panel',
  row: 'Row',
  settings: 'Settings',
  variables: 'Variables',
  versions: 'Versions',
  json: 'JSON',
};

/** Nothing if the opened panel or row has been removed. */
function contentOf(editing: Editing): ComponentChildren {
  const { opened, dashboard, json, onChange } = editing;
  if (opened?.kind === 'panel') {
    const panel = dashboard.panels.find(({ id }) => id === opened.id);
    return panel && <PanelEditor key={panel.id} {...editing} panel={panel} />;
  }
  if (opened?.kind === 'row')
    return edit.rowsOf(json)[opened.id]?.section?.hasHeader && <RowEditor {...editing} index={opened.id} />;
  if (opened?.kind === 'settings') return <Settings {...editing} />;
  if (opened?.kind === 'variables') return <Variables {...editing} />;
  if (opened?.kind === 'versions') return <Versions {...editing} />;
  return opened && <JsonField name="The dashboard’s JSON" value={json} onApply={onChange} />;
}

/** The form beside the dashboard. It takes the focus when it opens, and returns it when it closes. */
export function Side(editing: Editing) {
  const { opened, open } = editing;
  useLayoutEffect(() => {
    if (!opened) return;
    const opener = document.activeElement as HTMLElement | null;
    document
      .querySelector<HTMLElement>('.panel-editor .panel-body :is(input, textarea, button)')
      ?.focus({ preventScroll: true });
    document.querySelector('.panel-editor .panel-body')?.scrollTo(0, 0);
    if (opened.kind === 'panel')
      document.querySelector(`[data-panel-id="${opened.id}"]`)?.scrollIntoView({ block: 'nearest' });
    return () =>
      queueMicrotask(() => document.activeElement === document.body && opener?.focus({ preventScroll: true }));
  }, [opened?.kind, opened?.id]);
  const content = contentOf(editing);
  if (!opened || !content) return null;
  return (
    <Panel
      title={titles[opened.kind]}
      class="panel-editor"
      actions={<Button kind="quiet" icon="close" label="Close" onClick={() => open(undefined)} />}
    >
      {content}
    </Panel>
  );
}
