import { defaultTenant } from '@signaldb/access';
import { labelsFrom } from '@signaldb/promql';
import type { RecentArrivals, ServiceEntry } from '@signaldb/protocol';
import { traceLink } from '@signaldb/rules';
import type { Logger } from '@signaldb/runtime';
import type { RunnerHost } from '../host.ts';
import type { Clock } from './clock.ts';
import type { RulesConfig } from './config.ts';
import type { RuleMetrics } from './metrics.ts';
import type { Receiver } from './receivers.ts';

/** What all groups of a runner share. */
export interface RulesHost {
  readonly host: Pick<RunnerHost, 'membership' | 'clients' | 'access' | 'controlPlane'>;
  readonly config: RulesConfig & { readonly externalUrl: string };
  readonly logger: Logger;
  readonly metrics: RuleMetrics;
  readonly clock: Clock;
  readonly readArrivals: (
    acceptor: ServiceEntry,
    request: { tenant: string; cursor: string | undefined },
  ) => Promise<RecentArrivals>;
  readonly receivers: readonly Receiver[];
  readonly onSent: (receiver: Receiver, error?: Error) => void;
}

/** What templates, links and notifications know about the installation. */
export function siteOf({ externalUrl, externalLabels }: RulesHost['config'], tenant: string) {
  const site = { externalUrl: externalUrl.replace(/\/+$/, ''), tenant: tenant === defaultTenant ? undefined : tenant };
  const traceUrl = (traceId: string) => traceLink(site, traceId);
  return { ...site, traceUrl, externalLabels: labelsFrom(Object.entries(externalLabels)) };
}
