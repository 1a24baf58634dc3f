import { durationMs, entryOf, panelTypes, stringOf } from '@signaldb/dashboards';
import * as edit from '@signaldb/dashboards/edit';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { panelUnits } from '../../model/panel-units.ts';
import { Button, Select } from '../../ui/controls.tsx';
import { Columns, Series } from './columns.tsx';
import type { PanelEditing } from './editing.ts';
import { Choice, Field, JsonField, LongTextField, NumberField, RepeatField, Text } from './fields.tsx';
import { displayOptions, LegendOptions, Options } from './options.tsx';
import { Queries } from './queries.tsx';
import { Mappings, Thresholds } from './value-rules.tsx';

const typeNames = {
  ...{ timeseries: 'Time series', stat: 'Stat', gauge: 'Gauge', bargauge: 'Bar gauge', table: 'Table' },
  ...{ heatmap: 'Heatmap', logs: 'Logs', text: 'Text', piechart: 'Pie chart', barchart: 'Bar chart' },
  ...{ histogram: 'Histogram', 'state-timeline': 'State timeline', 'status-history': 'Status history' },
  ...{ dashlist: 'List of dashboards', alertlist: 'List of alerts' },
};
const typesWithLegend = ['timeseries', 'piechart', 'barchart', 'histogram'];
const typesWithThresholds = [
  'timeseries',
  'stat',
  'gauge',
  'bargauge',
  'table',
  'barchart',
  'state-timeline',
  'status-history',
];

/** Its content exists only while it is open. */
function Group({
  name,
  startsOpen = false,
  children,
}: {
  name: string;
  startsOpen?: boolean;
  children: ComponentChildren;
}) {
  const [isOpen, setOpen] = useState(startsOpen);
  return (
    <details class="group" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{name}</summary>
      {isOpen && <div class="fields">{children}</div>}
    </details>
  );
}

/** The form for one panel. */
export function PanelEditor(props: PanelEditing) {
  const { json, panel, open, onChange } = props;
  function duplicate(): void {
    const copy = edit.withDuplicate(json, panel.id);
    onChange(copy.json);
    open({ kind: 'panel', id: copy.id });
  }
  return (
    <div class="fields">
      {edit.isEditable(json, panel) ? (
        <Content {...props} />
      ) : (
        <p class="muted">This is a library panel. Only its place can be changed.</p>
      )}
      <Group name="Place" startsOpen>
        <Place {...props} />
      </Group>
      <Group name="The panel’s JSON">
        <JsonField
          name="The panel’s JSON"
          value={edit.valueAt(json, panel.path)}
          onApply={(value) => onChange(edit.withValue(json, panel.path, value))}
        />
      </Group>
      <div class="row panel-actions">
        <Button icon="copy" onClick={duplicate}>
          Duplicate
        </Button>
        <Button icon="trash" onClick={() => onChange(edit.withoutPanel(json, panel.id))}>
          Remove the panel
        </Button>
      </div>
    </div>
  );
}

function Content(props: PanelEditing) {
  const { json, panel, onChange } = props;
  const { type } = panel;
  const hasQueries = !['text', 'dashlist', 'alertlist'].includes(type);
  const options = entryOf(displayOptions, type);
  return (
    <>
      <Text name="Title" value={panel.title} onChange={(title) => onChange(edit.withTexts(json, panel, { title }))} />
      <div class="side-by-side">
        <Choice
          name="Type"
          value={type}
          options={panelTypes.map((id) => [id, entryOf(typeNames, id) ?? id] as const)}
          onChange={(to) => onChange(edit.withType(json, panel, to))}
        />
        {hasQueries && type !== 'logs' && (
          <Choice
            name="Unit"
            value={edit.unitOf(panel)}
            options={panelUnits}
            onChange={(unit) => onChange(edit.withUnit(json, panel, unit))}
          />
        )}
      </div>
      {hasQueries && <Queries {...props} />}
      {type === 'text' && (
        <LongTextField
          name="Text"
          rows={10}
          value={stringOf(panel.options.content)}
          onChange={(text) => onChange(edit.withSetting(json, panel, ['options', 'content'], text))}
        />
      )}
      {type === 'table' && (
        <Group name="Columns" startsOpen>
          <Columns {...props} />
        </Group>
      )}
      {options && (
        <Group name="Display" startsOpen>
          <Options {...props} options={options} />
        </Group>
      )}
      {typesWithLegend.includes(type) && (
        <Group name="Legend">
          <LegendOptions {...props} />
        </Group>
      )}
      {type === 'timeseries' && (
        <Group name="Single series">
          <Series {...props} />
        </Group>
      )}
      {typesWithThresholds.includes(type) && (
        <>
          <Group key={type} name="Thresholds" startsOpen={/^stat$|gauge/.test(type)}>
            <Thresholds {...props} />
          </Group>
          <Group name="Value mappings">
            <Mappings {...props} />
          </Group>
        </>
      )}
      {hasQueries && (
        <Group name="Step and time range">
          <Times {...props} />
        </Group>
      )}
      <Group name="Description">
        <LongTextField
          name="Description, in Markdown"
          rows={3}
          value={panel.description}
          onChange={(description) => onChange(edit.withTexts(json, panel, { description }))}
        />
      </Group>
    </>
  );
}

function Times({ json, panel, onChange }: PanelEditing) {
  function field(key: 'interval' | 'timeFrom' | 'timeShift', name: string, example: string) {
    function set(text: string): void {
      if (text && !/[$/]|^now/.test(text) && !durationMs(text))
        throw new RangeError(`Type a duration, such as ${example}.`);
      onChange(edit.withQueryOptions(json, panel, { [key]: text || undefined }));
    }
    return <Text name={name} hint={`Such as ${example}`} value={panel[key]} onChange={(text) => set(text.trim())} />;
  }
  return (
    <div class="side-by-side">
      {field('interval', 'Least step', '1m')}
      {field('timeFrom', 'Own range', '24h')}
      {field('timeShift', 'Earlier by', '7d')}
    </div>
  );
}

function Place({ json, panel, dashboard, onChange }: PanelEditing) {
  const { id } = panel;
  const { grids, index, grid, item } = edit.placeOf(json, id);
  const position = grid.items.indexOf(item);
  const swap = (name: string, other = item) =>
    other !== item && <Button onClick={() => onChange(edit.withSwapped(json, id, other.id))}>{name}</Button>;
  return (
    <>
      {!grid.isAutomatic && (
        <div class="side-by-side">
          <NumberField
            name="Width, of 24"
            value={item.box.w}
            onChange={(w = 12) => onChange(edit.withBox(json, id, { w }))}
          />
          <NumberField name="Height" value={item.box.h} onChange={(h = 8) => onChange(edit.withBox(json, id, { h }))} />
        </div>
      )}
      {grids.length > 1 && (
        <Field name="Row">
          <Select
            label="Row"
            value={String(index)}
            options={grids.map(
              ({ title }, i) => [String(i), title || (i === 0 ? 'At the top' : `Row ${i + 1}`)] as const,
            )}
            onChange={(to) => onChange(edit.withBox(json, id, {}, Number(to)))}
          />
        </Field>
      )}
      <RepeatField
        dashboard={dashboard}
        value={panel.repeat?.variable ?? ''}
        onChange={(name) => onChange(edit.withRepeat(json, panel, name))}
      />
      <div class="row wrap">
        {swap('Move back', grid.items[position - 1])}
        {swap('Move forward', grid.items[position + 1])}
      </div>
    </>
  );
}
