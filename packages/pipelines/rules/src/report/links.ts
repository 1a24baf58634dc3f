// Addresses in the console. Everything that a user has chosen is a parameter in the fragment, so it stays a string.
import { ruleOfHistory } from '../evaluate/own-alerts.ts';
import { sqlAt } from '../files/languages.ts';
import type { Language, Rule } from '../files/rule-group.ts';

/** The console of one tenant. */
export interface ConsoleSite {
  /** Without a slash at the end. */
  readonly externalUrl: string;
  /** Undefined for the default tenant. */
  readonly tenant: string | undefined;
}

const pages: Readonly<Record<Language, string>> = { promql: 'metrics', logql: 'logs', traceql: 'traces', sql: 'sql' };
const shownMs = 3_600_000;

function link({ externalUrl, tenant }: ConsoleSite, page: string, params: Record<string, string> = {}): string {
  const search = new URLSearchParams({ ...params, ...(tenant && { tenant }) });
  return `${externalUrl}/#/${page}${search.size > 0 ? `?${search}` : ''}`;
}

/** Proxies and chat services reject or cut longer links. */
const linkCharsMax = 4096;
/** The alerts of a rule that have fired together share one link. */
const lastLinks = new WeakMap<Rule, { readonly key: string; readonly link: string }>();

function boundedLink(site: ConsoleSite, { name, language, expr }: Rule, timeMs: number): string {
  const range = { from: String(timeMs - shownMs), to: String(timeMs) };
  for (const [page, query] of [
    [language, expr],
    ['promql', ruleOfHistory(name).expr],
  ] as const) {
    if (query.length > linkCharsMax) continue;
    const text = link(site, pages[page], { q: (page === 'sql' ? sqlAt(query, timeMs) : query).trim(), ...range });
    if (text.length <= linkCharsMax) return text;
  }
  return link(site, 'alerts');
}

/** Opens a rule's query for the hour up to a time. If the query is too long for a link, it opens the alert's history. */
export function queryLink(site: ConsoleSite, rule: Rule, timeMs: number): string {
  const key = `${timeMs} ${site.tenant} ${site.externalUrl}`;
  if (lastLinks.get(rule)?.key !== key) lastLinks.set(rule, { key, link: boundedLink(site, rule, timeMs) });
  return lastLinks.get(rule)!.link;
}

export const traceLink = (site: ConsoleSite, traceId: string): string =>
  link(site, `traces/${traceId.padStart(32, '0')}`);
