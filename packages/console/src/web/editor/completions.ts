// What the editor suggests in TraceQL and LogQL. The names and values come from the server.
import { logFields, logFieldValues, logLabels } from '../client/loki.ts';
import { tagScopes, tagValues } from '../client/tempo.ts';
import { allLogs, attributeName, quote } from '../model/queries.ts';

/** The suggestions for the text before the cursor, and the end of that text which they replace. */
export type Suggest = (before: string) => Promise<{ typed: string; options: readonly string[] }>;

const words = (text: string) => text.split(' ');
const overTime = words('avg min max sum count quantile').map((name) => `${name}_over_time`);
const aggregates = words('sum avg min max count topk bottomk by rate');
const calls = [...aggregates, ...overTime];
const stages = words('search field json logfmt pattern regexp line_format label_format unwrap keep drop');

function suggester(
  values: (name: string, before: string) => Promise<string[]>,
  names: (isInBraces: boolean, before: string) => Promise<string[]>,
): Suggest {
  return async (before) => {
    const [, name, value] = /([\w.:]+)\s*(?:=~?|![=~])\s*"([^"]*)$/.exec(before.slice(-500)) ?? [];
    if (name) return { typed: value!, options: (await values(name, before)).map((text) => quote(text).slice(1, -1)) };
    const isInBraces = before.lastIndexOf('{') > before.lastIndexOf('}');
    const isInGrouping = /\b(by|without|select)\s*\([^()]*$/.test(before.slice(-500));
    const options = await names(isInBraces, before);
    return {
      typed: /[\w.:]*$/.exec(before.slice(-500))![0],
      options: isInGrouping ? options.filter((option) => !calls.includes(option) && !stages.includes(option)) : options,
    };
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
      ...(isInBraces ? words('error ok unset server client producer consumer internal nil') : [...calls, 'select']),
    ],
  ),
  logql: suggester(
    (name, before) => logFieldValues(name, selectorIn(before)),
    async (isInBraces, before) => [...(await logNames(before)), ...(isInBraces ? [] : [...calls, ...stages])],
  ),
};
