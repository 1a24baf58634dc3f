import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import { fieldOf } from '../../client/log-fields.ts';
import { type LogLine, linesAt } from '../../client/loki.ts';
import { useLoad } from '../../client/use-load.ts';
import { change, param, select, view } from '../../client/view.ts';
import { formatSecond } from '../../model/format.ts';
import { searchedStrings, searchIn } from '../../model/log-search.ts';
import { Button, Select, Tabs } from '../../ui/controls.tsx';
import { ChoiceList } from '../../ui/lists.tsx';
import { Panel } from '../../ui/panel.tsx';
import { columns, defaultColumns, levelColumn, timeColumn, toggleColumn } from './columns.ts';
import { Fields, type FoundLines } from './fields.tsx';
import { LineDetails } from './line-details.tsx';
import { LogRow } from './log-row.tsx';

const shapes = [
  ['', 'Lines'],
  ['patterns', 'Patterns'],
  ['top', 'Top values'],
] as const;

export const ShapeTabs = () => (
  <Tabs value={param('shape')} options={shapes} onChange={(shape) => change({ shape, line: '' })} />
);

const columnCharsMax = 32;

/** The line that the URL names. It is loaded by itself if the list doesn't reach that far. */
function useChosenLine(query: string, lines: readonly LogLine[]): LogLine | undefined {
  const id = param('line');
  const time = /^\d{1,19}\b/.exec(id)?.[0];
  // A link may have only the time.
  const isChosen = (line: LogLine) => line.id === id || line.id.startsWith(`${id}-`);
  const listed = time === undefined ? undefined : lines.find(isChosen);
  const missing = listed ? undefined : time;
  const others = useLoad(async (signal) => (missing ? linesAt(query, BigInt(missing), signal) : []), [query, missing], {
    isTimeless: true,
  });
  return listed ?? others.data?.find(isChosen);
}

export function Lines(
  props: FoundLines & {
    note: string;
    actions?: ComponentChildren;
    onEnd?: (() => void) | undefined;
  },
) {
  const { query, lines, fields, extent, note } = props;
  const chosen = useChosenLine(query, lines);
  const wraps = param('wrap') !== 'no';
  const hasDate = formatSecond(view.range.fromMs).slice(0, 10) !== formatSecond(view.nowMs).slice(0, 10);
  const row = {
    columns: columns(),
    words: searchedStrings(param('text') || (searchIn(param('q'))?.text ?? '')),
    hasDate,
    wraps,
  };
  const names = fields.map(({ name }) => name);
  const widths = useMemo(() => {
    const charsOf = (name: string) => {
      if (name === timeColumn) return hasDate ? 18 : 12;
      if (name === levelColumn) return 7;
      const longest = lines.reduce((most, line) => Math.max(most, fieldOf(line, name).length), 4);
      return Math.min(columnCharsMax, longest) + (name === 'service_name' ? 3 : 0.2);
    };
    return row.columns.map((name) => `minmax(0, ${charsOf(name)}ch)`).join(' ');
  }, [lines, hasDate, row.columns.join()]);
  const options = [...new Set([...defaultColumns, ...row.columns, ...names])].map(
    (name) => [name, `${row.columns.includes(name) ? '✓ ' : ''}${name}`] as const,
  );
  const actions = (
    <>
      {props.actions}
      <span class="optional">
        <span class="menu">
          <Select label="Columns" value="" options={[['', 'Columns'], ...options]} onChange={toggleColumn} />
        </span>
        <Button isPressed={wraps} onClick={() => select({ wrap: wraps ? 'no' : '' })}>
          Wrap
        </Button>
      </span>
    </>
  );
  return (
    <div class="split logs" style={{ '--columns': `${widths} minmax(35%, 1fr) 16px` }}>
      {!chosen && <Fields {...{ query, lines, fields, extent }} />}
      <Panel title="Lines" note={note} class="grow" actions={actions}>
        {param('column') && (
          <div class="log-row heads muted">
            {[...row.columns, 'message'].map((name, i) => (
              <span key={i} class="clip" title={name}>
                {name}
              </span>
            ))}
          </div>
        )}
        <ChoiceList
          label="Log lines"
          items={lines}
          rowHeight={26}
          chosen={chosen}
          onChoose={({ id }) => select({ line: id })}
          onEnd={props.onEnd}
          onKey={(key) => key === 'Escape' && select({ line: '' })}
        >
          {(line) => <LogRow line={line} {...row} />}
        </ChoiceList>
      </Panel>
      {chosen && <LineDetails line={chosen} />}
    </div>
  );
}
