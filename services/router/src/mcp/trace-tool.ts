import {
  deepestError,
  findLines,
  labelsOf,
  logQuery,
  type OtlpTrace,
  type SpanRow,
  spanTimes,
  spanTree,
  traceIdIn,
} from '@signaldb/console/analysis';
import { z } from 'zod';
import { cut, rounded, timeOf } from './results.ts';
import { defineTool } from './tool.ts';

const [spansMax, linesMax, linesReadMax] = [50, 30, 1000];
/** Log lines are searched for this long before and after the trace. */
const logMarginMs = 60_000;
const severeLevels = ['warn', 'error', 'critical', 'fatal'];

/** Failed spans, the deepest first, and then those with the most self time. They stay in the order of the tree. */
function chooseSpans(rows: readonly SpanRow[], selfMs: ReadonlyMap<SpanRow, number>): SpanRow[] {
  const failed = rows.filter(({ isError }) => isError).sort((a, b) => b.depth - a.depth);
  const slowest = rows.toSorted((a, b) => selfMs.get(b)! - selfMs.get(a)!);
  const chosen = new Set([...new Set([rows[0], ...failed.slice(0, spansMax / 2), ...slowest])].slice(0, spansMax));
  return rows.filter((row) => chosen.has(row));
}

const shortLabels = (attributes: Parameters<typeof labelsOf>[0]) =>
  Object.fromEntries(
    Object.entries(labelsOf(attributes?.slice(0, 30))).map(([name, value]) => [name, cut(value, 700)]),
  );

export const traceTool = defineTool(
  'trace',
  'One trace: its spans in the order of the tree, its log lines, and all details of one span. Of a large trace, it lists the failed spans and those with the most self time.',
  {
    traceId: z.string().describe('In hexadecimal, or a traceparent'),
    spanId: z
      .string()
      .optional()
      .describe('The span to show in detail. Default: the deepest failed one, or the one with the most self time'),
  },
  async (call, { traceId, spanId }) => {
    const id = traceIdIn(traceId)?.id.padStart(32, '0');
    if (!id) throw new Error(`invalid traceId ${JSON.stringify(cut(traceId, 80))}: it has up to 32 hexadecimal digits`);
    const { trace = {}, message } = await call.get<{ trace?: OtlpTrace; message?: string }>(`api/v2/traces/${id}`, {});
    const { rows, startMs, durationMs } = spanTree(trace);
    if (rows.length === 0) throw new Error(`no trace has the id ${id}; "traceql" finds traces`);
    const { selfMs, slowest } = spanTimes(rows);
    const detailed = spanId
      ? rows.find((row) => row.id === spanId.toLowerCase().padStart(16, '0'))
      : (deepestError(rows) ?? slowest);
    if (!detailed) throw new Error(`the trace has no span with the id ${JSON.stringify(cut(spanId!, 80))}`);
    const around = { fromMs: Math.floor(startMs - logMarginMs), toMs: Math.ceil(startMs + durationMs + logMarginMs) };
    const lines = await findLines(
      { ...call, ...around },
      logQuery('', id.replace(/^0{16}/, ''), []),
      linesReadMax,
      'forward',
    );
    const isSevere = ({ labels }: (typeof lines)[number]) => +severeLevels.includes(labels.detected_level ?? '');
    const keptLines = lines.sort((a, b) => isSevere(b) - isSevere(a) || a.timeMs - b.timeMs).slice(0, linesMax);
    const spans = chooseSpans(rows, selfMs);
    return {
      link: call.link(`traces/${id}`, { span: detailed.id, from: around.fromMs, to: around.toMs }),
      ...{ note: message, start: timeOf(startMs), durationMs: rounded(durationMs) },
      span: {
        ...{ id: detailed.id, service: detailed.service, name: detailed.span.name, kind: detailed.kind },
        error: detailed.isError ? detailed.span.status?.message || true : undefined,
      },
      attributes: Object.entries(shortLabels(detailed.span.attributes)),
      resource: Object.entries(shortLabels(detailed.resource)),
      events: detailed.span.events?.map(({ name, attributes }) => ({ name, ...shortLabels(attributes) })),
      spans: spans.map((row) => ({
        ...{ id: row.id, depth: row.depth, service: row.service, name: cut(row.span.name ?? '', 200) },
        ...{ target: row.target || undefined, clockSkew: row.skew },
        ...{ atMs: rounded(row.offsetMs), ms: rounded(row.durationMs), selfMs: rounded(selfMs.get(row)!) },
        error: row.isError ? cut(row.span.status?.message ?? '', 200) || true : undefined,
      })),
      logs: keptLines.map(({ timeMs, labels, message, spanId }) => ({
        ...{ atMs: rounded(timeMs - startMs), service: labels.service_name, level: labels.detected_level },
        ...{ spanId: spanId || undefined, message: cut(message, 400) },
      })),
      omitted: { spans: rows.length - spans.length, logs: lines.length - keptLines.length },
    };
  },
);
