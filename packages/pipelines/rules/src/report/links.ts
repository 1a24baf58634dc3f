// Addresses in the console. Everything that a user has chosen is a parameter in the fragment, so it stays a string.

import type { Alert } from '../evaluate/alerts.ts';
import { floodRule } from '../files/flood-rule.ts';
import { pairsOf } from '../templates/alert-template.ts';

/** The console of one tenant. */
export interface ConsoleSite {
  /** Without a slash at the end. */
  readonly externalUrl: string;
  /** Undefined for the default tenant. */
  readonly tenant: string | undefined;
}

function link({ externalUrl, tenant }: ConsoleSite, page: string, params: Record<string, string> = {}): string {
  const search = new URLSearchParams({ ...params, ...(tenant && { tenant }) });
  return `${externalUrl}/#/${page}${search.size > 0 ? `?${search}` : ''}`;
}

/** Proxies and chat services reject or cut longer links. */
const linkCharsMax = 2000;

/** Opens the page of this firing of an alert. Labels that don't fit are left out, and the page finds it by the others. */
export function alertLink(site: ConsoleSite, name: string, { labels, activeAtMs }: Alert): string {
  if (name === floodRule.alert) return link(site, 'usage');
  let text = link(site, 'alert', { name, since: String(activeAtMs) });
  if (text.length > linkCharsMax) return link(site, 'alerts');
  for (const [label, value] of pairsOf(labels)) {
    if (label === 'alertname' || value.length > linkCharsMax) continue;
    const param = `&${new URLSearchParams({ [`l.${label}`]: value })}`;
    if (text.length + param.length <= linkCharsMax) text += param;
  }
  return text;
}

export const traceLink = (site: ConsoleSite, traceId: string): string =>
  link(site, `traces/${traceId.padStart(32, '0')}`);
