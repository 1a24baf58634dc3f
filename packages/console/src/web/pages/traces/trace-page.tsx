import { useState } from 'preact/hooks';
import { logLines, nsOfMs } from '../../client/loki.ts';
import { getTrace } from '../../client/tempo.ts';
import { useLoad } from '../../client/use-load.ts';
import { linkTo, param, select, view } from '../../client/view.ts';
import { formatMs, formatTime } from '../../model/format.ts';
import { allLogs, logQuery, matcher } from '../../model/queries.ts';
import { deepestError, type SpanRow, type SpanTree, spanTree } from '../../model/span-tree.ts';
import { Button, CopyButton } from '../../ui/controls.tsx';
import { Icon } from '../../ui/icon.tsx';
import { Badge, Figures } from '../../ui/panel.tsx';
import { Empty, Loaded, Notice } from '../../ui/states.tsx';
import { SpanDetails, traceLinesMax } from './span-details.tsx';
import { Waterfall, zoomTo } from './waterfall.tsx';

/** Log lines may be written a little before or after their trace. */
const logMarginMs = 60_000;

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
  const root = rows.find(({ depth, flaw }) => depth === 0 && !flaw) ?? rows[0]!;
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
            {rows.some(({ flaw }) => flaw) && <Badge tone="warn">incomplete</Badge>}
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
        <SpanDetails
          row={chosen}
          logs={logs}
          logsLink={logsLink}
          onZoom={() => zoomTo(chosen.offsetMs, chosen.offsetMs + chosen.durationMs)}
        />
      </div>
    </>
  );
}
