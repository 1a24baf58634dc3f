import { allFields } from '../../client/log-fields.ts';
import type { LogLine } from '../../client/loki.ts';
import { linkTo, param, select } from '../../client/view.ts';
import { formatTime, msOfNs } from '../../model/format.ts';
import { indented } from '../../model/log-text.ts';
import { Button, CopyButton, LongText, Tabs } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { Pairs, Panel } from '../../ui/panel.tsx';
import { columns, filterBy, toggleColumn } from './columns.ts';
import { LinesAround } from './lines-around.tsx';
import { bodyOf } from './log-row.tsx';

const tabs = [
  ['', 'Details'],
  ['1', 'Lines around'],
] as const;

export function LineDetails({ line }: { line: LogLine }) {
  const { traceId, spanId: span } = line;
  const isLabel = (name: string) => Object.hasOwn(line.fields, name);
  const message = bodyOf(line);
  const filterButtons = (name: string, value: string) => (
    <>
      <Button
        kind="quiet"
        icon="plus"
        label={`Only lines with this ${name}`}
        onClick={() => filterBy({ name, isLabel: isLabel(name) }, value)}
      />
      <Button
        kind="quiet"
        icon="minus"
        label={`No lines with this ${name}`}
        onClick={() => filterBy({ name, isLabel: isLabel(name) }, value, true)}
      />
      <Button
        kind="quiet"
        icon="columns"
        label={`Show ${name} as a column`}
        isPressed={columns().includes(name)}
        onClick={() => toggleColumn(name)}
      />
    </>
  );
  return (
    <Panel
      title="Log line"
      note={formatTime(msOfNs(line.timeNs))}
      class="details"
      actions={
        <Button kind="quiet" icon="close" label="Close the line" onClick={() => select({ line: '', around: '' })} />
      }
    >
      <div class="row wrap">
        <Tabs value={param('around')} options={tabs} onChange={(around) => select({ around })} />
        <span class="grow" />
        <CopyButton text={line.text} label="Copy the line" />
        {traceId && (
          <a class="button primary" href={linkTo(`traces/${encodeURIComponent(traceId)}`, { span })}>
            <Icon name="traces" /> Open trace
          </a>
        )}
      </div>
      {param('around') ? (
        <LinesAround key={line.id} line={line} />
      ) : (
        <>
          {message !== line.text && (
            <pre class="card">
              <LongText text={message} />
            </pre>
          )}
          <pre class="card">
            <LongText text={indented(line.text)} />
          </pre>
          <Pairs
            pairs={allFields(line)
              .filter(([, value]) => value.trimEnd() !== message)
              .sort()}
            actions={filterButtons}
          />
        </>
      )}
    </Panel>
  );
}
