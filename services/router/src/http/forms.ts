// Parameters in the body of a POST request, which the APIs of Loki and Prometheus accept beside those in the URL.

import type { FastifyInstance, FastifyRequest } from 'fastify';
import { reject } from './params.ts';

/** The size limit of a URL, of a form and of a search by gRPC. A variable with 20,000 names of pods fits. */
export const parameterBytesMax = 1 << 20;

/** Makes the routes of a plugin get a body as it is, whatever type the client gives it. */
export function readRawBodies(api: FastifyInstance, parseAs: 'string' | 'buffer', bodyLimit?: number): void {
  api.removeAllContentTypeParsers();
  api.addContentTypeParser('*', { parseAs, ...(bodyLimit && { bodyLimit }) }, (_, body, done) => done(null, body));
}

/** Makes a plugin read what `curl -F` sends. The body becomes `URLSearchParams`. */
export function readMultipart(api: FastifyInstance): void {
  const options = { parseAs: 'buffer', bodyLimit: parameterBytesMax } as const;
  api.addContentTypeParser('multipart/form-data', options, async ({ headers }: FastifyRequest, body: Buffer) => {
    const form = await new Response(body, { headers: { 'content-type': headers['content-type']! } })
      .formData()
      .catch(() => reject('invalid multipart form; check the boundary in the header Content-Type'));
    const params = new URLSearchParams();
    for (const [name, value] of form) params.append(name, typeof value === 'string' ? value : await value.text());
    return params;
  });
}

/** Makes the routes of a plugin read forms. */
export function readForms(api: FastifyInstance): void {
  const asText = { parseAs: 'string', bodyLimit: parameterBytesMax } as const;
  api.removeAllContentTypeParsers();
  api.addContentTypeParser('application/x-www-form-urlencoded', asText, (_, body, done) =>
    done(null, new URLSearchParams(String(body))),
  );
  readMultipart(api);
  // Like Loki and Prometheus, ignore other bodies: the parameters may be in the URL.
  api.addContentTypeParser('*', asText, (_, __, done) => done(null, undefined));
}

/** All values of each parameter. Those of a form come before those of the URL. */
export function paramsOf({ query, body }: FastifyRequest): Record<string, string[] | undefined> {
  const params: Record<string, string[]> = Object.create(null);
  for (const [name, value] of body instanceof URLSearchParams ? body : []) {
    params[name] ??= [];
    params[name].push(value);
  }
  for (const [name, values] of Object.entries(query as object)) params[name] = (params[name] ?? []).concat(values);
  return params;
}

const queryPaths = [
  'query(_range|_exemplars)?|series|labels?|metadata|(format|parse)_query|targets|status/\\w+',
  '(label|detected_field)/[^/?#]+/values|index/\\w+|patterns|detected_(labels|fields)',
].join('|');
const queryUrl = new RegExp(`^/+(prometheus|loki)/+api/v1/(${queryPaths})(\\?|$)`);

/** Whether a URL is that of a query whose parameters may be in a form. SQL isn't among them, because it can write. */
export const isQueryUrl = (url: string): boolean => queryUrl.test(url);
