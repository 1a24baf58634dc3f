// What a span works on. Instrumentations name spans only `GET` or `SELECT`, and have the rest in attributes.
// https://opentelemetry.io/docs/specs/semconv/

const charsMax = 100;

/** Without the scheme, and without the credentials and parameters, which may be secret. */
const shortUrl = (url: string): string => url.replace(/[?#].*/s, '').replace(/^\w+:\/\/([^/]*@)?/, '');

/** The statement, URL, destination or host of a span. Empty if it has none, or if its name says so already. */
export function spanTarget({ name, kind }: { name: string; kind: string }, attribute: (key: string) => string): string {
  const first = (...keys: string[]) => keys.map((key) => attribute(key).slice(0, 1000)).find(Boolean) ?? '';
  const path = shortUrl(first('url.path', 'http.target'));
  const host = first('server.address', 'net.peer.name', 'peer.service');
  const served = name.includes('/') ? '' : path;
  const called = () =>
    first('db.query.text', 'db.statement') ||
    shortUrl(first('url.full', 'http.url')) ||
    first('messaging.destination.name', 'messaging.destination') ||
    host + path;
  const whole = (kind === 'server' ? served : called()).replace(/\s+/g, ' ').trim();
  if (name.includes(whole)) return '';
  const target = whole.startsWith(`${name} `) ? whole.slice(name.length + 1) : whole;
  return target.length > charsMax ? `${target.slice(0, charsMax).toWellFormed()}…` : target;
}
