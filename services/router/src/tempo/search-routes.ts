import { GrpcError, Status } from '@signaldb/grpc';
import { SearchResponse } from '@signaldb/proto/tempopb/tempo';
import type { FastifyInstance } from 'fastify';
import { duration, one, wholeNumber } from '../http/params.ts';
import { checkComplete, clientGone, type QueryRouteOptions, queryOf, tenants } from '../http/request.ts';
import { sendAnswer } from './answer-format.ts';
import { searchTags, timeRange } from './params.ts';
import { explainer, searchMetrics } from './query-cost.ts';
import { type SearchAnswer, search } from './search.ts';

/** Searches for traces. */
export function addSearch(app: FastifyInstance, { config, source }: QueryRouteOptions): void {
  app.get('/api/search', async (request, reply) => {
    const query = queryOf(request);
    const explain = explainer(query);
    const q = one(query, 'q');
    if (q !== undefined && one(query, 'tags') !== undefined)
      throw new GrpcError(Status.INVALID_ARGUMENT, 'a search has either q or tags, not both');
    const tags = q === undefined ? searchTags(query) : undefined;
    const [minDurationNs, maxDurationNs] = [duration(query, 'minDuration'), duration(query, 'maxDuration')];
    const isByTags = q === undefined && (tags ?? minDurationNs ?? maxDurationNs) !== undefined;
    const { searchLimitMax, spansPerSpanSetMax: spssMax } = config;
    const limit = wholeNumber(query, 'limit', { min: 1, max: searchLimitMax, default: config.searchLimitDefault });
    const spss = wholeNumber(query, 'spss', { min: 0, max: spssMax, default: config.spansPerSpanSetDefault });
    const answer = await search(source, {
      tenants: tenants(request),
      ...(isByTags ? { tags: tags ?? {} } : { q: q ?? '{}' }),
      ...(minDurationNs !== undefined && { minDurationNs }),
      ...(maxDurationNs !== undefined && { maxDurationNs }),
      range: timeRange(query),
      limit,
      // 0 means all spans, as far as the answer stays within the size that the two settings allow together.
      spansPerSpanSet: spss || Math.floor((searchLimitMax * spssMax) / limit),
      timeoutMs: config.queryTimeoutMs,
      signal: clientGone(reply),
    });
    checkComplete(request, reply, answer.outcome);
    return sendAnswer(reply, SearchResponse, { ...searchJson(answer), ...explain(answer.outcome) });
  });
}

const searchJson = ({ traces, outcome }: SearchAnswer): object => ({ traces, metrics: searchMetrics(outcome) });
