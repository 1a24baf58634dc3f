// Tells senders and operators what the limits of a tenant have rejected, and why.
import type { RequestSeries } from '@signaldb/otlp-rows';
import type { CardinalityLimit } from '@signaldb/protocol';
import type { Logger } from '@signaldb/runtime';
import type { limitMetrics } from './limit-metrics.ts';
import { type LimitsOf, quotaOf } from './limits-file.ts';
import type { Quota } from './namespace-quotas.ts';
import type { Rejections } from './rejections.ts';
import { namedQuotasMax, type Usage } from './usage.ts';
import { spread } from './worst-label.ts';

interface ReasonsOptions {
  readonly limitsOf: LimitsOf;
  readonly usage: Usage;
  readonly metrics: ReturnType<typeof limitMetrics>;
  readonly rejections: Rejections;
  readonly logger: Logger;
}

/** A request of which some entries are rejected: by the quota of their namespace, or else by `limit`. */
interface PartialRequest {
  readonly tenant: string;
  readonly signal: string;
  readonly limit: CardinalityLimit;
  readonly series: RequestSeries;
  readonly rejected: readonly number[];
  readonly exceeded: readonly Quota[];
}

interface Rejection {
  readonly reason: string;
  countRejected(rows: number): void;
}

const nouns = { activeSeries: 'series', logStreams: 'log streams' };
const ofNamespace = (name: string | undefined): string => (name ? ` of the namespace ${JSON.stringify(name)}` : '');

/** Many senders show no rejection. So each reason is also logged, once for each tenant and limit until `logAgain`. */
export class RejectionReasons {
  readonly #options: ReasonsOptions;
  readonly #logged = new Set<string>();

  constructor(options: ReasonsOptions) {
    this.#options = options;
  }

  logAgain(): void {
    this.#logged.clear();
  }

  /** Counts a request beyond `bytesPerSecond`, and returns the message. */
  ofRate(tenant: string, namespace = '', signal?: string): string {
    const { limitsOf, metrics, rejections } = this.#options;
    const effect = namespace ? `, so requests${ofNamespace(namespace)} have to wait` : '';
    const reason = `the tenant "${tenant}" has exceeded its limit of ${limitsOf(tenant).bytesPerSecond} bytes per second (bytesPerSecond)${effect}. Retry later, send less, or ask the operator to raise the limit`;
    metrics.rejected.inc({ tenant, limit: 'bytesPerSecond' });
    if (signal) rejections.addOf({ tenant, signal, namespace, name: '', limit: 'bytesPerSecond' }, 1);
    this.#log(tenant, 'bytesPerSecond', reason);
    return reason;
  }

  /** Names each cause. If there are several, the rejected rows are divided among them by their numbers of entries. */
  ofPartialRequest(request: PartialRequest): Rejection {
    const { series, rejected, exceeded } = request;
    const quotas = new Map(exceeded.map((quota) => [quota.namespace, quota]));
    const byCause = [...Map.groupBy(rejected, (entry) => quotas.get(series.namespaces[entry]!.name))];
    const causes = byCause.slice(0, namedQuotasMax).map(([quota, entries]) => ({
      ...(quota ? this.#ofQuota(quota, request.signal) : this.#ofCardinality({ ...request, rejected: entries })),
      share: entries.length / rejected.length,
    }));
    return {
      reason: causes.map(({ reason }) => reason).join('; '),
      countRejected(rows) {
        for (const { countRejected, share } of causes) countRejected(Math.round(share * rows));
      },
    };
  }

  #ofQuota({ tenant, namespace, limit }: Quota, signal: string): Rejection {
    const { limitsOf, metrics, rejections } = this.#options;
    const max = quotaOf(limitsOf(tenant), namespace, limit);
    const reason = `the namespace ${JSON.stringify(namespace)} of the tenant "${tenant}" has used up its quota of ${max ? `${max} ` : ''}bytes (${limit}), so its log lines and spans are rejected. Send less, or ask the operator to raise the quota`;
    this.#log(tenant, `namespaces.${namespace}.${limit}`, reason);
    return {
      reason,
      countRejected(rows) {
        metrics.overQuota.inc({ tenant, source_namespace: namespace, limit }, rows);
        rejections.addOf({ tenant, signal, namespace, name: '', limit: `namespaces.${limit}` }, rows);
      },
    };
  }

  #ofCardinality({ tenant, limit, series, rejected }: PartialRequest): Rejection {
    const { limitsOf, usage, metrics, rejections } = this.#options;
    const max = limitsOf(tenant)[limit];
    if (max === undefined)
      return { reason: 'a limit has rejected this part of the request before', countRejected() {} };
    const { newLabels } = usage.cardinalityOf(tenant, limit);
    const sampled = series.labelsOf(spread(rejected));
    newLabels.add(sampled);
    const noun = nouns[limit];
    const [only, ...others] = new Set(rejected.map((entry) => series.namespaces[entry]!.name));
    const whose = others.length === 0 ? ofNamespace(only) : '';
    const reached = `the tenant "${tenant}" has reached its limit of ${max} active ${noun} (${limit}), so new ${noun}${whose} are rejected`;
    // The example of a series is left out, because its labels may be personal data.
    this.#log(tenant, limit, reached);
    return {
      reason: `${reached}. ${newLabels.describe(noun)}. Send fewer values of it, or ask the operator to raise the limit`,
      countRejected(rows) {
        metrics.rejected.inc({ tenant, limit }, rows);
        rejections.add(tenant, limit, rows, newLabels);
        rejections.addSampled(tenant, limit, rows, sampled);
      },
    };
  }

  #log(tenant: string, limit: string, reason: string): void {
    if (this.#logged.has(`${limit}/${tenant}`)) return;
    this.#logged.add(`${limit}/${tenant}`);
    this.#options.logger.warn({ tenant, limit, reason }, 'a limit rejects writes of a tenant');
  }
}
