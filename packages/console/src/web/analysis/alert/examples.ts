// The log lines of an alert: those that its rule counts, or else those of what its labels name. The source's
// range is the time of the fault.

import { labelOfField } from '@signaldb/logql/search';
import { countedLines } from '../../model/alerts/alert-query.ts';
import { alertSubjects, requestLabels, type Subject, subjectLabels } from '../../model/alerts/subjects.ts';
import { jsonFields, withOutcome } from '../../model/log-text.ts';
import { allLogs, labelName, literalPattern, quote } from '../../model/queries.ts';
import { causeLeadMs } from '../deployments.ts';
import { asOwner, findLines, type Source } from '../source.ts';
import type { FoundAlert } from './find-alert.ts';

const [linesRead, linesMax] = [200, 5];
const searchedMsMax = 3_600_000;

/** A label filter of LogQL. */
export const isProblemLine = 'detected_level=~"warn|error|critical|fatal"';

/** What the alert is about, the narrowest first. */
export const subjectsOf = ({ labels, rule }: FoundAlert): Subject[] =>
  alertSubjects(subjectLabels(labels, rule?.query ?? ''));

/** The end of the fault, and at least the rule's window. */
export function searchedPeriod({ fromMs, toMs }: Source, windowMs = 0) {
  const startMs = Math.max(fromMs - causeLeadMs, toMs - searchedMsMax);
  return { fromMs: Math.max(0, Math.min(startMs, toMs - windowMs - 60_000)), toMs };
}

/** Keeps the first of the lines that differ only in words with digits, and counts them. */
export const distinctLines = <Line extends { message: string }>(lines: readonly Line[]): (Line & { count: number })[] =>
  [...Map.groupBy(lines, ({ message }) => message.slice(0, 600).replace(/[\w.-]*\d[\w.-]*/g, '')).values()].map(
    (alike) => ({ ...alike[0]!, count: alike.length }),
  );

/** A line's message with its event and exception, which may be labels or members of its JSON. */
export function fullMessage({ message, line, labels }: Awaited<ReturnType<typeof findLines>>[number]): string {
  const members = message === line ? [] : Object.entries(jsonFields(line));
  return withOutcome(message, {
    ...Object.fromEntries(members.map(([name, value]) => [labelOfField(name), value])),
    ...labels,
  });
}

/** The newest lines of the first search that finds any. `about` says which lines they are. */
export async function loadAlertLines(source: Source, alert: FoundAlert) {
  const counted = alert.rule?.language === 'logql' ? countedLines(alert.rule.query, alert.seriesLabels) : undefined;
  const subjects = subjectsOf(alert);
  // Lines of another route are left out, and those that name none are kept.
  const alike = requestLabels(alert.seriesLabels, alert.rule?.query ?? '')
    .map(([name, value]) => ` | ${labelName(name)}=~${quote(`${literalPattern(value)}|`)}`)
    .join('');
  const searches = subjects.flatMap(({ subject, logql }) => [
    { about: `warnings and errors of ${subject}`, query: `${logql}${alike} | ${isProblemLine}` },
    { about: `the newest of ${subject}`, query: logql + alike },
  ]);
  if (counted) searches.unshift({ about: 'that the rule counts', query: counted.query });
  searches.push({ about: 'warnings and errors of all services', query: `${allLogs} | ${isProblemLine}` });
  const period = searchedPeriod(source, counted?.windowMs);
  for (const search of searches) {
    const lines = await findLines(asOwner({ ...source, ...period }, alert.rule?.owner), search.query, linesRead);
    const distinct = distinctLines(lines.map((line) => ({ ...line, message: fullMessage(line) })));
    if (lines.length > 0)
      return { ...search, period, isCut: lines.length >= linesRead, lines: distinct.slice(0, linesMax) };
  }
  return null;
}
