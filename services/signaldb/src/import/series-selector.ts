// Applies `--match` to series with their external labels. Prometheus evaluates matchers before it adds these labels.
import { type Matcher, parseSelector } from '@signaldb/promql';
import { parseYaml, plainYaml } from '@signaldb/runtime';
import type { LabelMatcher } from './remote-read.ts';
import type { Server } from './server.ts';

/** Whether the source may add a label with this name to its series. */
export type IsExternal = (name: string) => boolean;

/** Reads the names of the external labels from the source's configuration. Without it, any label may be one. */
export async function readExternalLabels(source: Pick<Server, 'optional'>): Promise<IsExternal> {
  const response = await source.optional('/api/v1/status/config');
  try {
    // The rest of the configuration can be large.
    const [section] = /^global:.*\n(?: .*\n)*/m.exec(JSON.parse(response).data.yaml)!;
    const { global } = plainYaml(parseYaml(section)!) as { global: { external_labels?: object } };
    return (name) => Object.hasOwn(global.external_labels ?? {}, name);
  } catch {
    return (name) => name !== '__name__';
  }
}

/** @throws Error if `--match` is invalid */
export function selectorOf(match: string): readonly Matcher[] {
  try {
    return parseSelector(match);
  } catch (error) {
    throw new Error(`--match is not a series selector such as {job="shop"}: ${(error as Error).message}`);
  }
}

/** Matchers for the source. They also select the series that may match once they have the external labels. */
export function storedMatchers(selector: readonly Matcher[], isExternal: IsExternal): LabelMatcher[] {
  const matchers = selector.flatMap((matcher): LabelMatcher[] => {
    const { name, operator, value } = matcher;
    if (!isExternal(name) || matcher.matches('')) return [matcher];
    if (operator === '=') return [{ name, operator: '=~', value: `${escapeRegex(value)}|` }];
    return operator === '=~' ? [{ name, operator, value: `(?:${value})|` }] : [];
  });
  const isNarrow = selector.some((matcher) => !isExternal(matcher.name) && !matcher.matches(''));
  // A selector needs a matcher that rejects the empty value.
  return isNarrow ? matchers : [...matchers, { name: '__name__', operator: '=~', value: '.+' }];
}

/** Selects or excludes some metrics. */
export const nameMatcher = (operator: '=~' | '!~', names: readonly string[]): LabelMatcher => ({
  name: '__name__',
  operator,
  value: names.map(escapeRegex).join('|'),
});

export function selectorText(matchers: readonly LabelMatcher[]): string {
  const nameText = (name: string) => (/^[a-zA-Z_]\w*$/.test(name) ? name : JSON.stringify(name));
  return `{${matchers.map(({ name, operator, value }) => `${nameText(name)}${operator}${JSON.stringify(value)}`)}}`;
}

const escapeRegex = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
