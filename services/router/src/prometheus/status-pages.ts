// The pages below /api/v1/status that need no query. They leave out what SignalDB has no equivalent of.
import { durationText } from '@signaldb/codecs/duration';
import { retentionAction } from '@signaldb/protocol/admin-actions';
import type { FastifyReply } from 'fastify';
import type { RouterConfig } from '../config.ts';
import { askWriter, type Peers } from '../http/ask-writer.ts';
import { singleTenant } from '../http/request.ts';
import { buildInfo } from '../http/responses.ts';

interface StatusOptions {
  readonly config: RouterConfig;
  readonly cluster: Peers;
  readonly version: string;
}

/** Clients enable features by Prometheus' version. This is the one whose language and API the router supports. */
const prometheusVersion = '3.16.0';

/** Prometheus has no value for an unlimited retention, and clients take 0 for its default of 15 days. */
const unlimitedMs = 36_500 * 86_400_000;

/** By name, the functions that return `data` of a response. */
export function statusPages({
  config,
  cluster,
  version,
}: StatusOptions): Record<string, (reply: FastifyReply) => Promise<object>> {
  async function retentionOf(reply: FastifyReply): Promise<string> {
    const tables = await askWriter(cluster, retentionAction, { tenant: singleTenant(reply.request) }, reply);
    const ages = tables
      .filter(({ table }) => table.startsWith('metrics'))
      .flatMap((table) => (table.conditions?.length ? table.defaultAgeMsMax : table.ageMsMax) ?? []);
    return durationText(Math.min(unlimitedMs, ...ages));
  }
  return {
    // Grafana edits the rules of a server that has this feature, through Mimir's API.
    buildinfo: async () => ({ ...buildInfo(prometheusVersion, version), features: { ruler_config_api: 'true' } }),
    flags: async (reply) => ({
      'query.lookback-delta': '5m',
      'query.timeout': durationText(config.queryTimeoutMs),
      'storage.tsdb.retention.time': await retentionOf(reply),
      'web.enable-admin-api': 'false',
      'web.enable-lifecycle': 'false',
    }),
    runtimeinfo: async (reply) => ({
      startTime: new Date(performance.timeOrigin).toISOString(),
      serverTime: new Date().toISOString(),
      storageRetention: await retentionOf(reply),
    }),
  };
}
