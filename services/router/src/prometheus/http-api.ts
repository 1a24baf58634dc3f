// Prometheus' HTTP API: https://prometheus.io/docs/prometheus/latest/querying/api/

import { challenge } from '@signaldb/access';
import { GrpcError, Status } from '@signaldb/grpc';
import { toGrpcError } from '@signaldb/query-kit/statuses';
import type { FastifyInstance } from 'fastify';
import { parameterBytesMax, readForms } from '../http/forms.ts';
import { type HttpServerOptions, reportError } from '../http/http-server.ts';
import { httpError } from '../http/http-status.ts';
import { buildInfo, noEndpoint, sendText } from '../http/responses.ts';
import type { QueryRouteOptions } from '../query-call.ts';
import type { RulesApiOptions } from '../rules/call.ts';
import { stateHandler } from '../rules/http-api.ts';
import type { EndpointName } from './endpoints.ts';

export interface PrometheusApiOptions extends QueryRouteOptions, Pick<HttpServerOptions, 'requests' | 'onError'> {
  /** The checks that fail. Empty if the router is ready. */
  readonly notReady: () => Promise<readonly string[]>;
  readonly version: string;
  readonly rules: RulesApiOptions;
}

/** Clients enable features by Prometheus' version. This is the one whose language and API the router supports. */
const prometheusVersion = '3.14.0';

const paths: Readonly<Record<EndpointName, string>> = {
  instant: 'query',
  range: 'query_range',
  series: 'series',
  labels: 'labels',
  labelValues: 'label/:name/values',
  metadata: 'metadata',
  exemplars: 'query_exemplars',
  format: 'format_query',
  parse: 'parse_query',
};

/** Adds the API under `/prometheus`, and the health checks there and at the root. */
export function addPrometheusApi(app: FastifyInstance, options: PrometheusApiOptions): void {
  for (const prefix of ['', '/prometheus']) {
    app.get(`${prefix}/-/healthy`, (_, reply) => sendText(reply, 200, 'SignalDB is healthy.\n'));
    app.get(`${prefix}/-/ready`, async (_, reply) =>
      (await options.notReady()).length === 0
        ? sendText(reply, 200, 'SignalDB is ready.\n')
        : sendText(reply, 503, 'SignalDB is not ready; /ready says why.\n'),
    );
  }
  void app.register(async (api) => addRoutes(api, options), { prefix: '/prometheus/api/v1' });
}

function addRoutes(api: FastifyInstance, options: PrometheusApiOptions): void {
  readForms(api);
  api.setErrorHandler((thrown, request, reply) => {
    const error = httpError(thrown).status === 413 ? formTooLarge() : toGrpcError(thrown);
    const { status, errorType } = kindOf(error);
    const { message } = httpError(error);
    reportError(options, request, error, { status, message });
    if (status === 401) reply.header('www-authenticate', challenge);
    return reply.code(status).send({ status: 'error', errorType, error: message });
  });
  api.setNotFoundHandler((request, reply) => {
    const error = noEndpoint(request, 'docs/promql.md lists the endpoints');
    return reply.code(404).send({ status: 'error', errorType: 'not_found', error });
  });

  const method = ['GET', 'POST'];
  // The parser is loaded with the first request, because many installations have no metrics.
  let endpoints: typeof import('./endpoints.ts') | undefined;
  for (const [name, path] of Object.entries(paths) as [EndpointName, string][]) {
    api.route({
      method,
      url: `/${path}`,
      async handler(request, reply) {
        endpoints ??= await import('./endpoints.ts');
        return endpoints.answer(name, request, reply, options);
      },
    });
  }
  for (const what of ['rules', 'alerts'] as const)
    api.route({ method, url: `/${what}`, handler: stateHandler(what, options.rules) });
  // Grafana edits the rules of a server that has this feature, through Mimir's API.
  const data = { ...buildInfo(prometheusVersion, options.version), features: { ruler_config_api: 'true' } };
  api.route({ method, url: '/status/buildinfo', handler: async () => ({ status: 'success', data }) });
}

const formTooLarge = () =>
  new GrpcError(Status.INVALID_ARGUMENT, `the form is larger than ${parameterBytesMax} bytes; send a shorter query`);

/** Grafana shows the text of an error only with the statuses 400, 422 and 503. */
function kindOf(error: unknown): { status: number; errorType: string } {
  const { status } = httpError(error, '/prometheus');
  if (!(error instanceof GrpcError)) return { status, errorType: status < 500 ? 'bad_data' : 'internal' };
  switch (error.code) {
    case Status.INVALID_ARGUMENT:
      return { status, errorType: 'bad_data' };
    case Status.UNAUTHENTICATED:
    case Status.PERMISSION_DENIED:
      return { status, errorType: 'unauthorized' };
    case Status.CANCELLED:
      return { status, errorType: 'canceled' };
    case Status.DEADLINE_EXCEEDED:
      return { status: 503, errorType: 'timeout' };
    default:
      if (status === 422 || error.code === Status.OUT_OF_RANGE) return { status: 422, errorType: 'execution' };
      return status === 429 || status === 503
        ? { status: 503, errorType: 'unavailable' }
        : { status, errorType: 'internal' };
  }
}
