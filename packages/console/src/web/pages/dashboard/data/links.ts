// Where a panel leads: to the links of its dashboard, to its queries' pages, and to the logs and traces of a series.
import {
  interpolate,
  type Json,
  linkTarget,
  type Panel,
  queryPages,
  type RangeMs,
  type Request,
  requestsOf,
  type Scope,
  type Selection,
  stringOf,
} from '@signaldb/dashboards';
import { linkTo, linkWith, param, view } from '../../../client/view.ts';
import { isTraceMetrics, withoutStrings } from '../../../model/queries.ts';
import { causeQueries } from './cause-queries.ts';
import { fieldScope, type Place } from './field-scope.ts';
import { measureOfPanel } from './panel-measure.ts';

export interface Link {
  readonly title: string;
  readonly href: string;
}

/** The address that a dashboard's link may have, within the present tenant. */
export function hrefOf(url: string): string | undefined {
  const target = linkTarget(url);
  if (target?.startsWith('?')) {
    const own = new URLSearchParams(target);
    own.delete('tenant');
    return linkWith(Object.fromEntries([...own.keys()].map((name) => [name, own.getAll(name)])));
  }
  if (!target?.startsWith('#') || !param('tenant')) return target;
  const [path, query] = target.split(/\?(.*)/s);
  const search = new URLSearchParams(query);
  search.set('tenant', param('tenant'));
  return `${path}?${search}`;
}

/** The attributes of a link. Another site opens in its own tab, and learns nothing about this one. */
export const anchorOf = (href: string) =>
  href.startsWith('#') ? { href } : { href, target: '_blank', rel: 'noopener noreferrer' };

/** Grafana's links with their variables replaced. Those that can't be followed are left out. */
export const writtenLinks = (links: readonly Json[], scope: Scope): Link[] =>
  links.flatMap((link) => {
    const more = [link.keepTime && '$__url_time_range', link.includeVars && '$__all_variables']
      .filter(Boolean)
      .join('&');
    const written = stringOf(link.url);
    const url = more ? `${written}${written.includes('?') ? '&' : '?'}${more}` : written;
    // A variable at the start is an address. Any other is a part of one.
    const [, start = '', rest = ''] = /^(\$\{[^}]*\}|\$\w+)?(.*)$/s.exec(url)!;
    const href = hrefOf(interpolate(start, scope, 'raw') + interpolate(rest, scope, 'url'));
    return href ? { title: interpolate(stringOf(link.title), scope, 'text') || 'Open the link', href } : [];
  });

export const dataLinks = (place: Place, scope: Scope): Link[] =>
  writtenLinks(place.field.config.links ?? [], fieldScope(scope, place));

/** The view's range stays relative. A panel's own range is fixed, and so is one that the dashboard's calendar rounds. */
const rangeOf = ({ fromMs, toMs }: RangeMs) =>
  fromMs === view.range.fromMs && toMs === view.range.toMs && !(view.from + view.to).includes('/')
    ? { from: view.from, to: view.to }
    : { from: fromMs, to: toMs };

export const queryLink = (request: Request): Link => ({
  title: `Open query ${request.query.refId}: ${request.text.slice(0, 200)}`,
  href: linkTo(queryPages[request.language], { q: request.text, ...rangeOf(request) }),
});

/** A rule needs numbers, so the lines or spans of a search are counted. */
function countedText({ language, text }: Request): string {
  if (language === 'traceql' && !isTraceMetrics(text)) return `${text}\n| count_over_time()`;
  return language === 'logql' && withoutStrings(text).startsWith('{') ? `sum(count_over_time(${text}\n[5m]))` : text;
}

/** Leads to a new rule for each query, with windows that don't depend on the view. SQL's own page prepares its rules. */
export function alertLinks(panel: Panel, scope: Scope, selections: readonly Selection[]): Link[] {
  const range = { fromMs: view.nowMs - 3_600_000, toMs: view.nowMs };
  const requests = requestsOf({ ...panel, maxDataPoints: 12 }, { scope, selections, range, widthPixels: 0 });
  const measure = measureOfPanel(panel, interpolate(panel.title, scope, 'text'));
  return requests
    .filter(({ language }) => language !== 'sql')
    .map((request) => ({
      title: requests.length > 1 ? `Alert on query ${request.query.refId}` : 'Alert on this',
      href: linkTo('alerts/new', {
        language: request.language,
        q: countedText(request),
        ...(countedText(request) === request.text && measure),
        ...rangeOf(view.range),
      }),
    }));
}

export const traceLink = (traceId: string): string => linkTo(`traces/${encodeURIComponent(traceId.padStart(32, '0'))}`);

/** The logs and traces of the pod and the service that a series or a row belongs to. */
export const causeLinks = (place: Place, requests: readonly Request[], range: RangeMs): Link[] =>
  causeQueries(place, requests).flatMap(({ subject, logql, traceql }) => [
    { title: `Logs of ${subject}`, href: linkTo('logs', { q: logql, ...rangeOf(range) }) },
    { title: `Traces of ${subject}`, href: linkTo('traces', { q: traceql, ...rangeOf(range) }) },
  ]);
