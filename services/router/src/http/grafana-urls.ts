// Tempo and Grafana both have the route /api/search.
import type { IncomingMessage } from 'node:http';

const prefix =
  /^\/grafana\/+(?=api\/(search\/?(\?|$)|dashboards|folders|annotations|health|frontend)|(d|d-solo|dashboards\/f)\/)/;
const ofTempo = /[?&](q|tags|start|end|spss|minDuration|maxDuration)=/;
const ofGrafana = /[?&](type=dash-|(query|tag|starred|deleted|page|(dashboard|folder)(Ids|UIDs?))(=|&|$))/;

/**
 * The URL by which a request is routed. A search is Grafana's if its parameters or its client say so, or if it is
 * below /grafana, where Grafana's other routes are served too.
 */
export function routedUrl({ url = '/', headers }: Pick<IncomingMessage, 'url' | 'headers'>): string {
  if (url.startsWith('/grafana/') && prefix.test(url))
    return url.replace(prefix, '/').replace(/^\/api\/search\/?/, '/api/dashboards/search');
  const query = /^\/+api\/search\/?(\?.*|)$/s.exec(url)?.[1];
  if (query === undefined || ofTempo.test(query)) return url;
  const isGrafanas = ofGrafana.test(query) || headers['user-agent']?.startsWith('grafana-client/');
  return isGrafanas ? `/api/dashboards/search${query}` : url;
}
