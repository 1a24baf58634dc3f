import type { ControlPlane } from '@signaldb/cluster';
import type { FastifyInstance } from 'fastify';
import { paramsOf } from '../http/forms.ts';
import { choice, wholeNumber } from '../http/params.ts';
import { callerOf, singleTenant } from '../http/request.ts';
import { QueryCall, type QueryRouteOptions } from '../query-call.ts';
import { entriesMax, usageReport } from './report.ts';

/** Adds `GET /api/usage`: docs/run/usage.md. */
export function addUsageApi(
  app: FastifyInstance,
  options: QueryRouteOptions & { readonly controlPlane: ControlPlane },
): void {
  app.get('/api/usage', (request, reply) => {
    const params = paramsOf(request);
    const limit = wholeNumber(params, 'limit', { min: 1, max: entriesMax, default: 10 });
    const sort = choice(params, 'sort', ['size', 'growth']);
    const call = new QueryCall(options, callerOf(reply));
    const tenant = singleTenant(request);
    const namedMetrics = async () => (await import('./named-metrics.ts')).namedMetrics(options.controlPlane, tenant);
    return usageReport(call, { tenant, namedMetrics, endMs: Date.now(), sort, limit });
  });
}
