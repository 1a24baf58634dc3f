// The log lines and traces of an alert: those that its rule counts, or else those of what its labels name. The source's
// range is the time of the fault.
import { countedLines, measuredSpans } from '../../model/alerts/alert-query.ts';
import { alertSubjects, type Subject, subjectLabels } from '../../model/alerts/subjects.ts';
import { msOfNs } from '../../model/format.ts';
import { allLogs, isRequest, withFilters } from '../../model/queries.ts';
import { causeLeadMs } from '../deployments.ts';
import { serviceField } from '../services.ts';
import { findLines, findTraces, labelsOf, type Source } from '../source.ts';
import type { FoundAlert } from './find-alert.ts';

const [linesRead, linesMax, tracesMax] = [200, 5, 3];
const searchedMsMax = 3_600_000;

/** A label filter of LogQL. */
export const isProblemLine = 'detected_level=~"warn|error|critical|fatal"';

/** What the alert is about, the narrowest first. */
export const subjectsOf = ({ labels, rule }: FoundAlert): Subject[] =>
  alertSubjects(subjectLabels(labels, rule?.query ?? ''));

/** The end of the fault, and at least the rule's window. */
function searchedPeriod({ fromMs, toMs }: Source, windowMs = 0) {
  const startMs = Math.max(fromMs - causeLeadMs, toMs - searchedMsMax);
  return { fromMs: Math.max(0, Math.min(startMs, toMs - windowMs - 60_000)), toMs };
}

/** Keeps the first of the lines that differ only in words with digits, and counts them. */
export const distinctLines = <Line extends { message: string }>(lines: readonly Line[]): (Line & { count: number })[] =>
  [...Map.groupBy(lines, ({ message }) => message.slice(0, 300).replace(/[\w.-]*\d[\w.-]*/g, '')).values()].map(
    (alike) => ({ ...alike[0]!, count: alike.length }),
  );

/** The newest lines of the first search that finds any. `about` says which lines they are. */
export async function loadAlertLines(source: Source, alert: FoundAlert) {
  const counted = alert.rule?.language === 'logql' ? countedLines(alert.rule.query, alert.seriesLabels) : undefined;
  const subjects = subjectsOf(alert);
  const searches = subjects.flatMap(({ subject, logql }) => [
    { about: `warnings and errors of ${subject}`, query: `${logql} | ${isProblemLine}` },
    { about: `the newest of ${subject}`, query: logql },
  ]);
  if (counted) searches.unshift({ about: 'that the rule counts', query: counted.query });
  searches.push({ about: 'warnings and errors of all services', query: `${allLogs} | ${isProblemLine}` });
  const period = searchedPeriod(source, counted?.windowMs);
  for (const search of searches) {
    const lines = await findLines({ ...source, ...period }, search.query, linesRead);
    if (lines.length > 0)
      return { ...search, period, isCut: lines.length >= linesRead, lines: distinctLines(lines).slice(0, linesMax) };
  }
  return null;
}

/** Failed traces, or else the slowest. For a rule about durations, always the slowest. */
export async function loadAlertTraces(source: Source, alert: FoundAlert) {
  const { language, query = '', range = 0 } = alert.rule ?? {};
  const measured = language === 'traceql' && measuredSpans(query, alert.seriesLabels);
  const scopes = subjectsOf(alert).map(({ subject, traceql }) => ({ of: `of ${subject}`, spans: traceql }));
  if (measured) scopes.unshift({ of: 'that the rule measures', spans: measured });
  if (scopes.length === 0) scopes.push({ of: 'of all services', spans: `{ ${isRequest} }` });
  // The query of an objective reads only recorded series.
  const { alertname, objective, sloth_slo: slo } = alert.labels;
  const isAboutTime =
    /quantile|\bduration\b|seconds_(sum|bucket)/.test(query) || /latenc/i.test(`${alertname} ${objective} ${slo}`);
  const period = searchedPeriod(source, range * 1000);
  for (const { of, spans } of scopes) {
    const failed = { about: `failed spans ${of}`, query: withFilters(spans, ['status = error']), order: '' };
    const slowest = { about: `the slowest with spans ${of}`, query: spans, order: 'duration' };
    for (const search of isAboutTime ? [slowest] : [failed, slowest]) {
      const hint = search.order && ` with(order="${search.order}")`;
      const q = `${search.query} | select(name, statusMessage, ${serviceField})${hint}`;
      const traces = (await findTraces({ ...source, ...period }, q, tracesMax)).map((trace) => {
        const span = trace.spanSets?.[0]?.spans?.[0];
        const fields = labelsOf(span?.attributes);
        return {
          traceId: trace.traceID.padStart(32, '0'),
          timeMs: msOfNs(trace.startTimeUnixNano),
          durationMs: trace.durationMs ?? 0,
          service: fields['service.name'] ?? trace.rootServiceName,
          name: span?.name ?? trace.rootTraceName,
          message: fields.statusMessage ?? '',
        };
      });
      if (traces.length > 0) return { ...search, period, traces };
    }
  }
  return null;
}
