import { GrpcError, Status } from '@signaldb/grpc';
import type { FastifyInstance } from 'fastify';
import { duration, one, wholeNumber } from '../http/params.ts';
import { checkComplete, clientGone, type QueryRouteOptions, queryOf, tenants } from '../http/request.ts';
import { logfmt, timeRange } from './params.ts';
import { explainer, searchMetrics } from './query-cost.ts';
import { type SearchAnswer, search } from './search.ts';

/** Searches for traces. */
export function addSearch(app: FastifyInstance, { config, source }: QueryRouteOptions): void {
  app.get('/api/search', async (request, reply) => {
    const query = queryOf(request);
    const explain = explainer(query);
    const tags = one(query, 'tags');
    if (tags !== undefined && one(query, 'q') !== undefined)
      throw new GrpcError(Status.INVALID_ARGUMENT, 'a search has either q or tags, not both');
    const q =
      one(query, 'q') ??
      (tags === undefined && !one(query, 'minDuration') && !one(query, 'maxDuration') ? '{}' : undefined);
    const [minDurationNs, maxDurationNs] = [duration(query, 'minDuration'), duration(query, 'maxDuration')];
    const answer = await search(source, {
      tenants: tenants(request),
      ...(q !== undefined ? { q } : { tags: logfmt(tags ?? '') }),
      ...(minDurationNs !== undefined && { minDurationNs }),
      ...(maxDurationNs !== undefined && { maxDurationNs }),
      range: timeRange(query),
      limit: wholeNumber(query, 'limit', { min: 1, max: config.searchLimitMax, default: config.searchLimitDefault }),
      spansPerSpanSet: wholeNumber(query, 'spss', {
        min: 1,
        max: config.spansPerSpanSetMax,
        default: config.spansPerSpanSetDefault,
      }),
      timeoutMs: config.queryTimeoutMs,
      signal: clientGone(reply),
    });
    checkComplete(request, reply, answer.outcome);
    return reply.send({ ...searchJson(answer), ...explain(answer.outcome) });
  });
}

const searchJson = ({ traces, outcome }: SearchAnswer): object => ({ traces, metrics: searchMetrics(outcome) });
