// Parameters in the body of a POST request, which the APIs of Loki and Prometheus accept beside those in the URL.
import type { FastifyInstance, FastifyRequest } from 'fastify';

/** The size limit of a form. A query with a variable of some thousand values fits. */
export const formBytesMax = 1 << 20;

/** Makes the routes of a plugin read forms. */
export function readForms(api: FastifyInstance): void {
  const asText = { parseAs: 'string', bodyLimit: formBytesMax } as const;
  api.removeAllContentTypeParsers();
  api.addContentTypeParser('application/x-www-form-urlencoded', asText, (_, body, done) =>
    done(null, new URLSearchParams(String(body))),
  );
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
