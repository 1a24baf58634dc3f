// Serves the console's page and files. They contain no data, so they need no account.

import { gunzipSync } from 'node:zlib';
import { consoleFile, consolePage } from '@signaldb/console';
import { acceptsGzip } from '@signaldb/runtime';
import type { FastifyInstance } from 'fastify';
import { sendText } from '../http/responses.ts';

const commonHeaders = {
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
};

function cachingOf(name: string): string {
  // Such a name has the hash of its content.
  if (/-[A-Z\d]{8}\.js$/.test(name)) return 'max-age=31536000, immutable';
  // Browsers ask for the icon whenever the URL's fragment changes.
  return name.endsWith('.svg') ? 'max-age=86400' : 'no-cache';
}

/** The console's views for Grafana's addresses of the form PREFIX/UID/slug?query. */
const grafanaPages: Readonly<Record<string, (uid: string, query: string) => string>> = {
  '/d': (uid, query) => `d/${uid}${query}`,
  '/d-solo': (uid, query) => `d/${uid}?kiosk&${query.slice(1).replace(/(^|&)panelId=/, '$1viewPanel=')}`,
  '/dashboards/f': (uid) => `dashboards?folder=${uid}`,
};

export function addConsolePages(app: FastifyInstance): void {
  app.get('/', (_request, reply) => {
    const { html, policy } = consolePage();
    const headers = { ...commonHeaders, 'content-security-policy': policy, 'cache-control': 'no-store' };
    return reply.headers(headers).type('text/html; charset=utf-8').send(html);
  });

  // The redirects are relative, so that a proxy can add a path.
  for (const [prefix, fragmentOf] of Object.entries(grafanaPages))
    app.get(`${prefix}/*`, ({ url, originalUrl }, reply) => {
      const [, path = '', query = ''] = /^([^?]*)(.*)$/s.exec(url)!;
      const segments = path.split('/');
      const uid = segments.slice(prefix.split('/').length).find((segment) => segment !== '') ?? '';
      const depth = originalUrl.split('?')[0]!.split('/').length - 2;
      return reply.headers(commonHeaders).redirect(`${'../'.repeat(depth)}#/${fragmentOf(uid, query)}`);
    });

  app.get<{ Params: { name: string } }>('/console/:name', async ({ params, headers }, reply) => {
    const file = await consoleFile(params.name);
    if (!file) return sendText(reply, 404, 'the console has no such file');
    const caching = cachingOf(params.name);
    reply.headers({ ...commonHeaders, etag: file.etag, 'cache-control': caching, vary: 'accept-encoding' });
    if (headers['if-none-match'] === file.etag) return reply.code(304).send();
    reply.type(file.mediaType);
    if (!acceptsGzip(headers['accept-encoding'])) return reply.send(gunzipSync(file.gzipped));
    return reply.header('content-encoding', 'gzip').send(file.gzipped);
  });
}
