import { useMemo, useState } from 'preact/hooks';
import { logLines, nsOfMs } from '../../client/loki.ts';
import { getTrace } from '../../client/tempo.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo, param, select, view } from '../../client/view.ts';
import { formatMs, formatTime } from '../../model/format.ts';
import { allLogs, logQuery, matcher } from '../../model/queries.ts';
import { colorOf, errorColor } from '../../model/series.ts';
import { deepestError, type SpanRow, type SpanTree, spanTree, unfoldedRows } from '../../model/span-tree.ts';
import { Button, CopyButton, TextInput } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { ChoiceList } from '../../ui/lists.tsx';
import { Badge, Figures, Panel, ServiceName } from '../../ui/panel.tsx';
import { Empty, Loaded, Notice } from '../../ui/states.tsx';
import { SpanDetails, traceLinesMax } from './span-details.tsx';

/** Log lines may be written a little before or after their trace. */
const logMarginMs = 60_000;
const indentsMax = 16;

export function TracePage({ id }: { id: string }) {
  const load = useLoad(
    async (signal) => {
      const { trace, message } = await getTrace(id, signal);
      return { tree: spanTree(trace), message };
    },
    [id],
    { isTimeless: true },
  );
  return (
    <Loaded load={load}>
      {({ tree, message }) =>
        tree.rows.length === 0 ? (
          <Empty title="No trace has this id">
            <p>It may belong to another tenant, have expired, or not have been sampled.</p>
            <Button onClick={load.retry}>Look again</Button>
          </Empty>
        ) : (
          <>
            {message && <Notice>This is only a part of the trace: {message}</Notice>}
            <Trace id={id.toLowerCase().padStart(32, '0')} tree={tree} />
          </>
        )
      }
    </Loaded>
  );
}

function Trace({ id, tree }: { id: string; tree: SpanTree }) {
  const { rows, startMs, durationMs } = tree;
  const root = rows[0]!;
  const [from, to] = [Math.max(0, Math.floor(startMs - logMarginMs)), Math.ceil(startMs + durationMs + logMarginMs)];
  const filter = matcher('trace_id', id);
  const logs = useLoad(
    (signal) =>
      logLines(
        logQuery(allLogs, '', [filter]),
        { startNs: nsOfMs(from), endNs: nsOfMs(to), limit: traceLinesMax },
        signal,
      ),
    [id],
    { isTimeless: true },
  );
  // Spans of a faulty sender can share an id, so the URL alone can't say which was clicked.
  const [clicked, setClicked] = useState<SpanRow>();
  const chosen =
    (clicked?.id === param('span') ? clicked : rows.find((row) => row.id === param('span'))) ??
    deepestError(rows) ??
    root;
  const choose = (row: SpanRow) => {
    setClicked(row);
    select({ span: row.id });
  };
  const errors = rows.filter(({ isError }) => isError).length;
  // The range is shared by all pages, so it changes only if the trace lies outside of it.
  const isInRange = startMs >= view.range.fromMs + logMarginMs && startMs + durationMs <= view.range.toMs;
  const logsLink = linkTo('logs', isInRange ? { filter } : { filter, from, to });
  return (
    <>
      <div class="trace-head">
        <div class="grow">
          <h2 class="row">
            <span class="clip">{root.span.name || '(no name)'}</span>
            {errors > 0 && <Badge tone="bad">failed</Badge>}
          </h2>
          <span class="row mono muted">
            {id} <CopyButton text={id} label="Copy the trace id" />
          </span>
        </div>
        <Figures
          figures={[
            ['Start', formatTime(startMs)],
            ['Duration', formatMs(durationMs)],
            ['Services', new Set(rows.map(({ service }) => service)).size],
            ['Spans', rows.length.toLocaleString('en')],
            ['Errors', errors],
          ]}
        />
        <a class="button" href={logsLink}>
          <Icon name="logs" /> Logs of this trace
        </a>
      </div>
      <div class="split">
        <Waterfall tree={tree} chosen={chosen} onChoose={choose} />
        <SpanDetails row={chosen} logs={logs} logsLink={logsLink} />
      </div>
    </>
  );
}

function Waterfall({ tree, chosen, onChoose }: { tree: SpanTree; chosen: SpanRow; onChoose(row: SpanRow): void }) {
  const [folded, setFolded] = useState<ReadonlySet<SpanRow>>(new Set());
  const [text, setText] = useState('');
  const rows = useMemo(() => {
    const wanted = text.trim().toLowerCase();
    return wanted
      ? tree.rows.filter(({ service, span }) => `${service} ${span.name}`.toLowerCase().includes(wanted))
      : unfoldedRows(tree.rows, folded);
  }, [tree, folded, text]);
  const fold = (row: SpanRow, isFolded: boolean) =>
    setFolded(new Set(isFolded ? [...folded, row] : [...folded].filter((other) => other !== row)));
  const percent = (ms: number) => (ms / (tree.durationMs || 1)) * 100;
  return (
    <Panel
      title="Spans"
      note="Arrow keys move and fold"
      class="grow"
      actions={<TextInput label="Find a span" value={text} onInput={setText} />}
    >
      <div class="span-row ruler">
        <span>Service and operation</span>
        <span class="ticks">
          {[0, 0.25, 0.5, 0.75, 1].map((share) => (
            <span key={share}>{formatMs(share * tree.durationMs)}</span>
          ))}
        </span>
      </div>
      {rows.length === 0 ? (
        <Empty title="No span has this name" />
      ) : (
        <ChoiceList
          label="Spans"
          items={rows}
          rowHeight={30}
          chosen={chosen}
          onKey={(key) => (key === 'ArrowLeft' || key === 'ArrowRight') && fold(chosen, key === 'ArrowLeft')}
          onChoose={(row, target) => (target?.closest('.fold') ? fold(row, !folded.has(row)) : onChoose(row))}
        >
          {(row) => {
            const [left, width] = [percent(row.offsetMs), percent(row.durationMs)];
            const place = left + width < 82 ? 'after' : left > 18 ? 'before' : 'within';
            return (
              <div class="span-row">
                <span class="span-name" style={{ paddingLeft: `${Math.min(row.depth, indentsMax) * 12}px` }}>
                  <span class="fold">{row.descendants > 0 && <Icon name={folded.has(row) ? 'right' : 'down'} />}</span>
                  <ServiceName name={row.service} />
                  <span class="clip muted" title={row.span.name}>
                    {row.span.name}
                  </span>
                  {row.isError && (
                    <span class="bad-text row">
                      <Icon name="alert" />
                      <span class="unseen">failed</span>
                    </span>
                  )}
                </span>
                <span class="track">
                  <i
                    style={{
                      left: `${left}%`,
                      width: `${width}%`,
                      background: row.isError ? errorColor : colorOf(row.service),
                    }}
                  >
                    <small class={place}>{formatMs(row.durationMs)}</small>
                  </i>
                </span>
              </div>
            );
          }}
        </ChoiceList>
      )}
    </Panel>
  );
}
