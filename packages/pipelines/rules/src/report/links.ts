// Addresses in the console. Everything that a user has chosen is a parameter in the fragment, so it stays a string.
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

/** Opens a rule's query for the hour up to a time. */
export function queryLink(site: ConsoleSite, { language, expr }: Rule, timeMs: number): string {
  const q = (language === 'sql' ? sqlAt(expr, timeMs) : expr).trim();
  return link(site, pages[language], { q, from: String(timeMs - shownMs), to: String(timeMs) });
}

export const traceLink = (site: ConsoleSite, traceId: string): string =>
  link(site, `traces/${traceId.padStart(32, '0')}`);
