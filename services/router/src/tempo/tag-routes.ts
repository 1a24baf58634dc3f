import {
  SearchTagsResponse,
  SearchTagsV2Response,
  SearchTagValuesResponse,
  SearchTagValuesV2Response,
} from '@signaldb/proto/tempopb/tempo';
import type { QueryOutcome } from '@signaldb/protocol';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { one, wholeNumber } from '../http/params.ts';
import { checkComplete, clientGone, type QueryRouteOptions, queryOf, tenants } from '../http/request.ts';
import { type AnswerMessage, sendAnswer } from './answer-format.ts';
import { checkTagRange, tagName, timeRange } from './params.ts';
import { scopeOf, type TagQuery, type TagValues, tagNames, tagValues, unscopedTagValues } from './tags.ts';

/** Names of attributes and fields, and their values. */
export function addTags(app: FastifyInstance, { config, source }: QueryRouteOptions): void {
  const tagQuery = (request: FastifyRequest, reply: FastifyReply): TagQuery => {
    const query = queryOf(request);
    const q = one(query, 'q');
    return {
      tenants: tenants(request),
      range: timeRange(query, checkTagRange),
      ...(q !== undefined && { q }),
      limit: Math.min(
        wholeNumber(query, 'limit', { min: 0, max: Number.MAX_SAFE_INTEGER, default: 0 }) || config.tagsMax,
        config.tagsMax,
      ),
      timeoutMs: config.queryTimeoutMs,
      signal: clientGone(reply),
    };
  };
  /**
   * Answers `<address>/<tag>/values`. A name such as `app.kubernetes.io/name` has a slash, which newer versions of Grafana
   * don't encode.
   */
  const addValues = <T>(
    address: string,
    find: typeof tagValues,
    message: AnswerMessage<T>,
    answer: (found: TagValues) => unknown,
  ) =>
    app.get(`${address}/*`, async (request, reply) => {
      const [, tag] = /^(.+)\/values$/s.exec((request.params as { '*': string })['*']) ?? [];
      if (tag === undefined) return reply.callNotFound();
      const found = await find(source, tagQuery(request, reply), tagName(tag));
      checkComplete(request, reply, found.outcome);
      return sendAnswer(reply, message, { tagValues: answer(found), metrics: metrics(found.outcome) });
    });
  const metrics = (outcome: QueryOutcome) => ({ inspectedBytes: String(outcome.metrics.inspectedBytes) });

  app.get('/api/search/tags', async (request, reply) => {
    const scope = scopeOf(one(queryOf(request), 'scope'));
    const { scopes, outcome } = await tagNames(source, tagQuery(request, reply), scope);
    checkComplete(request, reply, outcome);
    const named = scopes.filter(({ name }) => scope !== undefined || name !== 'intrinsic');
    return sendAnswer(reply, SearchTagsResponse, {
      tagNames: [...new Set(named.flatMap(({ tags }) => tags))].sort(),
      metrics: metrics(outcome),
    });
  });

  app.get('/api/v2/search/tags', async (request, reply) => {
    const { scopes, outcome } = await tagNames(
      source,
      tagQuery(request, reply),
      scopeOf(one(queryOf(request), 'scope')),
    );
    checkComplete(request, reply, outcome);
    return sendAnswer(reply, SearchTagsV2Response, { scopes, metrics: metrics(outcome) });
  });

  const textsOf = ({ values }: TagValues) => [...new Set(values.map(({ value }) => value))];
  addValues('/api/search/tag', unscopedTagValues, SearchTagValuesResponse, textsOf);
  addValues('/api/v2/search/tag', tagValues, SearchTagValuesV2Response, ({ values }) => values);
}
