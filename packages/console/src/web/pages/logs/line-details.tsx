import { type LogLine, logLines } from '../../client/loki.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo, param, select } from '../../client/view.ts';
import { formatTime, msOfNs } from '../../model/format.ts';
import { indented } from '../../model/log-text.ts';
import { matcher } from '../../model/queries.ts';
import { addFilter, Button, CopyButton, LongText, Tabs } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { Level } from '../../ui/log-level.tsx';
import { Pairs, Panel } from '../../ui/panel.tsx';
import { Loaded } from '../../ui/states.tsx';

const tabs = [
  ['', 'Details'],
  ['1', 'Lines around'],
] as const;

export function LineDetails({ line }: { line: LogLine }) {
  const { trace_id: traceId, span_id: span } = line.fields;
  const filterButtons = (name: string, value: string) => (
    <>
      <Button
        kind="quiet"
        icon="plus"
        label={`Only lines with this ${name}`}
        onClick={() => addFilter(matcher(name, value))}
      />
      <Button
        kind="quiet"
        icon="minus"
        label={`No lines with this ${name}`}
        onClick={() => addFilter(matcher(name, value, '!='))}
      />
    </>
  );
  return (
    <Panel
      title="Log line"
      note={formatTime(msOfNs(line.timeNs))}
      class="details"
      actions={<Button kind="quiet" icon="close" label="Close the line" onClick={() => select({ line: '' })} />}
    >
      <div class="row">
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
        <LinesAround line={line} />
      ) : (
        <>
          <pre class="card">
            <LongText text={indented(line.text)} />
          </pre>
          <Pairs pairs={Object.entries(line.fields).sort()} actions={filterButtons} />
        </>
      )}
    </Panel>
  );
}

const scrollToCentre = (row: HTMLElement | null) => queueMicrotask(() => row?.scrollIntoView({ block: 'center' }));

const hourNs = 3_600_000_000_000n;

/** The neighbours in the line's stream, whatever the search is. */
function LinesAround({ line }: { line: LogLine }) {
  const { timeNs } = line;
  const isOwn = (other: LogLine) => other.timeNs === timeNs && other.text === line.text;
  const selector = `{${Object.entries(line.stream).map(([name, value]) => matcher(name, value))}}`;
  const load = useLoad(
    async (signal) => {
      const [after, before] = await Promise.all([
        logLines(selector, { startNs: timeNs, endNs: timeNs + hourNs, limit: 11, direction: 'forward' }, signal),
        logLines(selector, { startNs: timeNs - hourNs, endNs: timeNs, limit: 10 }, signal),
      ]);
      return [...after, ...before];
    },
    [selector, String(timeNs)],
    { isTimeless: true },
  );
  return (
    <div class="around">
      <Loaded load={load}>
        {(lines) =>
          lines.map((other, i) => (
            <div key={i} ref={isOwn(other) ? scrollToCentre : null} aria-current={isOwn(other)}>
              <time class="muted">{formatTime(msOfNs(other.timeNs)).slice(11)}</time>
              <Level name={other.level} />
              <pre>{other.text.slice(0, 2000)}</pre>
            </div>
          ))
        }
      </Loaded>
    </div>
  );
}
