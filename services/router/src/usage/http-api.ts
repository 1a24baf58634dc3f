import { selectorsOf } from '@signaldb/access';
import type { ControlPlane } from '@signaldb/cluster';
import type { FastifyInstance } from 'fastify';
import { paramsOf } from '../http/forms.ts';
import { choice, wholeNumber } from '../http/params.ts';
import { accountOf, callerOf, singleTenant } from '../http/request.ts';
import { permit } from '../http/route-access.ts';
import { QueryCall, type QueryRouteOptions } from '../query-call.ts';
import { entriesMax, usageReport } from './report.ts';

/** Adds `GET /api/usage`: docs/run/usage.md. */
export function addUsageApi(
  app: FastifyInstance,
  options: QueryRouteOptions & { readonly controlPlane: ControlPlane },
): void {
  app.get('/api/usage', permit('reader', 'filtered'), (request, reply) => {
    const params = paramsOf(request);
    const limit = wholeNumber(params, 'limit', { min: 1, max: entriesMax, default: 10 });
    const sort = choice(params, 'sort', ['size', 'growth']);
    const call = new QueryCall(options, callerOf(reply));
    const tenant = singleTenant(request);
    const namedMetrics = async () => (await import('./named-metrics.ts')).namedMetrics(options.controlPlane, tenant);
    const isRestricted = selectorsOf(accountOf(request), tenant) !== undefined;
    return usageReport(call, { tenant, isRestricted, namedMetrics, endMs: Date.now(), sort, limit });
  });
}
