// What the editor suggests in the three query languages. The names and values come from the server.
import { logFields, logFieldValues, logLabels } from '../client/loki.ts';
import { metricLabels, metricLabelValues } from '../client/prometheus.ts';
import { tagScopes, tagValues } from '../client/tempo.ts';
import { allLogs, attributeName, labelName, quote } from '../model/queries.ts';

/** The suggestions for the text before the cursor, and the end of that text which they replace. */
export type Suggest = (before: string) => Promise<{ typed: string; options: readonly string[] }>;

const words = (text: string) => text.split(' ');
const overTime = words('avg min max sum count quantile').map((name) => `${name}_over_time`);
const aggregates = words('sum avg min max count topk bottomk by rate');

function suggester(
  values: (name: string, before: string) => Promise<string[]>,
  names: (isInBraces: boolean, before: string) => Promise<string[]>,
): Suggest {
  return async (before) => {
    const [, name, value] = /([\w.:]+)\s*(?:=~?|![=~])\s*"([^"]*)$/.exec(before.slice(-500)) ?? [];
    if (name) return { typed: value!, options: (await values(name, before)).map((text) => quote(text).slice(1, -1)) };
    const isInBraces = before.lastIndexOf('{') > before.lastIndexOf('}');
    return { typed: /[\w.:]*$/.exec(before.slice(-500))![0], options: await names(isInBraces, before) };
  };
}

/** The last whole selector of a LogQL query. */
const selectorIn = (before: string): string =>
  before.match(/\{\s*\w+\s*[=!](?:"(?:\\.|[^"\\])*"|[^"{}])*\}/g)?.at(-1) ?? allLogs;

/** Stream labels and structured metadata, and the fields within lines if the query has their parser. */
async function logNames(before: string): Promise<string[]> {
  const [labels, fields] = await Promise.all([logLabels(), logFields(selectorIn(before)).catch(() => [])]);
  const usable = fields.filter(({ parsers }) => parsers?.some((parser) => before.includes(parser)) ?? true);
  return [...new Set([...labels, ...usable.map(({ label }) => label)])];
}

export const suggesters = {
  traceql: suggester(
    (name) => tagValues(name, ''),
    async (isInBraces) => [
      ...(await tagScopes()).flatMap(({ name, tags = [] }) =>
        name === 'intrinsic' ? tags : tags.map((tag) => attributeName(name, tag)),
      ),
      ...(isInBraces
        ? words('error ok unset server client producer consumer internal nil')
        : [...aggregates, ...overTime, 'select']),
    ],
  ),
  logql: suggester(
    (name, before) => logFieldValues(name, selectorIn(before)),
    async (isInBraces, before) => [
      ...(await logNames(before)),
      ...(isInBraces
        ? []
        : [
            ...aggregates,
            ...overTime,
            ...words('json logfmt pattern regexp line_format label_format unwrap keep drop'),
          ]),
    ],
  ),
  promql: suggester(
    (name) => metricLabelValues(name, ''),
    async (isInBraces) =>
      isInBraces
        ? (await metricLabels('')).map(labelName)
        : [
            ...(await metricLabelValues('__name__', '')),
            ...aggregates,
            ...overTime,
            ...words('increase irate delta histogram_quantile without offset absent'),
          ],
  ),
};
