import { GrpcError, Status } from '@signaldb/grpc';
import { QueryInstantResponse, QueryRangeResponse } from '@signaldb/proto/tempopb/tempo';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { duration, moment, one, step, wholeNumber } from '../http/params.ts';
import { checkComplete, clientGone, type QueryRouteOptions, queryOf, tenants } from '../http/request.ts';
import { type AnswerMessage, sendAnswer, wantsProtobuf } from './answer-format.ts';
import { defaultSinceNs, defaultStep, type MetricsAnswer, queryMetrics } from './metrics.ts';
import { explainer, searchMetrics } from './query-cost.ts';

/** Metrics queries in TraceQL. */
export function addMetrics(app: FastifyInstance, { config, source }: QueryRouteOptions): void {
  const answer = async (request: FastifyRequest, reply: FastifyReply, isRange: boolean): Promise<MetricsAnswer> => {
    const query = queryOf(request);
    const q = one(query, 'q') ?? one(query, 'query');
    if (q === undefined) throw new GrpcError(Status.INVALID_ARGUMENT, 'missing q: a metrics query such as {} | rate()');
    const nowNs = BigInt(Date.now()) * 1_000_000n;
    const endNs = moment(query, 'end') ?? nowNs;
    const startNs =
      moment(query, 'start') ?? (endNs < nowNs ? endNs : nowNs) - (duration(query, 'since') ?? defaultSinceNs);
    // Greater numbers mean as many as the settings allow.
    const count = (name: string) => wholeNumber(query, name, { min: 0, max: Number.MAX_SAFE_INTEGER, default: 0 });
    const found = await queryMetrics(source, {
      tenants: tenants(request),
      q,
      startNs,
      endNs,
      // A step of 0 means the default, as in the streaming API.
      ...(isRange && { stepNs: step(query, 'step') || defaultStep(startNs, endNs) }),
      seriesMax: config.seriesMax,
      seriesWanted: count('maxSeries'),
      exemplars: count('exemplars'),
      exemplarsMax: config.exemplarsMax,
      timeoutMs: config.queryTimeoutMs,
      signal: clientGone(reply),
    });
    checkComplete(request, reply, found.outcome);
    return found;
  };

  app.get('/api/metrics/query_range', async (request, reply) => {
    const explain = explainer(queryOf(request));
    const { series, cut, outcome } = await answer(request, reply, true);
    return sendSeries(reply, QueryRangeResponse, {
      series,
      metrics: searchMetrics(outcome),
      ...partial(cut),
      ...explain(outcome),
    });
  });

  app.get('/api/metrics/query', async (request, reply) => {
    const explain = explainer(queryOf(request));
    const { series, cut, outcome } = await answer(request, reply, false);
    const instant = series.map(({ labels, samples: [{ value } = {}] }) => ({ labels, value }));
    return sendSeries(reply, QueryInstantResponse, {
      series: instant,
      metrics: searchMetrics(outcome),
      ...partial(cut),
      ...explain(outcome),
    });
  });
}

const partial = (cut: string | undefined) => cut && { status: 'PARTIAL', message: cut };

/**
 * Sends series in protobuf's JSON. It leaves out defaults such as the status COMPLETE, and writes infinite numbers as
 * text. Grafana refuses instant queries whose answer has a field that it doesn't know, so each further one may break it.
 */
function sendSeries<T>(reply: FastifyReply, message: AnswerMessage<T>, answer: object): FastifyReply {
  if (wantsProtobuf(reply.request)) return sendAnswer(reply, message, answer);
  const text = JSON.stringify(answer, (_, value) => (isInfinite(value) ? String(value) : value));
  return reply.type('application/json; charset=utf-8').send(text);
}

const isInfinite = (value: unknown): boolean => typeof value === 'number' && !Number.isFinite(value);
