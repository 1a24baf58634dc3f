// The fields of log lines, and their values in the view's range.
import { labelOfField, shadowedSuffix } from '@signaldb/logql/search';
import { type LogField, logMetricQuery, unitOfValues } from '../model/log-metrics.ts';
import { matcher } from '../model/queries.ts';
import type { Labels } from '../model/series.ts';
import type { LogPages } from './log-pages.ts';
import { type LogLine, logLines, nsOfMs, sendQuery } from './loki.ts';
import { view } from './view.ts';

/** The labels of a line and the fields within it, by the names that a search has for them. */
export function allFields({ members, fields }: LogLine): [string, string][] {
  const within = Object.entries(members).flatMap(([name, value]): [string, string][] => {
    const label = labelOfField(name);
    if (!Object.hasOwn(fields, label)) return [[name, value]];
    return fields[label] === value || Object.hasOwn(fields, label + shadowedSuffix)
      ? []
      : [[name + shadowedSuffix, value]];
  });
  return [...within, ...Object.entries(fields)];
}

/** The value that a search compares, or the empty string. */
export function fieldOf({ fields, members }: LogLine, name: string): string {
  const own = (values: Labels, key: string) => (Object.hasOwn(values, key) ? values[key] : undefined);
  const base = name.endsWith(shadowedSuffix) ? name.slice(0, -shadowedSuffix.length) : name;
  return own(fields, labelOfField(name)) ?? own(members, own(fields, labelOfField(base)) ? base : name) ?? '';
}

const fieldsMax = 500;

/** The most frequent fields of some lines, sorted by name. */
export function fieldsIn(lines: readonly LogLine[]): LogField[] {
  const all = lines.flatMap((line) =>
    allFields(line).map(([name, value]) => ({
      name,
      value,
      isLabel: name === 'detected_level' || Object.hasOwn(line.stream, name),
    })),
  );
  const frequent = [...Map.groupBy(all, ({ name }) => name)].sort(([, a], [, b]) => b.length - a.length);
  return frequent
    .slice(0, fieldsMax)
    .map(([name, own]) => ({
      name,
      isLabel: own.every(({ isLabel }) => isLabel),
      unit: unitOfValues(own.slice(0, 100).map(({ value }) => value)),
    }))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/** A field that the lines at hand don't have may be within others. */
export const fieldNamed = (fields: readonly LogField[], name: string): LogField =>
  fields.find((field) => field.name === name) ?? { name, isLabel: false };

/** A value with its number of lines. The empty value stands for the lines without the field. */
export type ValueCount = readonly [value: string, lines: number];

/** The most frequent first. */
export const byFrequency = (a: ValueCount, b: ValueCount): number => b[1] - a[1] || a[0].localeCompare(b[0]);

/** The most frequent values of a field in the whole range. Without a field, all lines have the empty value. */
export async function topValues(
  lines: string,
  by: LogField | undefined,
  limit: number,
  signal: AbortSignal,
): Promise<ValueCount[]> {
  const [startNs, endNs] = [nsOfMs(view.range.fromMs), nsOfMs(view.range.toMs)];
  const query = `topk(${limit}, ${logMetricQuery(lines, { by }, `${(endNs - startNs) / 1_000_000n}ms`)})`;
  type Found = { data: { result: { metric: Labels; value: [number, string] }[] } };
  // A window includes its end, and a list of lines its start.
  const { data } = await sendQuery<Found>('query', { query, time: String(endNs - 1n) }, { signal });
  return data.result
    .map(({ metric, value }): ValueCount => [Object.values(metric)[0] ?? '', Number(value[1])])
    .sort(byFrequency);
}

const [sampledServices, sampledLines] = [8, 50];

/** Lines that may have other fields than the list: from the other end of the range, and of the busiest services that it lacks. */
export async function otherLines(query: string, pages: LogPages, signal: AbortSignal): Promise<LogLine[]> {
  if (pages.isComplete) return [];
  const range = { startNs: pages.startNs, endNs: pages.endNs, limit: sampledLines };
  const found = await logLines(query, { ...range, ...(!pages.isForward && { direction: 'forward' }) }, signal);
  const seen = new Set([...pages.lines, ...found].map(({ fields }) => fields.service_name));
  for (const [service] of await topValues(query, { name: 'service_name', isLabel: true }, sampledServices, signal))
    if (!seen.has(service))
      found.push(...(await logLines(`${query}\n| ${matcher('service_name', service)}`, range, signal)));
  return found;
}
