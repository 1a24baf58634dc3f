import { type Json, objectOf, objectsOf, stringOf } from './json.ts';
import { readQuery, sourceType } from './read/sources.ts';

/** The console's page for each language. */
export const queryPages = { promql: 'metrics', logql: 'logs', traceql: 'traces', sql: 'sql' } as const;

/** The first pane of a link to Explore, from any of its three forms. */
function paneOf(params: URLSearchParams): Json {
  try {
    const pane = JSON.parse(params.get('left') ?? 'null') ?? Object.values(JSON.parse(params.get('panes') ?? '{}'))[0];
    if (!Array.isArray(pane)) return objectOf(pane);
    const [from, to, datasource, ...queries] = pane;
    return { range: { from, to }, datasource, queries };
  } catch {
    return {};
  }
}

function exploreTarget(search: string): string | undefined {
  // People write these links by hand, with `.+` in their queries.
  const pane = paneOf(new URLSearchParams(search.includes('"') ? search.replaceAll('+', '%2B') : search));
  const queries = objectsOf(pane.queries).map((target) => {
    const type = sourceType(target.datasource, new Map()) || sourceType(pane.datasource, new Map());
    // Every variable for a data source has this value, so it doesn't tell the language.
    return readQuery(target, [], type === 'signaldb' ? '' : type, '', false);
  });
  const traceId = stringOf(queries[0]?.target.query);
  if (/^[\da-f]{16,32}$/i.test(traceId)) return `#/traces/${traceId.padStart(32, '0')}`;
  const [first, ...others] = queries.filter(({ language, text }) => language && text);
  if (!first) return queries.some(({ language }) => !language) ? undefined : '#/metrics';
  const { from, to } = objectOf(pane.range);
  const params = new URLSearchParams({ q: first.text, ...(from && to && { from: stringOf(from), to: stringOf(to) }) });
  for (const { language, text } of others) if (language === 'promql') params.append('also', text);
  return `#/${queryPages[first.language!]}?${params}`;
}

/**
 * Where a link of a dashboard leads. Grafana's dashboards, lists and Explore become fragments of the console, such as
 * `#/d/UID?…`. Links to other sites stay, and so do bare parameters. Scripts and Grafana's other pages give undefined.
 */
export function linkTarget(written: string): string | undefined {
  const url = written.trim().replace(/[\n\r\t]/g, '');
  if (/^(https?:\/\/|mailto:)/i.test(url)) return url;
  if (url.startsWith('#/') || url.startsWith('?')) return url;
  const [, page, search = ''] =
    /^(?:\.{0,2}\/)?(?:grafana\/)?(explore|dashboards|alerting(?:\/list)?)\/?(\?.*)?$/.exec(url) ?? [];
  if (page === 'explore') return exploreTarget(search);
  if (page) return page === 'dashboards' ? '#/dashboards' : '#/alerts';
  const [, uid, query = ''] = /^(?:\.{0,2}\/)?(?:[\w-]+\/)?d\/([\w.-]+)[^?#]*(\?[^#]*)?/.exec(url) ?? [];
  return uid && `#/d/${uid}${query}`;
}
