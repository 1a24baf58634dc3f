// The forms for a dashboard's settings and its rows.
import * as edit from '@signaldb/dashboards/edit';
import { listFolders } from '../../client/dashboards.ts';
import { mayChange } from '../../client/http.ts';
import { useLoad } from '../../client/use-load.ts';
import { view } from '../../client/view.ts';
import { parseRange } from '../../model/time-range.ts';
import { Button } from '../../ui/controls.tsx';
import type { Editing } from './editing.ts';
import { Choice, LongTextField, RepeatField, Switch, Text } from './fields.tsx';

const tagsIn = (text: string): string[] => [...new Set(text.split(',').map((tag) => tag.trim()))].filter(Boolean);

/** The folder, tags, default times and markers. */
export function Settings({ json, folderUid, dashboard, onChange }: Editing) {
  const { from, to, refresh, annotations } = dashboard;
  const folders = useLoad(listFolders, [], { isTimeless: true }).data ?? [];
  function setRange(range: { from: string; to: string }): void {
    if (!parseRange(range.from, range.to, view.nowMs))
      throw new Error('Type a time such as now-6h or now/d. The start must be before the end.');
    onChange(edit.withDefaultTimes(json, range));
  }
  return (
    <div class="fields">
      <LongTextField
        name="Description"
        rows={2}
        value={dashboard.description}
        onChange={(description) => onChange(edit.withDetails(json, { description }))}
      />
      <Choice
        name="Folder"
        value={folderUid}
        options={[
          ['', 'General'],
          ...folders
            .filter(({ uid, owner }) => uid === folderUid || mayChange(owner))
            .map(({ uid, path }) => [uid, path] as const),
        ]}
        onChange={(uid) => onChange(json, { folderUid: uid })}
      />
      <Text
        name="Tags"
        hint="With commas between them"
        value={dashboard.tags.join(', ')}
        onChange={(text) => onChange(edit.withDetails(json, { tags: tagsIn(text) }))}
      />
      <div class="side-by-side">
        <Text name="Default start" value={from} onChange={(text) => setRange({ from: text.trim(), to })} />
        <Text name="Default end" value={to} onChange={(text) => setRange({ from, to: text.trim() })} />
      </div>
      <Choice
        name="Default refresh"
        value={refresh}
        options={[['', 'None'], '5s', '10s', '30s', '1m', '5m', '15m', '1h']}
        onChange={(pause) => onChange(edit.withDefaultTimes(json, { refresh: pause }))}
      />
      <strong>Markers</strong>
      <small class="muted">Charts mark the events that are sent to POST /api/annotations with all of these tags.</small>
      {[...annotations.filter(({ stored }) => stored?.tags), undefined].map((annotation, i) => (
        <Text
          key={i}
          name={annotation ? `Tags of marker ${i + 1}` : 'Tags of a new marker'}
          hint="Such as deploy, $service"
          value={annotation?.stored?.tags?.join(', ') ?? ''}
          onChange={(text) => onChange(edit.withMarkedTags(json, tagsIn(text), annotation))}
        />
      ))}
    </div>
  );
}

/** The form for the row with this index. */
export function RowEditor({ json, dashboard, index, open, onChange }: Editing & { index: number }) {
  const rows = edit.rowsOf(json);
  const section = rows[index]!.section!;
  const set = (members: Parameters<typeof edit.withRow>[2]) => onChange(edit.withRow(json, index, members));
  function swap(other: number): void {
    onChange(edit.withSwappedRows(json, index, other));
    open({ kind: 'row', id: other });
  }
  function duplicate(): void {
    onChange(edit.withDuplicateRow(json, index));
    open({ kind: 'row', id: index + 1 });
  }
  function remove(): void {
    onChange(edit.withoutRow(json, index));
    open(undefined);
  }
  return (
    <div class="fields">
      <Text name="Title" value={section.title} onChange={(title) => set({ title })} />
      <Switch name="Collapsed at first" value={section.isCollapsed} onChange={(isCollapsed) => set({ isCollapsed })} />
      <RepeatField dashboard={dashboard} value={section.repeat} onChange={(repeat) => set({ repeat })} />
      <div class="row wrap">
        {rows[index - 1]?.section?.hasHeader && <Button onClick={() => swap(index - 1)}>Move up</Button>}
        {rows[index + 1]?.section?.hasHeader && <Button onClick={() => swap(index + 1)}>Move down</Button>}
        <Button icon="copy" onClick={duplicate}>
          Duplicate
        </Button>
        <Button icon="trash" onClick={remove}>
          Remove the row
        </Button>
      </div>
      <small class="muted">“Add a panel” adds one to this row. Removing the row keeps its panels.</small>
    </div>
  );
}
